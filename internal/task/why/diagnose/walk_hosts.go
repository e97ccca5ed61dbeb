package diagnose

import (
	"fmt"
	"slices"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// host is an endpoint in a result, with its place in the assignment and its entry in /clusters, if any.
type host struct {
	*simulate.Endpoint
	ref    selector.Ref
	status *adminv3.HostStatus
}

func hostsOf(result *simulate.Result, cluster string, r *eds.Resource) []host {
	copies := hoststatus.CopiesOf(r.Hosts)
	var hosts []host
	offset := 0 // the result numbers the groups of all its clusters consecutively
	for i := range result.Endpoints {
		e := &result.Endpoints[i]
		if e.Cluster != cluster {
			continue
		}
		if len(hosts) == 0 {
			offset = e.Group - slices.IndexFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return len(g.GetLbEndpoints()) > 0 })
		}
		hosts = append(hosts, host{e, selector.Ref{Group: e.Group - offset, Index: e.Index}, copies.Take(e.Address)})
	}
	return hosts
}

func (h host) groupPath() diag.Path { return diag.Path{}.Field("endpoints").Index(h.ref.Group) }
func (h host) path() diag.Path      { return h.groupPath().Field("lb_endpoints").Index(h.ref.Index) }

// explanation is a fact that several hosts can share.
type explanation struct {
	code    Code
	because string
	fix     string
}

// These begin an explanation, and have the host as their subject.
const (
	failsCheck        = "it fails its health check"
	hasNotPassedCheck = "it has not passed its health check"
)

var forSeveralHosts = strings.NewReplacer(failsCheck, "they fail their health check", hasNotPassedCheck, "they have not passed their health check")

// health explains why a host is not healthy. The flag is empty unless the proxy set one itself.
func (p *part) health(h host) (x explanation, flag string) {
	const fixCheck = "make the host pass the cluster's health_checks, healthy_threshold times in a row; an event_logger there records why they fail"
	const fixDegraded = "make the host stop sending x-envoy-degraded"
	awaitsCheck := explanation{healthCheckFailed, "the first active health check has not finished", "wait for the check, or shorten its timeout"}

	s := h.status.GetHealthStatus()
	switch {
	case s.GetPendingActiveHc():
		return awaitsCheck, "pending_active_hc"
	case s.GetFailedActiveHealthCheck() && p.noCheckHasFailed():
		return awaitsCheck, "failed_active_hc" // as every new host has it, unless ignore_new_hosts_until_first_hc is set
	case s.GetActiveHcTimeout() && s.GetFailedActiveHealthCheck():
		return p.withIdleInterval(explanation{healthCheckFailed, failsCheck + "; " + p.describeCheck(h) + " timed out", fixCheck}), "failed_active_hc/active_hc_timeout"
	case s.GetExcludedViaImmediateHcFail():
		return explanation{healthCheckFailed, "a response asked to fail the health check at once", fixCheck}, "excluded_via_immediate_hc_fail"
	case s.GetFailedActiveHealthCheck() && p.mayAwaitFirstCheck(h):
		return explanation{healthCheckFailed, hasNotPassedCheck + "; " + p.describeCheck(h) + " has failed, or the first has not finished yet" + p.defaultHostRemark(h), fixCheck}, "failed_active_hc"
	case s.GetFailedActiveHealthCheck() && checksFailInHandshake(p.stats):
		return p.withIdleInterval(explanation{healthCheckFailed, failsCheck + "; " + p.describeCheck(h) + " failed in the TLS handshake", fixCheckHandshake}), "failed_active_hc"
	case s.GetFailedActiveHealthCheck():
		return p.withIdleInterval(explanation{healthCheckFailed, p.describeFailedCheck(h) + p.checkOutcome() + p.defaultHostRemark(h), fixCheck}), "failed_active_hc"
	case s.GetFailedOutlierCheck():
		return explanation{ejected, "outlier detection has ejected the host after errors" + p.ejectionRules(), "stop the host's errors, which its own log shows; an ejection ends by itself"}, "failed_outlier_check"
	case s.GetFailedActiveDegradedCheck():
		return explanation{healthCheckFailed, "the health check reports the host as degraded", fixDegraded}, "degraded_active_hc"
	case s.GetFailedDegradedOutlierDetection():
		return explanation{ejected, "outlier detection has marked the host as degraded", fixDegraded}, "degraded_outlier_detection"
	case s.GetPendingDynamicRemoval() && s.GetEdsHealthStatus() == corev3.HealthStatus_DRAINING:
		return explanation{pendingRemoval, "the host was drained and removed", "add hosts to the assignment"}, "pending_dynamic_removal"
	case h.status == nil && !p.resource.Shows().Has(eds.ShowsHealth):
		return explanation{healthStatus, "the proxy reports " + h.Health + ", from the assignment, a health check or outlier detection", "pass /clusters too, whose health flags say which"}, ""
	}
	return markedAs(h.Health), ""
}

func markedAs(health string) explanation {
	return explanation{healthStatus, "the assignment's health_status is " + health, "restore the host, and have the source of the assignment mark it HEALTHY"}
}

// ejectionRules names the rules by which the cluster has ejected hosts, as the end of a sentence.
func (p *part) ejectionRules() string {
	var rules []string
	for _, stat := range ejectionsByRule {
		if p.stats.now(stat) > 0 {
			rules = append(rules, strings.TrimPrefix(stat, ejectionsBy))
		}
	}
	if len(rules) == 0 {
		return ""
	}
	return ", by the rule " + strings.Join(rules, " or ")
}

