package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/envoylog"
	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// loggedRequests are requests with one outcome, in one file.
type loggedRequests struct {
	*envoylog.Requests
	file    string
	cluster string // from the log, or else from the configuration; may be empty
	// presumed is the only cluster behind their virtual host. It is set only if cluster is empty.
	presumed string

	flag   string // the main response flag
	fate   fate
	reason *reason // nil if they were answered
}

func judgeLogged(file string, r *envoylog.Requests) loggedRequests {
	o := outcome{
		status: r.Status, grpc: r.GRPC, flags: strings.FieldsFunc(r.Flags, func(c rune) bool { return c == ',' }),
		details: r.Details, failure: r.Failure, tcp: r.TCP, noHost: r.NoHost, silent: r.Silent,
	}
	judged := loggedRequests{Requests: r, file: file, cluster: r.Cluster, flag: o.mainFlag()}
	judged.fate, judged.reason = o.judge()
	if judged.isFailedProbe() { // a route may have matched, so the log may name its cluster
		judged.cluster = ""
	}
	return judged
}

func (r loggedRequests) failed() bool  { return r.fate == hasFailed }
func (r loggedRequests) givenUp() bool { return r.fate == wasCancelled }
func (r loggedRequests) unclear() bool { return r.fate == mayHaveFailed }

// succeeded includes the connections that got no answer, because some protocols have none.
func (r loggedRequests) succeeded() bool { return r.fate == wasAnswered || r.reason == sentNothing }

func (r loggedRequests) tookNoRoute() bool {
	reachedNothing := r.cluster == "" && r.Host == ""
	return reachedNothing && (r.flag == "NR" || r.flag == "DPE")
}

// isFailedProbe reports whether the health check filter has answered that the proxy is not healthy.
func (r loggedRequests) isFailedProbe() bool { return r.flag == "LH" }

// wasLocal reports whether the proxy has answered by itself. Counting such a success for a cluster would dilute its outage.
func (r loggedRequests) wasLocal() bool { return r.isFailedProbe() || r.NoHost && r.succeeded() }

// countedCluster returns the cluster among whose requests they count, or "".
func (r loggedRequests) countedCluster() string { return cmp.Or(r.cluster, r.presumed) }

func (r loggedRequests) destination() string { return cmp.Or(r.countedCluster(), r.Authority) }

func (d *diagnosis) addAccessLogs(all []loggedRequests) {
	if len(all) == 0 {
		return
	}

	clusters, owners := d.indexClusters()
	byDestination := d.attributeRequests(all, clusters, owners)
	d.addFailedRequests(byDestination, clusters)
	d.addLoggedShares(byDestination, clusters)
}

// indexClusters returns the assignment of each cluster, and the clusters that have each address.
func (d *diagnosis) indexClusters() (clusters map[string]*workspace.Assignment, owners map[string][]string) {
	clusters, owners = map[string]*workspace.Assignment{}, map[string][]string{}
	for i := range d.inv.Assignments {
		a := &d.inv.Assignments[i]
		name := a.ClusterName()
		clusters[name] = a
		for _, group := range a.Assignment.GetEndpoints() {
			for _, e := range group.GetLbEndpoints() {
				if address := simulate.EnvoyAddress(e.GetEndpoint().GetAddress()); !slices.Contains(owners[address], name) {
					owners[address] = append(owners[address], name)
				}
			}
		}
	}
	return clusters, owners
}

// attributeRequests groups the requests that the question is about by their destination, and reports those without a cluster.
func (d *diagnosis) attributeRequests(all []loggedRequests, clusters map[string]*workspace.Assignment, owners map[string][]string) map[string][]loggedRequests {
	asked := map[string]bool{} // examined would also have the names of assignments
	for _, r := range d.inQuestion {
		asked[r.ClusterName()] = true
	}
	isAsked := func(cluster string) bool { return asked[cluster] }
	routes := d.newLoggedRoutes(clusters, asked)

	byDestination := map[string][]loggedRequests{}
	var unattributed, doubtful []loggedRequests
	for _, r := range all {
		if r.cluster == "" && clusters[r.Extra] != nil && !r.isFailedProbe() {
			r.cluster = r.Extra
		}
		if r.cluster == "" && len(owners[r.Host]) == 1 {
			r.cluster = owners[r.Host][0]
		}

		var candidates []string
		if r.cluster == "" {
			candidates = routes.candidates(r)
			r.presumed = routes.sole(candidates)
		}

		needsCluster := r.cluster == "" && len(clusters) > 0 && d.narrowed()
		var inQuestion bool
		switch {
		case r.isFailedProbe() && d.narrowed():
			continue
		case !needsCluster:
			inQuestion = d.asksAboutLogged(r)
		case r.wasLocal():
			continue
		case len(owners[r.Host]) > 0 && r.presumed == "":
			inQuestion = grouping.Every(owners[r.Host], isAsked)
		default:
			inQuestion = len(candidates) > 0 && grouping.Every(candidates, routes.isInQuestion)
		}

		if inQuestion {
			byDestination[r.destination()] = append(byDestination[r.destination()], r)
		} else if needsCluster {
			unattributed = append(unattributed, r)
			if routes.mayBeInQuestion(r, candidates, owners[r.Host]) {
				doubtful = append(doubtful, r)
			}
		}
	}

	d.addDoubtfulFailures(doubtful, byDestination, clusters)
	if len(unattributed) > 0 {
		d.gapForUnattributed(unattributed)
	} else if len(byDestination) == 0 {
		d.note("no-logged-request", "the access log has no request that the question is about")
	}
	return byDestination
}

