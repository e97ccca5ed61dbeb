package admindump

import (
	"slices"
	"strconv"
	"time"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/canonical"
)

const (
	connectedState = "control_plane.connected_state"
	activeStreams  = "upstream_rq_active"
	pendingStreams = "upstream_rq_pending_active"
	answered       = "upstream_rq_completed"
	answeredOK     = "upstream_rq_200"
)

// server is how a subscription reaches its management server.
type server struct {
	rest     bool
	polls    Polls    // with REST
	clusters []string // alternatives; none with google_grpc
}

func serverOf(api *APISource) *server {
	if api == nil {
		return nil
	}
	out := &server{rest: len(api.REST) > 0, clusters: api.REST, polls: api.polls()}
	for _, service := range api.Services {
		if service.Envoy.Cluster != "" {
			out.clusters = append(out.clusters, service.Envoy.Cluster)
		}
	}
	return out
}

// connections checks ADS, and each subscription that has a stream of its own.
func (in *inspection) connections() {
	ads := serverOf(in.boot.Dynamic.ADS)
	if in.dump.Bootstrap == nil {
		ads = &server{clusters: []string{"xds-grpc"}} // the name that Istio uses
	}
	in.connection(wholeProxy, ads, in.stats.Of(GlobalScope))
	in.connection(allCDS, serverOf(in.boot.Dynamic.CDS.API), in.stats.Of(CDSScope))
	in.connection(allLDS, serverOf(in.boot.Dynamic.LDS.API), in.stats.Of(LDSScope))
	for _, l := range in.listeners {
		for _, route := range l.Routes {
			if to := serverOf(route.Source.API); to != nil {
				in.addServer(to)
				in.serverOf[Subject{OfRoutes, route.Name}] = to
			}
		}
	}
	for name, scope := range in.stats[RouteScope] {
		in.connection(Subject{OfRoutes, name}, nil, scope)
	}
	for name, c := range in.clusters {
		in.connection(clusterNamed(name), serverOf(c.EDS.Source.API), in.ClusterStats(name))
	}
	in.markReachedServers()
}

// markReachedServers finds the subscriptions that lack a stream although the connection to their server works.
func (in *inspection) markReachedServers() {
	lost := map[Subject]*Fact{}
	for _, f := range in.Facts {
		if f.Code == Disconnected {
			lost[f.Subject] = f
		}
	}
	if len(lost) == 0 {
		return
	}

	reached := map[string]bool{}
	for of, to := range in.serverOf {
		if name := to.streamCluster(); name != "" && lost[of] == nil {
			streams, _ := in.openStreams(name)
			reached[name] = streams > 0
		}
	}
	for of, f := range lost {
		f.ServerIsReached = of != wholeProxy && reached[in.serverOf[of].streamCluster()]
		f.ServerAnswers = answersOf(in.ClusterStats(in.serverOf[of].streamCluster()))
	}
}

// answersOf returns the evidence that a cluster has an established connection and answers with status 200, or nil. The counters
// cover the proxy's lifetime, so 200 has to be the usual answer, apart from the 503 that Envoy counts for a failed connection.
func answersOf(cluster Scope) []Evidence {
	ok := cluster[answeredOK].Count()
	isConnected := cluster[connectionsOpen].Count() > cluster[pendingStreams].Count()
	isUsual := 2*ok+cluster[connectionsFailed].Count() >= cluster[answered].Count()
	if !isConnected || ok == 0 || !isUsual {
		return nil
	}
	return statEvidence(cluster, connectionsOpen, answeredOK)
}

// streamCluster returns the only cluster that leads to a gRPC server, or "".
func (s *server) streamCluster() string {
	if s == nil || s.rest || len(s.clusters) != 1 {
		return ""
	}
	return s.clusters[0]
}

// addServer records the clusters of a management server, which may be nil.
func (in *inspection) addServer(to *server) {
	if to == nil {
		return
	}
	for _, name := range to.clusters {
		in.servers[name] = true
	}
}