func (w *walk) healthEvidence(p *part, h host, flag string) []Evidence {
	if flag == "" {
		return []Evidence{p.place(h.path().Field("health_status"), h.Address+" health_status", h.Health)}
	}
	return append([]Evidence{w.hostEvidence(p, h.Address, "health_flags", flag)}, w.warningsAbout(p.proxy, p.Name, h.Address)...)
}

// hostEvidence returns a line of /clusters.
func (w *walk) hostEvidence(p *part, address, key, value string) Evidence {
	e := Evidence{File: p.resource.File, Name: p.Name + "::" + address + "::" + key, Value: value}
	if state := w.proxies[p.proxy]; state != nil {
		e.File = state.fileOf("/clusters")
	}
	return e
}

func (h host) isImpaired() bool {
	return h.Class == simulate.ClassUnhealthy || h.Class == simulate.ClassExcluded || h.Class == simulate.ClassDegraded
}

func (h host) isUsable() bool {
	return h.Class == simulate.ClassHealthy || h.Class == simulate.ClassDegraded
}

// hostGroup is the hosts that share an explanation.
type hostGroup struct {
	explanation
	aboutCount string          // why the requests that they got differ from their share
	busyShare  float64         // their share under load
	outage     *localityOutage // that they belong to, or nil
	addresses  []string
	share      float64
	evidence   []Evidence
}

type hostGroups []*hostGroup

// add calls evidence only for the first hosts of a group, because finding a line takes time.
func (groups *hostGroups) add(h *simulate.Endpoint, x explanation, aboutCount string, evidence func() []Evidence) {
	i := slices.IndexFunc(*groups, func(g *hostGroup) bool { return g.explanation == x && g.aboutCount == aboutCount })
	if i < 0 {
		i, *groups = len(*groups), append(*groups, &hostGroup{explanation: x, aboutCount: aboutCount})
	}
	g := (*groups)[i]
	g.addresses = append(g.addresses, h.Address)
	g.share += h.Share
	g.busyShare += h.ShareUnderLoad()
	if len(g.addresses) > maxEvidence {
		return
	}
	for _, e := range evidence() {
		if !slices.Contains(g.evidence, e) {
			g.evidence = append(g.evidence, e)
		}
	}
}

// reason returns the explanation in the right number.
func (g *hostGroup) reason() string {
	if len(g.addresses) == 1 {
		return g.because
	}
	return forSeveralHosts.Replace(g.because)
}

// subject returns the hosts with a verb in the right number.
func (g *hostGroup) subject(cluster, singular, plural string) string {
	verb := plural
	if len(g.addresses) == 1 {
		verb = singular
	}
	return fmt.Sprintf("%s in cluster %q %s", phrase.List(g.addresses, phrase.Few), cluster, verb)
}

// impairedHosts groups the hosts that are not healthy by the reason. Those of a failing locality stay apart.
func (w *walk) impairedHosts(p *part) hostGroups {
	var all hostGroups
	impaired := slices.DeleteFunc(slices.Clone(p.hosts), func(h host) bool { return !h.isImpaired() })
	outageOf := func(h host) *localityOutage { return w.proxies[p.proxy].outageOf(p.Name, h.Address) }
	for _, hosts := range grouping.By(impaired, outageOf) {
		var groups hostGroups
		for _, h := range hosts {
			x, flag := p.health(h)
			groups.add(h.Endpoint, x, "", func() []Evidence { return w.healthEvidence(p, h, flag) })
		}
		for _, g := range groups {
			g.outage = outageOf(hosts[0])
		}
		all = append(all, groups...)
	}
	return all
}

// withHealth makes one entry of a symptom and of the reasons why hosts are not healthy.
func (w *walk) withHealth(p *part, c Cause) Cause {
	for _, g := range w.impairedHosts(p) {
		verb := "are"
		if len(g.addresses) == 1 {
			verb = "is"
		}
		c.Message += fmt.Sprintf("; %s %s not healthy, because %s", phrase.List(g.addresses, phrase.Few), verb, g.reason())
		c.Evidence = append(c.Evidence, g.evidence...)
		if !slices.Contains(c.Because, g.code) {
			c.Because = append(c.Because, g.code)
			if g.code != healthStatus {
				c.Fix = g.fix + "; " + c.Fix
			}
		}
	}
	return c
}

// explainHealth adds the hosts that are not healthy, unless another cause has named them, and the load that leaves their priority.
func (w *walk) explainHealth(p *part, named bool) {
	groups := w.impairedHosts(p)
	for _, g := range groups {
		if g.code == pendingRemoval {
			w.note("drained-host-kept", "%s drained and removed; Envoy keeps such a host until it fails a health check", g.subject(p.Name, "was", "were"))
		} else if !named {
			c := p.cause(g.code, Warning, atHost, g.subject(p.Name, "is", "are")+" not healthy, because "+g.reason(), g.fix, g.evidence...)
			c.outage = g.outage
			c.planned = g.explanation == markedAs(corev3.HealthStatus_DRAINING.String())
			w.add(c)
		}
	}
	first := slices.IndexFunc(p.priorities, func(priority *simulate.Priority) bool { return priority.Hosts > 0 })
	spilled := 0.0
	for _, priority := range p.priorities[first+1:] {
		spilled += priority.Share
	}
	if spilled > 0 && len(groups) > 0 {
		fix := "restore the hosts"
		if p.priorities[first].Healthy > 0 {
			fix += ", or raise policy.overprovisioning_factor if the healthy ones can take more"
		}
		w.add(p.cause(spillover, Warning, atShare,
			fmt.Sprintf("%s of the requests to cluster %q go to lower priorities, because priority %d has too few healthy hosts", phrase.Percent(spilled/p.Share), p.Name, p.priorities[first].Priority),
			fix, p.priorityEvidence()...))
	}
}
