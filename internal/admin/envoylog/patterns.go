package envoylog

import (
	"regexp"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/genproto/googleapis/rpc/code"
)

type pattern struct {
	kind Kind
	grpc bool
	word string // that every match contains, to spare most lines the expression
	*regexp.Regexp
}

// rejectedInKuma is the message with which Kuma's control plane reports a rejection. The reason follows in a JSON object.
const rejectedInKuma = "config was previously rejected by Envoy"

// fromResolver matches the words with which the channel, a balancer or the application passes on an error of gRPC's resolver.
const fromResolver = `(?:reporting error to cc|name resolver|[Rr]esolver error|(?:listener|route) resource error): `

// patterns name what they capture: the type and name of a resource or host, its cluster, the status of a stream, and the start
// of the detail.
var patterns = sync.OnceValue(func() []pattern {
	envoy := func(kind Kind, word, expr string) pattern {
		return pattern{kind, false, word, regexp.MustCompile(expr)}
	}
	grpc := func(kind Kind, word, expr string) pattern { return pattern{kind, true, word, regexp.MustCompile(expr)} }
	return []pattern{
		envoy(Rejected, "rejected", `(?:gRPC|delta|REST) (?:config|update) for (?P<type>\S+) (?:update )?rejected: ?(?P<detail>)`),
		envoy(Rejected, "rejected", `(?:Filesystem|REST) config update rejected: ?(?P<detail>)`),
		envoy(Rejected, "Filesystem", `Filesystem config update failure: ?(?P<detail>)`),
		envoy(Rejected, "ACK ERROR", `ADS:(?P<type>\w+): ACK ERROR .*? (?:Internal|InvalidArgument|Code\(\d+\)):(?P<detail>)`), // istiod
		envoy(Rejected, rejectedInKuma, `^`+rejectedInKuma+`: (?P<detail>)`),
		envoy(TimedOut, "initial fetch", `initial fetch time(?:d )?out for (?P<type>\S+)`),
		envoy(Closed, "config stream", `gRPC config stream (?:to \S+ )?closed(?: since \S+ ago)?: (?P<status>\d+),? ?(?P<detail>)`),
		envoy(Closed, "establish new", `(?P<detail>)Unable to establish new (?:grpc config )?stream`),
		envoy(PollFailed, "REST update", `REST update for (?P<type>\S+) failed`),
		envoy(Unwatched, "unwatched type", `Ignoring unwatched type URL (?P<type>\S+)`),
		envoy(StartFailed, "initializing config", `error initializing config(?:uration)? (?:'[^']*':|-) ?(?P<detail>)`),
		envoy(StartFailed, "error `", "(?:^|\\] )error `(?P<detail>)"),
		envoy(Crashed, "Caught", `Caught (?P<detail>)(?:Segmentation fault|Abort|Bus error|Floating point|Illegal instruction)`),
		envoy(started, "main dispatch", `starting main dispatch loop`),
		envoy(accepted, "ds: add", `\b(?P<type>[cl]ds): (?:added/updated \d+ cluster|add/update listener)`),
		envoy(accepted, "accepted", `config for (?P<type>\S+) accepted`),

		envoy(Unresolved, "c-ares status", `dns resolution for (?P<name>\S+) failed with c-ares status (?:\S+ "(?P<detail>))?`),
		envoy(Unresolved, "(failure)", `DNS refresh rate reset for (?P<name>\S+), \(failure\)`),
		envoy(NoRecords, "without records", `dns resolution without records for (?P<name>\S+)`),
		envoy(resolved, "DNS refresh", `DNS refresh rate reset for (?P<name>\S+), refresh`),
		envoy(Ejected, "was ejected", `host (?P<name>\S+) in cluster (?P<cluster>\S+) was ejected by the outlier detector`),
		envoy(NoHealthyHost, "no healthy host", `(?:^|[\]\t] ?)no healthy host(?: for \w+ connection pool)?(?:\s+thread=\d+)?\s*$`),
		envoy(routed, "' match for URL", `cluster '(?P<cluster>[^']+)' match for URL`),
		envoy(routed, "router decoding headers", ``),

		// grpc-go
		grpc(NoAPIListener, "API listener", `listener resource \\?"(?P<name>[^"\\]*)\\?" does not contain API listener`),
		grpc(Rejected, "Sending NACK", `Sending NACK for res\w+ type: "?(?P<type>[^",]+)"?, .*?reason: (?:error parsing "\w+" response: )?(?P<detail>)`),
		grpc(Unusable, "resource error", `Received resource error for (?P<type>\w+) resource "(?P<name>[^"]*)": (?:\[xDS node id: [^\]]*\]: )*(?P<detail>)`),
		grpc(Unusable, "timed out", `Watch for resource "(?P<name>[^"]*)" of type (?P<type>\w+) timed out`),
		grpc(Closed, "ADS stream", `(?:ADS stream closed|new ADS streaming RPC): (?:rpc error: code = (?P<status>\w+) desc = )?(?P<detail>)`),
		grpc(accepted, "Sending ACK", `Sending ACK for res\w+ type: "?(?P<type>[^",]+)`),
		grpc(received, "Received update", `Received update for (?P<type>\w+) resource "(?P<name>[^"]*)"`),
		grpc(NoVirtualHost, "find VirtualHost", `could not find VirtualHost for \\?"?(?P<name>[^\s"\\]+)`),
		grpc(NoVirtualHost, "matching virtual host", `[Nn]o matching virtual host found for \\?"(?P<name>[^"\\]+)`),
		grpc(ResolverError, "xDS node id", fromResolver+`.*\[xDS node id: [^\]]*\]: (?P<detail>)`),
		grpc(ResolverError, "xds: ", fromResolver+`.*?(?P<detail>)xds: `),
		grpc(ResolverError, " of type ", `(?P<detail>)(?:xds: )?resource (?:name )?\S+ of type \W*(?:Listener|RouteConfig)\S* (?:has been removed|does not exist|not found)`),
		// grpc-java
		grpc(NoVirtualHost, "find virtual host", `Failed to find virtual host matching hostname: (?P<name>[^\s,]+)`),
		grpc(Rejected, "Failed processing", `Failed processing (?P<type>\w+) Response version .* Errors:(?P<detail>)`),
		grpc(Unusable, "Conclude", `Conclude (?P<type>\S+) resource (?P<name>\S+) not exist`),
		grpc(Unusable, "DS resource", `(?P<type>[LR]DS) resource does not exist: (?P<name>[^\s,]+)`),
		grpc(Unusable, "Error retrieving", `Error retrieving (?P<type>[LRCE]DS) resource:? (?P<name>\S+?)(?: nodeID: \S+)?: (?P<detail>)`),
		grpc(Closed, "ADS stream", `ADS stream (?:failed|closed) with status (?P<status>\w+): (?P<detail>)`),
		grpc(accepted, "Sending ACK", `Sending ACK for (?P<type>\w+) update`),
	}
})

