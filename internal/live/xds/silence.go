package xds

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/escape"
)

// Silence says of one name, or of the whole fetch when Name is empty, what was asked, what came and what is the likely
// cause of there being no more.
type Silence struct {
	Name  string
	Asked string
	Came  string
	Cause string
	Try   []Attempt
	// Causes has the alternatives in Cause with their kinds, the likeliest first.
	Causes []delivery.Cause
}

// because returns a silence with one cause.
func because(kind delivery.CauseKind, text string, try ...Attempt) Silence {
	cause := delivery.Cause{Kind: kind, Text: text}
	if len(try) > 0 && try[0] != withoutNames {
		cause.Remedy = "try " + try[0].String()
	}
	return Silence{Cause: text, Try: try, Causes: []delivery.Cause{cause}}
}

// or adds less likely causes after a punctuation mark.
func (s Silence) or(mark string, other Silence) Silence {
	return Silence{Cause: s.Cause + mark + " or " + other.Cause, Try: slices.Concat(s.Try, other.Try), Causes: slices.Concat(s.Causes, other.Causes)}
}

// Attempt is a change of the command that may help: another value of a flag, or no names when Flag is empty.
type Attempt struct{ Flag, Value string }

func (a Attempt) String() string {
	if a.Flag == "" {
		return "without names"
	}
	return "--" + a.Flag + " " + a.Value
}

// The attempts.
var (
	withoutNames = Attempt{}
	byDelta      = Attempt{"transport", string(Delta)}
	byEDS        = Attempt{"service", string(ServiceEDS)}
	otherNode    = Attempt{"node-id", "ID"}
	otherCluster = Attempt{"node-cluster", "NAMESPACE/GATEWAY"}
	asSidecar    = Attempt{"as", "istio-sidecar"}
	longer       = Attempt{"timeout", "60s"}
	taken        = Attempt{"ack", "always"}
)

// Server is a kind of control plane, as far as it can be told.
type Server string

// The kinds. UnknownServer shows no sign of what it is.
const (
	UnknownServer  Server = ""
	Istiod         Server = "istiod"
	GoControlPlane Server = "go-control-plane"
	Consul         Server = "consul"
	Kuma           Server = "kuma"
	Contour        Server = "contour"
)

// Kind guesses the kind of the server: from what it calls itself, from the preset that the user chose, then from the
// nonces, which go-control-plane counts from 1 on every stream.
func (t *Tracker) Kind(preset string) Server {
	id := strings.ToLower(t.ControlPlane)
	for _, k := range []Server{Istiod, Consul, Kuma, Contour} {
		if strings.Contains(id, string(k)) {
			return k
		}
	}
	switch {
	case strings.HasPrefix(preset, "istio-"):
		return Istiod
	case preset == "consul" || preset == "kuma" || preset == "contour":
		return Server(preset)
	case preset == "envoy-gateway", t.Nonces > 0 && t.Numbered:
		return GoControlPlane
	}
	return UnknownServer
}

// Explain says why names stayed without an answer. preset is the value of --as.
func (t *Tracker) Explain(o Options, preset string) []Silence {
	o = o.withDefaults()
	if t.fixed == nil && !t.hasCDS {
		s := t.noClusters(o, preset)
		s.Asked, s.Came = "all clusters", t.came("CDS")
		s.Try = slices.DeleteFunc(s.Try, func(a Attempt) bool { return a == withoutNames })
		return []Silence{s}
	}
	clusters := t.namedOtherwise()
	var out []Silence
	for _, name := range t.Unanswered() {
		s := t.noAssignment(o, preset, name)
		s.Name, s.Asked, s.Came = name, t.asked(o)+clusters[name], t.came("EDS")
		if t.fixed == nil {
			s.Try = slices.DeleteFunc(s.Try, func(a Attempt) bool { return a == withoutNames })
		}
		out = append(out, s)
	}
	return out
}

func (t *Tracker) asked(o Options) string {
	text := fmt.Sprintf("%s over %s", strings.TrimPrefix(AssignmentURL(o.ResourceVersion), typePrefix), o.Transport)
	if len(t.Methods) > 0 {
		text += " (" + strings.TrimPrefix(t.Methods[len(t.Methods)-1], "/") + ")"
	}
	return text
}

// namedOtherwise says, by the names of assignments, which clusters of other names ask for them.
func (t *Tracker) namedOtherwise() map[string]string {
	out := map[string]string{}
	for _, c := range t.Clusters() {
		if c.IsEDS() && c.Service != c.Name {
			out[c.Service] += fmt.Sprintf(", the service_name of cluster %q", c.Name)
		}
	}
	return out
}