// addDoubtfulFailures adds possible causes for the requests that may be those of the question, unless its own are answered.
func (d *diagnosis) addDoubtfulFailures(doubtful []loggedRequests, own map[string][]loggedRequests, clusters map[string]*workspace.Assignment) {
	for _, requests := range own {
		if slices.ContainsFunc(requests, loggedRequests.succeeded) {
			return
		}
	}
	isAnsweredByHost := func(r loggedRequests) bool { return r.succeeded() && r.Host != "" } // which other clusters have too
	if len(doubtful) == 0 || slices.ContainsFunc(doubtful, isAnsweredByHost) {
		return
	}

	for _, c := range d.judgeLog(doubtful, clusters, 0) {
		if c.Effect != Warning {
			c.Effect = Possible
			c.Message += "; the log does not show which cluster they were for"
			d.add(c)
		}
	}
}

func (d *diagnosis) gapForUnattributed(requests []loggedRequests) {
	count := func(r loggedRequests) int64 { return int64(r.Count) }
	what := escape.Count(int(grouping.SumOf(requests, count)), "logged request") + " whose cluster is not known"
	if failed := grouping.SumOf(only(requests, loggedRequests.failed), count); failed > 0 {
		what += fmt.Sprintf(", of which %d failed", failed)
	}
	d.gap(what+"; add %UPSTREAM_CLUSTER% to the log format, or ask without narrowing", "")
}

// addLoggedShares compares the share of each host in the logged requests with the expected one.
func (d *diagnosis) addLoggedShares(byDestination map[string][]loggedRequests, clusters map[string]*workspace.Assignment) {
	var observations []*shares.ObservedCluster
	for _, name := range slices.Sorted(maps.Keys(byDestination)) {
		requests := byDestination[name]
		a := clusters[requests[0].countedCluster()]
		o := d.observe(name, requests, a)
		if a == nil && len(clusters) > 0 {
			o.Untested = "they belong to no single cluster of the configuration"
		}
		if !useSameHosts(requests) {
			o.Untested = "they are from proxies that use different hosts"
		}
		isBuiltIn := a == nil && controlplane.IsBuiltIn(name, nil, nil) // the inventory has a user's cluster of that name
		if len(o.Endpoints) > 1 && !isBuiltIn {
			observations = append(observations, o)
		}
	}

	shares.FlagDeviations(observations)
	for _, o := range observations {
		d.explainObservation(o, clusters[byDestination[o.Cluster][0].countedCluster()] != nil)
	}
}

// useSameHosts reports whether every proxy of a merged log has sent requests to all the hosts.
func useSameHosts(requests []loggedRequests) bool {
	hosts := len(byHost(requests))
	return grouping.Every(slices.Collect(maps.Values(bySource(requests))), func(own []loggedRequests) bool { return len(byHost(own)) == hosts })
}

func (d *diagnosis) asksAboutLogged(r loggedRequests) bool {
	isExamined := r.cluster != "" && d.examined[r.cluster]
	switch {
	case d.Request != nil && d.Request.Host != "":
		return isExamined || strings.EqualFold(r.Authority, d.Request.Host)
	case d.Request != nil || d.Name != "" || d.selected:
		return isExamined || r.cluster == ""
	}
	return true
}

