package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// describeCheck names the active health check of a host by what it sends and where, as far as the input shows.
func (p *part) describeCheck(h host) string {
	if p.resource.Cluster == nil || len(p.resource.Cluster.Message.GetHealthChecks()) == 0 {
		return "the active health check"
	}
	check := p.resource.Cluster.Message.GetHealthChecks()[0]
	override := p.endpoint(h).GetHealthCheckConfig()
	what := "TCP"
	switch http, grpc := check.GetHttpHealthCheck(), check.GetGrpcHealthCheck(); {
	case http != nil:
		path, _, _ := strings.Cut(http.GetPath(), "?") // a query can hold a token
		what = fmt.Sprintf("path %s, Host %s,", path, checkedName(override.GetHostname(), http.GetHost(), p.Name))
	case grpc != nil:
		authority := checkedName(override.GetHostname(), grpc.GetAuthority(), p.Name)
		what = fmt.Sprintf("gRPC service %q, authority %s,", grpc.GetServiceName(), authority)
	case check.GetTcpHealthCheck() == nil:
		what = check.GetCustomHealthCheck().GetName()
	}

	where := p.checkedPort(h)
	if len(p.endpoint(h).GetAdditionalAddresses()) > 0 && override.GetAddress() == nil {
		where += "; it tries only the first address, not additional_addresses"
	}
	return fmt.Sprintf("the active health check (%s on %s)", what, where)
}

// describeFailedCheck says that a host fails its check, and which check that is if the input shows it.
func (p *part) describeFailedCheck(h host) string {
	if p.resource.Cluster == nil || len(p.resource.Cluster.Message.GetHealthChecks()) == 0 {
		return failsCheck
	}
	return failsCheck + "; " + p.describeCheck(h) + " failed"
}

// checkedName returns the host name that a check sends, and says if it is the endpoint's own.
func checkedName(ofEndpoint, ofCheck, cluster string) string {
	usual := cmp.Or(ofCheck, cluster)
	if ofEndpoint == "" || ofEndpoint == usual {
		return usual
	}
	return fmt.Sprintf("%s from the endpoint's health_check_config instead of the cluster's %s", ofEndpoint, usual)
}

// defaultHostRemark says that a check sends the cluster's name, which a server with virtual hosts refuses. It is empty if the
// check has a name of its own, or did not get as far as sending it.
func (p *part) defaultHostRemark(h host) string {
	if p.resource.Cluster == nil || len(p.resource.Cluster.Message.GetHealthChecks()) == 0 {
		return ""
	}
	if p.endpoint(h).GetHealthCheckConfig().GetHostname() != "" || p.checkOutcome() == checkUnanswered {
		return ""
	}

	check := p.resource.Cluster.Message.GetHealthChecks()[0]
	switch http, grpc := check.GetHttpHealthCheck(), check.GetGrpcHealthCheck(); {
	case http != nil && http.GetHost() == "":
		return "; without http_health_check.host, the Host is the cluster's name"
	case grpc != nil && grpc.GetAuthority() == "":
		return "; without grpc_health_check.authority, the authority is the cluster's name"
	}
	return ""
}

func (p *part) endpoint(h host) *endpointv3.Endpoint {
	return p.resource.Assignment.GetEndpoints()[h.ref.Group].GetLbEndpoints()[h.ref.Index].GetEndpoint()
}

func (p *part) checkedPort(h host) string {
	e := p.endpoint(h)
	portOf := func(h host) uint32 { return p.endpoint(h).GetAddress().GetSocketAddress().GetPortValue() }
	own := portOf(h)
	other := e.GetHealthCheckConfig().GetAddress().GetSocketAddress()
	port := cmp.Or(e.GetHealthCheckConfig().GetPortValue(), other.GetPortValue(), own)
	switch {
	case other != nil && other.GetAddress() != e.GetAddress().GetSocketAddress().GetAddress():
		return fmt.Sprintf("port %d of %s", port, other.GetAddress())
	case port != own:
		return fmt.Sprintf("port %d, not the one that serves requests", port)
	case own != portOf(p.hosts[0]), own != portOf(p.hosts[len(p.hosts)-1]), own == 0:
		return "the port that serves requests" // so that hosts with different ports share an explanation
	}
	return fmt.Sprintf("port %d", port)
}