func (t *Tracker) came(what string) string {
	n := t.EDSResponses
	if what == "CDS" {
		n = t.CDSResponses
	}
	switch {
	case t.OnlyIgnored() || n == 0 && t.ignoredForEDS:
		return fmt.Sprintf("%s of type %q, which was not requested", escape.Count(t.Ignored, "response"), strings.TrimPrefix(t.IgnoredType, typePrefix))
	case t.Responses == 0:
		return "nothing"
	case n == 0:
		return fmt.Sprintf("%s, none of them for %s", escape.Count(t.Responses, "response"), what)
	case t.EmptyEDS && what == "EDS" && n == 1:
		return fmt.Sprintf("an empty response, version %q", t.NodeVersion)
	}
	text := fmt.Sprintf("%s for %s (last version %q) without this name", escape.Count(n, "response"), what, t.NodeVersion)
	if len(t.Strangers) > 0 {
		text += ", but with " + quoted(t.Strangers)
	}
	return text
}

// OnlyIgnored tells whether responses came, and all of them of a type that was not asked for.
func (t *Tracker) OnlyIgnored() bool { return t.Responses == 0 && t.Ignored > 0 }

// wrongType is the cause when the server responds with a type other than want.
func (t *Tracker) wrongType(want string, asked Version) Silence {
	if t.IgnoredType == "" {
		return because(delivery.WrongType, fmt.Sprintf("the response has no type_url, so a client ignores it; expected %q", strings.TrimPrefix(want, typePrefix)))
	}
	if !strings.HasPrefix(t.IgnoredType, typePrefix) {
		return because(delivery.WrongType, fmt.Sprintf("the response's type_url does not start with %q, so a client ignores it", typePrefix))
	}
	var try []Attempt
	for _, v := range ResourceVersions {
		if AssignmentURL(v) == t.IgnoredType && v != asked {
			try = append(try, Attempt{"resource-version", string(v)})
		}
	}
	return because(delivery.WrongType, fmt.Sprintf("the server responds with a type other than %q, which a client ignores", strings.TrimPrefix(want, typePrefix)), try...)
}

const namesMustMatch = "an assignment's cluster_name must equal the cluster's service_name or, without one, its name"

// noReply is the cause when a request was taken and not answered.
const noReply = "the server accepted the request but did not respond in time"

func quoted(names []string) string {
	const most = 5
	var out []string
	for i, n := range names {
		if i == most {
			out = append(out, fmt.Sprintf("%d more", len(names)-most))
			break
		}
		out = append(out, fmt.Sprintf("%q", n))
	}
	return strings.Join(out, ", ")
}

// noClusters is the likely cause of silence after asking for all clusters.
func (t *Tracker) noClusters(o Options, preset string) Silence {
	switch {
	case t.OnlyIgnored():
		return t.wrongType(ClusterURL(o.ResourceVersion), o.ResourceVersion)
	case t.Kind(preset) == Istiod:
		return istiodCause(o.Node.GetId())
	case t.Responses == 0 && (o.Transport == REST || o.Transport == Unary):
		return because(delivery.Slow, noReply, longer)
	case t.Responses == 0 && t.Kind(preset) == UnknownServer:
		return unknownNode(o.Node, preset).or(",", because(delivery.OnlyByName, "it serves only assignments, which must be requested by name"))
	case t.Responses == 0:
		return unknownNode(o.Node, preset)
	}
	return because(delivery.OtherCause, "the server responds, but not to the request for clusters")
}

// unknownNode explains how the server chooses a node's configuration.
func unknownNode(node *corev3.Node, preset string) Silence {
	switch id := node.GetId(); {
	case preset == "envoy-gateway":
		return because(delivery.OtherCause, fmt.Sprintf("Envoy Gateway has no Gateway %q: it selects the configuration by node cluster, not by node id", node.GetCluster()),
			otherCluster)
	case preset == "contour":
		return because(delivery.Slow, "Contour is not ready: it serves the same configuration to every node", longer)
	case preset == "consul":
		return because(delivery.LacksNodeID, fmt.Sprintf("Consul has no proxy with the service id %q", id), otherNode)
	case preset == "kuma":
		return because(delivery.LacksNodeID, fmt.Sprintf("Kuma has no Dataplane %q: the node id must be MESH.NAME", id), otherNode)
	case id == "":
		return because(delivery.IgnoresNode, "the node has no id, and many servers ignore unknown nodes", otherNode)
	default:
		return because(delivery.IgnoresNode, fmt.Sprintf("the server has nothing for node id %q (many servers ignore unknown nodes)", id), otherNode)
	}
}

