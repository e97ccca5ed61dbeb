package admindump

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/admin/delivery"
)

// GRPCMessageLimit is the size of the largest message that gRPC's libraries accept by default.
const GRPCMessageLimit = 4 << 20

// Link has the settings of a proxy's connection to its control plane.
type Link struct {
	HasKeepalive bool // of HTTP/2 or TCP; also set if the pages do not show the connection's settings
	MessageLimit int  // in bytes; 0 for none
	IsDelta      bool
	Polls        *Polls // nil unless the proxy uses REST
}

// Polls describes a REST subscription.
type Polls struct {
	Delay    time.Duration // Envoy adds a random time of up to the same length
	Timeout  time.Duration
	TimedOut uint64 // since the proxy started
}

// Period returns the longest time from one response to the next.
func (p *Polls) Period() time.Duration { return 2*p.Delay + p.Timeout }

// polls returns the settings of a REST subscription.
func (api *APISource) polls() Polls {
	delay, _ := time.ParseDuration(api.Delay)
	timeout, _ := time.ParseDuration(api.Timeout)
	return Polls{Delay: delay, Timeout: cmp.Or(timeout, time.Second)}
}

// The arguments of a google_grpc channel.
const (
	argKeepalive    = "grpc.keepalive_time_ms"
	argMessageLimit = "grpc.max_receive_message_length"
)

// GRPCService is the way to a management server.
type GRPCService struct {
	Envoy struct {
		Cluster string      `json:"cluster_name"`
		Limit   json.Number `json:"max_receive_message_length"`
	} `json:"envoy_grpc"`
	Google *struct {
		Channel struct {
			Args map[string]struct {
				Int json.Number `json:"int_value"`
			}
		} `json:"channel_args"`
	} `json:"google_grpc"`
}

// MessageLimit returns the size of the largest response that Envoy accepts from the service, or 0 if there is no limit.
func (s GRPCService) MessageLimit() int {
	limit := s.Envoy.Limit
	if s.Google != nil {
		limit = s.Google.Channel.Args[argMessageLimit].Int
		if limit == "" {
			return GRPCMessageLimit
		}
	}
	n, _ := limit.Int64()
	return int(max(n, 0))
}

// PingInterval returns the keepalive of a google_grpc channel, or 0.
func (s GRPCService) PingInterval() time.Duration {
	if s.Google == nil {
		return 0
	}
	ms, _ := s.Google.Channel.Args[argKeepalive].Int.Int64()
	return time.Duration(ms) * time.Millisecond
}

type http2Options struct {
	Options struct {
		Keepalive struct{ Interval string } `json:"connection_keepalive"`
	} `json:"http2_protocol_options"`
}

// keepalives are the settings of a cluster that detect a dead connection.
type keepalives struct {
	http2Options
	Protocols map[string]struct {
		Explicit http2Options `json:"explicit_http_config"`
		Auto     http2Options `json:"auto_config"`
	} `json:"typed_extension_protocol_options"`
	Connection struct {
		TCP *struct{} `json:"tcp_keepalive"`
	} `json:"upstream_connection_options"`
}

// PingInterval returns the time between a cluster's HTTP/2 pings, or 0 if it sends none.
func (k *keepalives) PingInterval() time.Duration {
	text := k.Options.Keepalive.Interval
	for _, http := range k.Protocols { // only those of HTTP have these fields
		text = cmp.Or(http.Explicit.Options.Keepalive.Interval, http.Auto.Options.Keepalive.Interval, text)
	}
	interval, _ := time.ParseDuration(text)
	return interval
}