// noCheckHasFailed reports whether the cluster has statistics of health checks, and they count no failure.
func (p *part) noCheckHasFailed() bool {
	return p.stats.shows(checksBegun) && p.stats.now(checksFailed) == 0
}

// mayAwaitFirstCheck reports whether a host that counts as failing may be new: it has had no connection, and a check is under
// way. Failures within an observed window rule that out.
func (p *part) mayAwaitFirstCheck(h host) bool {
	used := slices.ContainsFunc(h.status.GetStats(), func(s *adminv3.SimpleMetric) bool { return s.GetValue() > 0 })
	failsNow := p.stats.of(checksFailed) > 0 && p.stats.of(checksFailed) < p.stats.now(checksFailed)
	isChecking := p.stats.shows(checksPassed) && p.stats.now(checksBegun) > p.stats.now(checksPassed, checksFailed)
	return isChecking && !used && !failsNow
}

// withIdleInterval adds to the explanation of a failed check that it may be long out of date. Until a cluster makes its first
// connection, Envoy checks its hosts at no_traffic_interval.
func (p *part) withIdleInterval(x explanation) explanation {
	if p.resource.Cluster == nil || len(p.resource.Cluster.Message.GetHealthChecks()) == 0 {
		return x
	}
	check := p.resource.Cluster.Message.GetHealthChecks()[0]
	idle := cmp.Or(check.GetNoTrafficInterval().AsDuration(), defaultNoTrafficInterval)
	usual := cmp.Or(check.GetUnhealthyInterval(), check.GetInterval()).AsDuration()
	if idle <= usual || !p.neverConnected() {
		return x
	}
	x.because += fmt.Sprintf("; the cluster has never had a connection, so it is checked every %g s (no_traffic_interval) instead of every %g s",
		idle.Seconds(), usual.Seconds())
	x.fix += fmt.Sprintf("; lower no_traffic_interval, or wait up to %g s after the host recovers",
		idle.Seconds()*float64(max(check.GetHealthyThreshold().GetValue(), 1)))
	return x
}

// neverConnected reports whether the counters show that the cluster has made no connection besides those of health checks.
func (p *part) neverConnected() bool {
	isUnused := func(s *adminv3.SimpleMetric) bool { return s.GetName() == hostConnections && s.GetValue() == 0 }
	return p.stats.now(attempts, unconnectable) == 0 && grouping.Every(p.hosts, func(h host) bool { return slices.ContainsFunc(h.status.GetStats(), isUnused) })
}

const fixCheckHandshake = "check that the checked port expects TLS, and its certificate; " +
	"for a plaintext port, select a raw_buffer socket with the check's transport_socket_match_criteria"

// checksFailInHandshake reports whether the TLS errors of a cluster, less those of requests, equal its failed checks. A mere
// majority may come from a fault that is over.
func checksFailInHandshake(c counts) bool {
	if c.of(checksFailed) == 0 {
		c = c.totals()
	}
	failed := c.of(checksFailed)
	return failed > 0 && c.of(handshakeErrors...)-c.of(connectFailures) == failed
}

const checkUnanswered = "; the host did not answer"

// checkOutcome says whether the hosts answer the checks that fail. The cluster counts those of all its hosts together.
func (p *part) checkOutcome() string {
	failed, unheard := p.stats.of(checksFailed), p.stats.of(checksUnheard)
	if failed == 0 {
		failed = p.stats.now(checksFailed)
		unheard = p.stats.now(checksUnheard)
	}
	switch {
	case failed == 0 || !p.stats.shows(checksUnheard):
		return ""
	case unheard == 0:
		return "; the host answered, but not as expected"
	case unheard >= failed:
		return checkUnanswered
	}
	return fmt.Sprintf("; %d of the cluster's %d failed checks got no answer", unheard, failed)
}