// noAssignment is the likely cause of silence about one name.
func (t *Tracker) noAssignment(o Options, preset, name string) Silence {
	kind := t.Kind(preset)
	// Only the snapshot caches of go-control-plane and java-control-plane have an ADS mode.
	adsMode := o.Transport == SotW && (kind == UnknownServer || kind == GoControlPlane || kind == Kuma)
	ads := len(t.Methods) > 0 && strings.Contains(t.Methods[len(t.Methods)-1], "Aggregated")
	switch c := t.clusters[name]; {
	case t.OnlyIgnored() || t.EDSResponses == 0 && t.ignoredForEDS:
		return t.wrongType(AssignmentURL(o.ResourceVersion), o.ResourceVersion)
	case t.refusedClusters != nil:
		return because(delivery.OtherCause, "the client rejects the clusters, so it requests no assignments: "+withoutDump(t.refusedClusters), taken)
	case t.fixed != nil && c.IsEDS() && c.Service != name:
		return because(delivery.LacksName, fmt.Sprintf("%q is a cluster; its assignment is named %q", name, c.Service), withoutNames)
	case kind == Istiod && t.Responses == 0:
		return istiodCause(o.Node.GetId())
	case t.Responses == 0 && (o.Transport == REST || o.Transport == Unary):
		return because(delivery.Slow, noReply, longer)
	case t.fixed != nil && t.EDSResponses == 0:
		return t.noNamedAssignment(o, preset, name, adsMode)
	case t.EDSResponses == 0 && ads && adsMode:
		const withheld = "it is a snapshot cache in ADS mode, which withholds all of them if the cluster_name of one matches no cluster"
		early := because(delivery.NoEndpointsYet, "the server sent clusters but no assignments: it has none yet")
		return early.or(",", because(delivery.HasUnusedName, withheld, byDelta, byEDS))
	case t.EDSResponses == 0:
		return because(delivery.NoEndpointsYet, "the server sent clusters but no assignments: it may not have the endpoints yet", longer)
	case t.fixed == nil && len(t.Strangers) > 0:
		return because(delivery.LacksName, fmt.Sprintf("a cluster requests %q, but the server sent %s: %s", name, quoted(t.Strangers), namesMustMatch))
	case t.fixed == nil:
		return because(delivery.LacksName, fmt.Sprintf("a cluster requests %q, but the server has no such assignment for this node: %s", name, namesMustMatch))
	case t.EmptyEDS:
		return because(delivery.LacksName, fmt.Sprintf("the server does not have %q for this node", name), withoutNames)
	}
	return because(delivery.LacksName, fmt.Sprintf("the server has other assignments for this node, but not %q (use the cluster's service_name, which may differ from its name)", name),
		withoutNames)
}

// noNamedAssignment lists the causes that remain possible when a request for names gets no response at all.
func (t *Tracker) noNamedAssignment(o Options, preset, name string, adsMode bool) Silence {
	s := because(delivery.MayLackName, fmt.Sprintf("the server has no assignment named %q", name), withoutNames)
	s.Causes[0].Name = name
	if adsMode {
		const withheld = "it is a snapshot cache in ADS mode, which responds only when all its assignments are requested"
		s = s.or(";", because(delivery.WantsAllNames, withheld, byDelta))
	}
	if t.Responses > 0 { // the clusters arrived, so the server knows the node
		return s
	}
	return unknownNode(o.Node, preset).or(";", s)
}

// withoutDump is the text of a refusal without the cluster that Envoy prints before it, line by line.
func withoutDump(err error) string {
	text := err.Error()
	return strings.TrimPrefix(text[strings.LastIndex(text, "\n")+1:], ": ")
}

// istiodCause judges the node id as istiod parses it (pilot/pkg/model/context.go).
func istiodCause(id string) Silence {
	parts := strings.Split(id, "~")
	form := "<type>~<ip>~<pod>.<namespace>~<namespace>.svc.<domain>"
	if len(parts) != 4 {
		return because(delivery.OtherCause, fmt.Sprintf("istiod cannot parse node id %q: it must have the form %s", id, form), asSidecar)
	}
	return because(delivery.OtherCause, "istiod is not ready, or the namespace in the node id does not match the credentials", withoutNames)
}