// connection checks one subscription. to is nil if it is not known to have a server of its own.
func (in *inspection) connection(of Subject, to *server, scope Scope) {
	in.addServer(to)
	if to != nil {
		in.serverOf[of] = to
	}

	if name := in.serverOf[of].streamCluster(); name != "" && lacksHTTP2(in.ClusterStats(name)) {
		evidence := statEvidence(in.ClusterStats(name), connectionsHTTP1, connectionsTried)
		in.Add(Disconnected, of, evidence...).Why = delivery.NeedsHTTP2(name)
		return
	}

	gauge := statEvidence(scope, connectedState)
	if scope[connectedState].IsZero() {
		in.Add(Disconnected, of, gauge...)
		return
	}
	if to == nil {
		return
	}
	if to.rest {
		in.polling(of, to, scope)
		return
	}

	// The gauge is 1 as soon as Envoy asks for a stream, so the streams of the server's cluster are the better evidence.
	code, evidence, idle := Disconnected, gauge, 0
	for _, name := range to.clusters {
		n, shown := in.openStreams(name)
		if n > 0 {
			return
		}
		if len(shown) > 0 {
			evidence = append(evidence, shown...)
			idle++
		}
		if in.ClusterStats(name)[pendingStreams].Count() > 0 {
			code = ConnectionPending
		}
	}

	hostListMayShowIt := len(in.hosts) == 0 && len(to.clusters) > 0 // /clusters was not saved
	switch {
	case idle > 0 && idle == len(to.clusters):
		in.Add(code, of, evidence...)
	case len(gauge) > 0:
	case in.hidden && !hostListMayShowIt:
		in.Add(ConnectionUnknown, wholeProxy, Evidence{pageDump, "bootstrap.stats_config.stats_matcher", ""})
	default:
		in.skip(CheckConnection)
	}
}

// openStreams counts the requests in progress to a cluster. evidence is empty if no page shows them.
func (in *inspection) openStreams(name string) (n uint64, evidence []Evidence) {
	if scope := in.ClusterStats(name); scope[activeStreams].Name != "" {
		return scope[activeStreams].Count(), statEvidence(scope, activeStreams, pendingStreams)
	}
	// stats_matcher does not apply to the statistics of hosts.
	for _, host := range in.hosts[name].GetHostStatuses() {
		for _, stat := range host.GetStats() {
			if stat.GetName() == "rq_active" {
				n += stat.GetValue()
				evidence = append(evidence, hostEvidence(name, host, stat.GetName(), strconv.FormatUint(stat.GetValue(), 10)))
			}
		}
	}
	// A stream outlives a host that DNS or EDS has removed.
	if c := in.clusters[name]; c == nil || !c.hasFixedHosts() {
		return n, nil
	}
	return n, evidence
}

// polling checks a REST subscription. Envoy counts failed polls, but does not say whether the last one failed.
func (in *inspection) polling(of Subject, to *server, scope Scope) {
	const open, refused = connectionsOpen, connectionsFailed
	down := func(name string) bool {
		stats := in.ClusterStats(name)
		return stats[open].IsZero() && stats[refused].Count() > 0
	}
	first := to.clusters[0]
	in.Polled[first] = append(in.Polled[first], of)
	age, isDated := in.sinceLastUpdate(scope)
	switch {
	case scope[updateFailure].IsZero():
	case isDated && age <= to.polls.Period():
		if scope[updateFailure].Count() > 0 {
			in.Add(PollsFailed, of, slices.Concat(statEvidence(scope, updateFailure, updateTime), statEvidence(in.ClusterStats(first), requestTimeouts))...)
		}
	case !slices.ContainsFunc(to.clusters, func(name string) bool { return !down(name) }):
		in.Add(Disconnected, of, slices.Concat(statEvidence(scope, updateFailure), statEvidence(in.ClusterStats(first), open, refused))...)
	case isDated && in.pollsSucceedOrFail(scope, first):
		in.Add(Disconnected, of, statEvidence(scope, updateFailure, updateSuccess, updateTime)...)
	default:
		in.skip(CheckConnection)
	}
}

// pollsSucceedOrFail reports whether every poll that brought no update has failed, apart from one that may be under way. That is
// not so if the server answers 304, or holds a poll until it has a change.
func (in *inspection) pollsSucceedOrFail(scope Scope, server string) bool {
	ended := scope[updateSuccess].Count() + scope[updateFailure].Count()
	attempts := scope[updateAttempt].Count()
	return attempts > 0 && attempts <= ended+1 && in.ClusterStats(server)[requestTimeouts].IsZero()
}

// sinceLastUpdate returns the age of the last successful poll, by the proxy's own clock. Its uptime lags by up to one flush of the
// statistics, so a fresh outage shows that much later. After a hot restart, the uptime includes that of earlier processes.
func (in *inspection) sinceLastUpdate(scope Scope) (age time.Duration, isKnown bool) {
	started, err := time.Parse(time.RFC3339, in.dump.Started)
	if err != nil || scope[updateTime].Count() == 0 {
		return 0, false
	}

	global := in.stats.Of(GlobalScope)
	wasHotRestarted := global[restartEpoch].Count() > 0
	if global[uptime].Name == "" || wasHotRestarted {
		return 0, false
	}

	now := started.Add(time.Duration(global[uptime].Count()) * time.Second)
	return now.Sub(time.UnixMilli(int64(scope[updateTime].Count()))), true
}

func hostEvidence(cluster string, host *adminv3.HostStatus, key, value string) Evidence {
	return Evidence{pageClusters, cluster + "::" + canonical.Address(host.GetAddress()) + "::" + key, value}
}