// readLink takes the settings of the connection that delivers clusters or, without CDS, assignments.
func (in *inspection) readLink() {
	api := cmp.Or(in.boot.Dynamic.ADS, in.boot.Dynamic.CDS.API)
	if api == nil {
		for _, name := range slices.Sorted(maps.Keys(in.clusters)) {
			api = cmp.Or(api, in.clusters[name].EDS.Source.API)
		}
	}
	in.Link.HasKeepalive = true
	if api == nil {
		return
	}
	in.Link.IsDelta = strings.Contains(api.Type, "DELTA")
	if len(api.REST) > 0 {
		in.Link.Polls = new(api.polls())
		in.Link.Polls.TimedOut = in.ClusterStats(api.REST[0])[requestTimeouts].Count()
	}
	if len(api.Services) == 0 {
		return
	}
	service := api.Services[0]
	in.Link.MessageLimit = service.MessageLimit()
	if c := in.clusters[service.Envoy.Cluster]; c != nil && c.defined {
		in.Link.HasKeepalive = c.PingInterval() > 0 || c.Connection.TCP != nil
	} else if service.Google != nil {
		in.Link.HasKeepalive = service.PingInterval() > 0
	}
}

const (
	closedByServer  = "upstream_cx_destroy_remote_with_active_rq"
	goAways         = "upstream_cx_close_notify"
	requestTimeouts = "upstream_rq_timeout"
	activeOverflow  = "upstream_rq_active_overflow"
	pendingOverflow = "upstream_rq_pending_overflow"
	uptime          = "server.uptime"
)

// explainLostStreams looks for faults in the statistics of the clusters that lead to management servers.
func (in *inspection) explainLostStreams() {
	for _, name := range slices.Sorted(maps.Keys(in.servers)) {
		scope := in.ClusterStats(name)
		switch c := in.clusters[name]; {
		case in.isOutOfStreams(scope):
			in.explainDisconnections(name, delivery.StreamLimit(name), statEvidence(scope, activeOverflow, pendingOverflow, activeStreams))
		case c != nil && in.refusesPings(scope, c.PingInterval()):
			why := delivery.PingsRefused(c.PingInterval())
			evidence := slices.Concat(statEvidence(scope, closedByServer, goAways), statEvidence(in.stats.Of(GlobalScope), uptime))
			in.explainDisconnections(name, why, evidence)
			in.Add(StreamsReset, wholeProxy, evidence...).Why = why
		default:
			in.explainUnreachable(name, scope)
		}
	}
}

// isOutOfStreams reports whether a circuit breaker refuses streams. Pending requests also overflow while a server is down,
// so the server must be reachable.
func (in *inspection) isOutOfStreams(scope Scope) bool {
	overflows := scope[activeOverflow].Count() + scope[pendingOverflow].Count()
	return overflows > 0 && (scope[activeStreams].Count() > 0 || scope[connectionsOpen].Count() > 0)
}

// refusesPings reports whether the server closes connections as it would for too many pings. gRPC's servers do so after
// three pings that are less than five minutes apart. Connections that last much longer end for other reasons, such as restarts.
func (in *inspection) refusesPings(scope Scope, interval time.Duration) bool {
	const allowed, strikes, slack = 5 * time.Minute, 3, 30
	pingsTooOften := interval > 0 && interval < allowed
	resets := scope[goAways].Count() // a server that crashes sends none
	wasDown := scope[connectionsOpen].Count() == 0 && scope[connectionsFailed].Count() >= resets
	if !pingsTooOften || resets < strikes || wasDown {
		return false
	}

	running := in.stats.Of(GlobalScope)[uptime]
	if running.Name == "" {
		return true
	}
	lifetime := time.Duration(running.Count()) * time.Second / time.Duration(resets)
	return lifetime >= 2*interval && lifetime <= max(slack*interval, 2*allowed)
}

// explainDisconnections gives a reason to the subscriptions without a stream that may use a cluster.
func (in *inspection) explainDisconnections(cluster string, why *delivery.Explanation, evidence []Evidence) {
	for _, f := range in.Facts {
		to := in.serverOf[f.Subject]
		mayUse := to == nil || slices.Contains(to.clusters, cluster)
		lacksStream := f.Code == Disconnected || f.Code == ConnectionPending
		if lacksStream && mayUse && f.Why == nil {
			f.Why = why
			f.Evidence = slices.Concat(evidence, f.Evidence)
		}
	}
}
