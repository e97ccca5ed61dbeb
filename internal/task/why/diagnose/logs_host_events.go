package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/envoylog"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/selector"
)

// addHostEvents adds what the logs say about the health and the names of hosts. Events that have not ended are also given as the
// reason why their cluster has no healthy host.
func (d *diagnosis) addHostEvents() {
	var symptoms []*Cause
	for _, c := range d.Causes {
		if c.flag == "UH" {
			symptoms = append(symptoms, c)
		}
	}

	reasons := map[string][]*Cause{} // by cluster; DNS events name none
	for _, f := range d.inv.Files {
		if f.Log == nil {
			continue
		}
		for _, e := range f.Log.Events {
			c, ok := d.describeHostEvent(f, e)
			if !ok {
				continue
			}
			added := d.add(c)
			if e.Kind == envoylog.NoHealthyHost {
				symptoms = append(symptoms, added)
			} else if e.Recovered.Line == 0 {
				reasons[e.Cluster] = append(reasons[e.Cluster], added)
			}
		}
	}

	for _, c := range symptoms {
		if c.Effect != Warning {
			explainSymptom(c, reasons)
		}
	}
}

func explainSymptom(c *Cause, reasons map[string][]*Cause) {
	found := reasons[c.Subject]
	link := "; the log shows that "
	if len(found) == 0 || c.Subject == "" {
		found = reasons[""]
		link = "; the reason may be that "
	}
	if len(found) == 0 {
		return
	}
	c.Message += link + found[0].Message
	c.Fix = found[0].Fix
	for _, reason := range found {
		c.Evidence = append(c.Evidence, reason.Evidence[0])
	}
}

func (d *diagnosis) describeHostEvent(f *workspace.File, e *envoylog.Event) (c Cause, ok bool) {
	c = Cause{Effect: Warning, Subject: e.Cluster, kind: admindump.OfCluster, stage: atHost, Evidence: []Evidence{evidenceOf(f.Name, e)}}
	c.Evidence[0].Name = e.Name

	host := fmt.Sprintf("%s in cluster %q", e.Name, e.Cluster)
	end := ""
	switch e.Kind {
	case envoylog.CheckFailed:
		c.Code = healthCheckFailed
		c.Message, c.Fix = describeCheck(host, e)
		end = "it passed"
		if anyPasses, complete := f.Log.HealthChecked[e.Cluster]; complete && !anyPasses && e.Recovered.Line == 0 {
			c.Message += "; the log shows no host of that cluster that passes"
			c.Effect = Possible
			c.gap = Gap{"whether requests reach these hosts all the same, in panic mode", askProxy}
		}
	case envoylog.Ejected:
		c.Code = ejected
		c.Message = "outlier detection ejected " + host
		if e.Detail != "" {
			c.Message += " for " + e.Detail
		}
		c.Fix = "read the host's own log; Envoy returns it after base_ejection_time"
		end = "it was returned"
	case envoylog.Unresolved, envoylog.NoRecords:
		describeLookup(&c, e)
		if lookup, found := d.lookupFor(e.Name); found {
			c.Message += "; its cluster has dns_lookup_family " + lookup.Family
			c.Fix = lookup.Fix()
		}
		end = "it was answered"
	case envoylog.NoHealthyHost:
		describeNoHealthyHost(&c, e)
		end = "a request found one"
	default:
		return c, false
	}

	recovered := e.Recovered.Line > 0
	if recovered {
		c.Message += "; " + end + cmp.Or(at(e.Recovered), " later")
		c.Evidence = append(c.Evidence, Evidence{File: f.Name, Line: e.Recovered.Line})
	}

	isOutdated := e.Old && e.Kind != envoylog.CheckFailed
	pagesShowHosts := d.examined[e.Cluster] && len(d.proxies) > 0 // as they are now
	if recovered || isOutdated || pagesShowHosts {
		c.Effect = Warning
		c.gap = Gap{}
	}
	if e.Cluster == "" {
		c.kind = admindump.OfType // nothing shows which questions lead to it
	}
	return c, true
}

func describeCheck(host string, e *envoylog.Event) (message, fix string) {
	message = host + " failed its health check: "
	switch {
	case e.Detail == "passive":
		return message + "a response had the header x-envoy-immediate-health-check-fail", "check whether the host is draining"
	case strings.Contains(e.Detail, "timeout"):
		return message + "it did not answer within the timeout", "check that the network allows the check, or raise its timeout"
	case e.Detail == "network":
		return message + "the connection failed", "check that the host listens on the port that is checked, and the check's TLS settings"
	case e.Status > 0:
		message += fmt.Sprintf("it answered with status %d", e.Status)
	default:
		message += "it gave an unexpected answer"
	}
	return message, "check the path, Host (by default the cluster's name) and expected_statuses of the check, and read the host's own log"
}

func describeLookup(c *Cause, e *envoylog.Event) {
	c.Code = dnsFailed
	c.Subject = e.Name
	c.Fix = "check that the name resolves where the proxy runs, for the cluster's dns_lookup_family"
	if e.Kind == envoylog.NoRecords {
		c.Message = fmt.Sprintf("DNS had no address for %q, in at least one address family", e.Name)
		return
	}
	c.Message = fmt.Sprintf("the DNS query for %q failed", e.Name)
	if e.Detail != "" {
		c.Message += ": " + e.Detail
	}
	c.Effect = Possible
	c.gap = Gap{"whether the proxy still has hosts from an earlier answer of DNS", askProxy}
}

func describeNoHealthyHost(c *Cause, e *envoylog.Event) {
	c.Code = noUsableHost
	c.stage = atCluster
	c.Fix = "run 'edsctl why' on the proxy's admin interface to see whether the hosts are missing or unhealthy"
	if e.Cluster != "" {
		c.Effect = Failing
		c.Message = fmt.Sprintf("requests to cluster %q found no healthy host", e.Cluster)
		return
	}
	c.Effect = Possible
	c.Message = "Envoy found no healthy host in a cluster that the log does not name"
	c.gap = Gap{"which cluster has no healthy host, and whether requests use it", askProxy}
}

// lookupFor returns the lookup of a name by the first cluster in the input that has it.
func (d *diagnosis) lookupFor(name string) (l dnsLookup, found bool) {
	for _, a := range d.inv.Assignments {
		if !selector.UsesDNS(a.Resource) {
			continue
		}
		if l = dnsLookupOf(a.Cluster); slices.Contains(l.Names, name) {
			return l, true
		}
	}
	return dnsLookup{}, false
}