// findEvent matches the first line of the entry.
func (e *entry) findEvent() {
	first, _, _ := strings.Cut(e.text, "\n")
	all := patterns()
	for i := range all {
		if !strings.Contains(first, all[i].word) {
			continue
		}
		if all[i].kind == ResolverError && strings.Contains(first, "ambient error") { // the client keeps what it has
			continue
		}
		if m := all[i].FindStringSubmatchIndex(first); m != nil {
			e.pattern = &all[i]
			e.match = m
			return
		}
	}
}

// group returns what the entry's pattern has captured under a name, and the text after it.
func (e *entry) group(name string) (value, rest string) {
	i := e.pattern.SubexpIndex(name)
	if i < 0 || e.match[2*i] < 0 {
		return "", ""
	}
	return e.text[e.match[2*i]:e.match[2*i+1]], e.text[e.match[2*i+1]:]
}

type textPatterns struct{ thread, nested, harmless *regexp.Regexp }

var texts = sync.OnceValue(func() textPatterns {
	return textPatterns{
		thread: regexp.MustCompile(`\s+thread=\d+\s*$`),
		// The words between the fields in the path of a failed constraint.
		nested: regexp.MustCompile(`: (?:\[")?embedded message failed validation(?:"\])? \| caused by \w+ValidationError`),
		// The warnings of an ordinary start, and those that another entry repeats.
		harmless: regexp.MustCompile(`no configured limit to the number of allowed active|[Dd]eprecated|` +
			`internal_address_config is not configured|caught (?:ENVOY_)?SIG(?:TERM|INT)|cluster '.*' config rejected|` +
			`ambient error|ccResolverWrapper: reporting error|Watchers not notified|reported resource error`),
	}
})

// typeOf returns the discovery service for a type URL, for the path of a REST request, or for the name that a client gives to the type.
func typeOf(name string) string {
	name, _, _ = strings.Cut(name[strings.LastIndex(name, ".")+1:], "@")
	if _, resources, isPath := strings.Cut(name, "/discovery:"); isPath {
		name = resources
	}
	switch strings.TrimSuffix(strings.TrimPrefix(name, "Xds"), "Resource") {
	case "Cluster", "clusters":
		return "CDS"
	case "ClusterLoadAssignment", "Endpoint", "Endpoints", "endpoints":
		return "EDS"
	case "Listener", "listeners":
		return "LDS"
	case "RouteConfiguration", "RouteConfig", "RouteConfigure", "routes":
		return "RDS"
	case "Secret", "secrets":
		return "SDS"
	case "ScopedRouteConfiguration", "scoped-routes":
		return "SRDS"
	case "TypedExtensionConfig", "extension_configs":
		return "ECDS"
	case "Runtime", "runtime":
		return "RTDS"
	case "VirtualHost":
		return "VHDS"
	}
	if upper := strings.ToUpper(name); len(name) <= len("SRDS") && strings.HasSuffix(upper, "DS") {
		return upper
	}
	return ""
}

// statusOf returns the gRPC status with a number or a name, or -1.
func statusOf(text string) int {
	if number, err := strconv.Atoi(text); err == nil {
		return number
	}
	if text == "" {
		return -1
	}
	simplify := strings.NewReplacer("_", "", "LL", "L").Replace // Go spells Canceled
	for name, number := range code.Code_value {
		if strings.EqualFold(simplify(name), simplify(text)) {
			return int(number)
		}
	}
	return -1
}