// ExplainClose says what the end of a stream, or the failure to open one, means. hints are what to do about it.
func ExplainClose(err *StreamError, o Options) (cause string, hints []string) {
	o = o.withDefaults()
	has := func(part string) bool { return strings.Contains(err.Text, part) }
	failure := connfail.Failure{Text: err.Text, HTTP: err.HTTP, REST: o.Transport == REST, Plaintext: o.Dial.Plaintext}
	if cause, hint := failure.ExplainWebProxy(o.Dial.Target); cause != "" && o.Dial.Connect == nil {
		return cause, []string{hint}
	}
	failure.HasTLSFlags = o.Dial.Insecure || cmp.Or(o.Dial.CACert, o.Dial.Cert, o.Dial.ServerName) != ""
	code, cause, hint := failure.Explain()
	switch {
	case code == connfail.NeedsCertificate && o.Dial.hasCertificate():
		return o.Dial.whyCertificateIsRefused(o.Now()), nil
	case code == connfail.TimedOut && err.Code == codes.DeadlineExceeded:
		return noReply, nil
	case hint != "":
		return cause, []string{hint}
	case cause != "":
		return cause, nil
	case failure.IsNodeInUse():
		return "Kuma allows one stream per node id, and this id is in use", []string{"read the running proxy with 'edsctl fetch --admin' instead"}
	case has("authentication failed: could not parse token"):
		hint = "give the proxy's dataplane token with --bearer-token-file"
		if !o.Dial.RawToken {
			hint = "add --as kuma, and " + hint
		}
		return "Kuma got no token that it can read", []string{hint}
	case has("create a Dataplane in Kuma CP first"):
		return "Kuma has no Dataplane for this node, and edsctl does not register one", []string{"start the proxy and read it with 'edsctl fetch --admin', or apply its Dataplane first"}
	case has("too_many_pings"):
		return "the server refuses keepalive pings at this interval", []string{"raise the interval in the bootstrap or --keepalive, or lower the server's keepalive enforcement (MinTime)"}
	case err.Code == codes.Unimplemented:
		return "the server does not have this service", append(otherService(err.Method, o), "if a proxy in front of the server routes by host name, give that name with --authority")
	case err.HTTP == http.StatusNotFound && strings.HasSuffix(err.Method, "discovery:clusters"):
		return "", []string{delivery.NameAssignments}
	case err.HTTP == http.StatusUnauthorized:
		return "", []string{"give credentials with --bearer-token-file or -H 'name: value'"}
	case err.Code == codes.Unauthenticated && o.Dial.Plaintext: // which excludes a certificate
		return "the server requires credentials", []string{"give them with --bearer-token-file or -H 'name: value'"}
	case err.Code == codes.Unauthenticated:
		return "the server requires credentials", []string{"give them with --bearer-token-file, -H 'name: value', or --cert and --key"}
	case err.Code == codes.PermissionDenied:
		return "the server rejects these credentials for this node", []string{"check that the credentials match the node id"}
	case err.Code == codes.ResourceExhausted && exceedsServerLimit(err.Text, o.Dial.maxMsgSize()):
		return "the request is larger than the server's limit", []string{"raise the server's limit on received messages (MaxRecvMsgSize in grpc-go)"}
	case err.Code == codes.ResourceExhausted && has("larger than"):
		return "the response is larger than the limit", []string{"raise it with --max-msg-size; a limit from the bootstrap stops the proxy too"}
	case err.Code == codes.InvalidArgument && (has("service node") || has("node information")):
		return istiodCause(o.Node.GetId()).Cause, []string{"use --as istio-sidecar or give --node-id"}
	case err.Code == codes.Unknown && has("not implemented") && o.Transport == SotW:
		return "the server does not implement state of the world", []string{"use --transport delta"}
	case err.Code == codes.OK:
		return "the server closed the stream before everything was answered", nil
	case o.Node.GetId() != "" && (has("'"+o.Node.GetId()+"'") || has(`"`+o.Node.GetId()+`"`)):
		return "", []string{delivery.RefusedNode}
	}
	return "", nil
}

// otherService proposes what a server that lacks a service may have instead.
func otherService(method string, o Options) []string {
	var out []string
	if o.Transport == Delta {
		out = append(out, "try --transport sotw")
	}
	if strings.HasSuffix(method, "Clusters") {
		out = append(out, delivery.NameAssignments)
	}
	if o.Service != ServiceAuto {
		other := ServiceADS
		if strings.Contains(method, "Aggregated") {
			other = ServiceEDS
		}
		out = append(out, fmt.Sprintf("try --service %s", other))
	}
	if o.TransportVersion == V3 {
		return append(out, delivery.OlderAPI)
	}
	return append(out, "try --transport-version v3 --resource-version v3")
}

// exceedsServerLimit reports whether the server has refused a request as too large. Both sides use the same words, so only the
// limit in the text tells them apart.
func exceedsServerLimit(text string, ownLimit int64) bool {
	_, sizes, _ := strings.Cut(strings.ToLower(text), "received message larger than max ")
	var size, limit int64
	_, err := fmt.Sscanf(sizes, "(%d vs. %d)", &size, &limit)
	return err == nil && limit != ownLimit
}