// observe adds the rows of one destination to the report, and returns its shares with those that are expected. Without a
// configuration, they are expected to be equal.
func (d *diagnosis) observe(name string, requests []loggedRequests, a *workspace.Assignment) *shares.ObservedCluster {
	o := &shares.ObservedCluster{Source: requests[0].file, Cluster: name}
	rows := map[string]*Traffic{}
	row := func(host string) *Traffic {
		if rows[host] == nil {
			rows[host] = &Traffic{Cluster: name, Host: host, Flags: map[string]int{}}
		}
		return rows[host]
	}
	for _, r := range requests {
		t := row(r.Host)
		t.Requests += r.Count
		if r.Flags != "" {
			t.Flags[r.Flags] += r.Count
		}
		if r.Host != "" {
			o.Requests += uint64(r.Count)
		}
	}

	var predicted map[string]shares.ObservedEndpoint
	if a != nil && o.Requests > 0 {
		predicted, o.Untested = d.predict(a, slices.Sorted(maps.Keys(rows)))
	}
	for address, share := range predicted {
		row(address).Predicted = &share.Predicted
	}

	for _, address := range slices.Sorted(maps.Keys(rows)) {
		t := rows[address]
		d.Traffic = append(d.Traffic, t)
		if address != "" {
			t.Observed = float64(t.Requests) / float64(o.Requests)
			e := predicted[address]
			e.Address, e.Requests, e.Observed = address, uint64(t.Requests), t.Observed
			o.Endpoints = append(o.Endpoints, e)
		}
	}

	if a == nil {
		for i := range o.Endpoints {
			o.Endpoints[i].Predicted = 1 / float64(len(o.Endpoints))
		}
	}
	return o
}

// predict returns each host's share of the requests that reach any, or why the shares cannot be compared with those in a log.
func (d *diagnosis) predict(a *workspace.Assignment, logged []string) (expected map[string]shares.ObservedEndpoint, untested string) {
	result, err := simulate.FromResource(a.Resource, d.Client, d.options(a.SimulationOptions(nil)))
	if err != nil {
		return nil, err.Error()
	}
	balancer := shares.Balancer{Policy: result.Policy, Hashes: result.HasPick(), Subsets: result.Subset != nil}
	untested, assumption := balancer.Limits()
	switch {
	case balancer.Subsets:
		return nil, untested
	case result.Dropped+result.Unavailable >= 1:
		return nil, "the configuration has no usable host"
	}
	expected = map[string]shares.ObservedEndpoint{}
	for _, e := range shares.Measured(result.Endpoints, nil) {
		if _, err := netip.ParseAddrPort(e.Address); err != nil && !slices.Contains(logged, e.Address) {
			return nil, "the configuration has host names, and the log has their addresses"
		}
		expected[e.Address] = e
	}
	for _, address := range logged {
		if _, known := expected[address]; !known && address != "" {
			return nil, fmt.Sprintf("the configuration does not have the logged host %s, so the two are from different times or proxies", address)
		}
	}
	isUsedStandby := func(e simulate.Endpoint) bool {
		_, isLogged := slices.BinarySearch(logged, e.Address)
		return isLogged && e.Priority > 0
	}
	// A log shows only the last attempt of a retried request.
	if slices.ContainsFunc(result.Endpoints, isUsedStandby) && a.Deployment.RetriesOtherPriorities(a.ClusterName()) {
		return expected, retriesReachStandby
	}
	if assumption != "" {
		d.addNotes(diag.Note{Text: assumption})
	}
	return expected, untested
}

func (d *diagnosis) explainObservation(o *shares.ObservedCluster, configured bool) {
	expected := "equal shares"
	if configured {
		expected = "the predicted shares"
	}
	var evidence []Evidence
	even := true
	for _, e := range o.Endpoints {
		even = even && e.Observed == e.Predicted
		if e.Deviates {
			evidence = append(evidence, Evidence{File: o.Source, Name: e.Address, Value: fmt.Sprintf("%d of %d requests (%s), against %s", e.Requests, o.Requests, phrase.Percent(e.Observed), e.Prediction(phrase.Percent))})
		}
	}
	switch {
	case o.Untested != "":
		d.note("shares-untested", "the logged shares of %q were not tested: %s", o.Cluster, o.Untested)
	case len(evidence) > 0:
		c := Cause{
			Code: unevenLoad, Effect: Warning, Subject: o.Cluster, stage: atResponse, Evidence: evidence,
			Message: fmt.Sprintf("the logged requests to %q differ from %s by more than sampling error", o.Cluster, expected),
			Fix:     "pass the proxy's config dump too, since several clusters, weights, priorities, localities or hashing may explain it",
		}
		if configured {
			c.Fix = "check whether hosts or their health changed while the log was written, and whether it is the log of this proxy alone"
		}
		d.add(c)
	case !even:
		d.note("shares-agree", "the %d logged requests to %q differ from %s by no more than sampling error", o.Requests, o.Cluster, expected)
	}
}
