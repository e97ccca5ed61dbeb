package admindump

import (
	"cmp"
	"fmt"
	"strings"
)

// String names the subject in a sentence about the proxy.
func (s Subject) String() string {
	if s.Kind != OfType {
		return fmt.Sprintf("%s %q", strings.ReplaceAll(string(s.Kind), "_", " "), s.Name)
	}
	types := map[string]string{"CDS": "clusters", "LDS": "listeners", "EDS": "assignments", "RDS": "routes", "SDS": "secrets"}
	if types[s.Name] == "" {
		return cmp.Or(s.Name, "its configuration")
	}
	return fmt.Sprintf("its %s (%s)", types[s.Name], s.Name)
}

// describe returns the message of a fact, or "" if it has no rule.
func (in *inspection) describe(f *Fact) string {
	switch f.Code {
	case Disconnected:
		return "the proxy is not connected to its control plane, so it gets no updates" + ofSubject(f.Subject)
	case ConnectionPending:
		return "the proxy is still trying to connect to its control plane, so it gets no updates" + ofSubject(f.Subject)
	case RejectionCounted, RejectedEarlier:
		return fmt.Sprintf("the proxy has rejected updates of %s and may hold an older version (%s is %s); its log has the reason",
			in.subscribed(f.Subject), updateRejected, f.Evidence[0].Value)
	case FileUnparsable:
		return fmt.Sprintf("the proxy could not parse the file %q with %s and may hold an older version (%s is %s); its log has the reason",
			f.File, in.subscribed(f.Subject), updateFailure, f.Evidence[0].Value)
	case Initializing:
		return "the proxy is still initializing, so none of its listeners serves requests"
	case AllListenersStopped:
		return "the proxy has stopped all its listeners after /drain_listeners or for a shutdown, so none accepts connections"
	case SomeListenersStopped:
		return "the proxy has stopped some of its listeners after /drain_listeners, and its pages do not show which"
	case NotReceived:
		if f.Kind == OfRoutes && in.filtered && !in.routesInUse[f.Name] {
			return fmt.Sprintf("the proxy has never accepted %s, so requests fail if a listener still uses it; leave out the name to check that", f.Subject)
		}
		return describeNotReceived(f.Subject)
	case NoAssignment:
		if in.ClusterStats(f.Name)[updateSuccess].Count() > 0 {
			return fmt.Sprintf("%s has no hosts, because no update since it was last changed had its assignment", f.Subject)
		}
		return fmt.Sprintf("%s has no hosts, because it has never accepted an assignment (update_success is 0)", f.Subject)
	case NoLEDSEndpoints:
		return fmt.Sprintf("%s has never accepted the endpoints that it requested through LEDS", f.Subject)
	case Expired:
		return fmt.Sprintf("%s has no hosts, and its assignment has expired at least once through endpoint_stale_after (assignment_stale is %s)",
			f.Subject, f.Evidence[0].Value)
	case WarmingCluster:
		return fmt.Sprintf("%s is warming, so requests to it fail: it waits for %s", f.Subject, in.clusters[f.Name].awaited())
	case WarmingListener:
		return fmt.Sprintf("%s is warming, so it serves no requests: it waits for its routes, a secret or a filter's configuration", f.Subject)
	case WarmingUpdate:
		// Statistics do not show whether there is a previous version, and a proxy that is starting serves nothing.
		if f.Evidence[0].Page == pageStats || in.Find(wholeProxy, Initializing) != nil {
			return fmt.Sprintf("the proxy is still warming a version of %s, which is not in use yet", f.Subject)
		}
		return fmt.Sprintf("an update of %s is warming, and the previous version serves its requests", f.Subject)
	case NoListeners:
		return "LDS has left the proxy without any listener, so it accepts no connections"
	case StreamsReset:
		return "the proxy keeps losing its connection to the control plane"
	case ClusterMissing:
		return fmt.Sprintf("a route leads to %s, which the proxy does not have", f.Subject)
	}
	return ""
}

func ofSubject(s Subject) string {
	if s == wholeProxy {
		return ""
	}
	return " of " + s.String()
}

// subscribed names what a subject's subscription delivers.
func (in *inspection) subscribed(s Subject) string {
	switch s.Kind {
	case OfCluster:
		return fmt.Sprintf("assignment %q", in.clusters[s.Name].service())
	case OfFilter:
		return "the configuration of " + s.String()
	}
	return s.String()
}

func describeNotReceived(s Subject) string {
	switch s.Kind {
	case OfSecret:
		return fmt.Sprintf("the proxy has not received %s, so TLS connections that need it fail", s)
	case OfFilter:
		return fmt.Sprintf("the proxy has never accepted the configuration of %s, so the filter fails every request unless it has a default_config", s)
	case OfRoutes:
		return fmt.Sprintf("the proxy has never accepted %s, so requests that need it fail", s)
	}
	return fmt.Sprintf("the proxy has never accepted %s", s)
}

// awaited names what can keep a cluster warming. No page shows which of them does.
func (c *cluster) awaited() string {
	if !c.defined {
		return "its first assignment, DNS response, health check or secret"
	}
	var awaited []string
	switch {
	case c.isEDS():
		awaited = append(awaited, fmt.Sprintf("the assignment %q", c.service()))
	case strings.HasSuffix(c.Type, "_DNS"), c.Custom != nil && strings.HasSuffix(c.Custom.Config.Type, ".DnsCluster"):
		awaited = append(awaited, "a DNS response")
	}
	if len(c.HealthChecks) > 0 {
		awaited = append(awaited, "its first health checks")
	}
	if c.Socket != nil || len(c.SocketMatches) > 0 {
		awaited = append(awaited, "a secret")
	}
	return cmp.Or(strings.Join(awaited, " or "), "its initialization")
}
