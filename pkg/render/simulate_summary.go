package render

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// clientTitle returns the name of a client as it is written in a sentence.
func clientTitle(client string) string {
	switch client {
	case diag.Envoy.String():
		return "Envoy"
	case diag.GRPC.String():
		return "gRPC"
	}
	return client
}

// verdictSentence says what a client does with an object such as "this assignment".
func verdictSentence(client, verdict, object, message string) string {
	format := "%s accepts %s"
	switch diag.VerdictKind(verdict) {
	case diag.Accept:
	case diag.Rejected:
		format = "%s rejects %s"
	case diag.Ignored:
		format = "%s ignores %s"
	case diag.NotApplicable:
		format = "%s has no shares for %s"
	case diag.Unknown:
		format = "What %s does with %s is unknown"
	default:
		format = "%s crashes on %s"
	}
	return joinNonEmpty(": ", fmt.Sprintf(format, clientTitle(client), object), phrase.ClientMessage(message))
}

// headline names the policy of a result, or says why the client does not use the configuration.
func headline(r *simulate.Result) string {
	switch {
	case !r.Accepted() && (r.Route != nil || len(r.Clusters) > 0 || r.Verdict == string(diag.NotApplicable)):
		return verdictSentence(r.Client, r.Verdict, "this configuration", r.Message)
	case !r.Accepted():
		return verdictSentence(r.Client, r.Verdict, "this assignment", r.Message)
	case r.Route != nil:
		return clientTitle(r.Client) + " routes to " + escape.Count(len(r.Clusters), "cluster")
	case len(r.Clusters) > 0:
		return clientTitle(r.Client) + " aggregates " + escape.Count(len(r.Clusters), "cluster")
	}
	return joinNonEmpty(": ", clientTitle(r.Client)+" uses "+cmp.Or(policyWords(r.Policy), "no policy"), r.Message)
}

// policyWords adds what the shares of a policy assume.
func policyWords(policy string) string {
	if strings.HasSuffix(policy, "least_request") {
		return policy + " (hosts are assumed to be equally fast)"
	}
	return policy
}

func joinNonEmpty(separator string, parts ...string) string {
	var kept []string
	for _, part := range parts {
		if part != "" {
			kept = append(kept, part)
		}
	}
	return strings.Join(kept, separator)
}

// labelled returns "label value", or nothing if the value is empty.
func labelled(label, value string) string {
	if value == "" {
		return ""
	}
	return label + " " + value
}

// fact is one unescaped line about a result as a whole.
type fact struct {
	text  string
	color style
}

type facts []fact

func (f *facts) add(color style, format string, args ...any) {
	*f = append(*f, fact{fmt.Sprintf(format, args...), color})
}

// factsOf describes a result: its outcome, and then the decisions in the order in which a request meets them. before may be nil.
func factsOf(r, before *simulate.Result) facts {
	var f facts
	if len(r.WhatIfs) > 0 {
		f.add(yellow, "%s", whatIfLine(r.WhatIfs))
	}
	for _, note := range r.Notes {
		if deniesFailover(r, note) {
			f.add(yellow, "warning: %s", note)
		}
	}
	f.addOutcome(r)
	if worst := worstFailure(r.Failures); worst.severity > 0 {
		f.add(red, "worst failure: %s", worst.details)
	}
	f.addRouting(r)
	f.addUnserved(r)
	if r.Panic {
		f.add(yellow, "every priority is in panic mode, so health is ignored")
	}
	if r.ZoneAware.Mode != "off" && r.ZoneAware.Mode != "" {
		f.add(unstyled, "zone-aware routing (%s): %s", zoneModeWords(r.ZoneAware.Mode), r.ZoneAware.Reason)
	}
	if r.Subset != nil {
		f.add(unstyled, "subset: %s, %s", r.Subset.Kind, joinNonEmpty(": ", escape.Count(r.Subset.Hosts, "endpoint"), r.Subset.Reason))
	}
	for _, line := range priorityLines(r.Priorities) {
		f.add(unstyled, "%s", line)
	}
	f.addLoad(r, before)
	if s := r.Sample; s != nil {
		f.add(unstyled, "%d simulated requests (seed %d): %d dropped, %d unavailable", s.Requests, s.Seed, s.Dropped, s.Unavailable)
	}
	return f
}

// deniesFailover reports whether a note says that the client would not notice the failure of a what-if. The shares then
// mislead, so the note has to come before them.
func deniesFailover(r *simulate.Result, note string) bool {
	return len(r.WhatIfs) > 0 && len(r.Failures) == 0 && strings.Contains(note, "so the failover shown here")
}

// zoneModeWords replaces Envoy's names for the modes of zone-aware routing.
func zoneModeWords(mode string) string {
	switch mode {
	case "direct":
		return "stays local"
	case "residual":
		return "spills over"
	}
	return mode
}

func whatIfLine(whatIfs []string) string { return "what if: " + strings.Join(whatIfs, " ") }

func (f *facts) addRouting(r *simulate.Result) {
	if route := r.Route; route != nil {
		path := joinNonEmpty(", ", labelled("listener", route.Listener), labelled("route configuration", route.RouteConfig), labelled("virtual host", route.VirtualHost))
		if path != "" {
			f.add(unstyled, "%s", path)
		}
		for _, m := range route.Matches {
			f.add(unstyled, "%s -> %s (%s)", joinNonEmpty(": ", m.Name, m.Match), m.Action, phrase.PercentColumn(m.Share))
		}
	}
	for _, c := range r.Clusters {
		f.add(unstyled, "cluster %s: %s", c.Name, joinNonEmpty(", ", phrase.PercentColumn(c.Share), policyWords(c.Policy), c.Why))
	}
}

// addUnserved adds the requests that reach no endpoint.
func (f *facts) addUnserved(r *simulate.Result) {
	drops := r.Drops
	if !r.Accepted() && len(r.Endpoints) == 0 {
		f.addDropsAsWritten(r)
		drops = nil
	}
	for _, d := range drops {
		f.add(unstyled, "drop %s: %s of all requests (configured %s)%s",
			joinNonEmpty(" ", d.Category, labelled("in", d.Cluster)), phrase.PercentColumn(d.Share), phrase.PercentColumn(d.Configured), rate(d.Rate, r.RPS))
	}
	total := func(color style, name string, share float64) {
		if share > 0 {
			f.add(color, "%s: %s%s", name, phrase.PercentColumn(share), rate(share*r.RPS, r.RPS))
		}
	}
	if len(r.Drops) > 1 {
		total(unstyled, "total dropped", r.Dropped)
	}
	total(red, "unavailable", r.Unavailable)
	total(unstyled, "answered by the proxy", r.LocalReply)
	total(yellow, "not traced to an endpoint", r.Untraced)
}

// addDropsAsWritten adds the drops of an assignment that the client does not take.
func (f *facts) addDropsAsWritten(r *simulate.Result) {
	if len(r.Drops) == 0 {
		return
	}
	var rates []string
	for _, d := range r.Drops {
		rates = append(rates, d.Category+" "+phrase.ExactPercent(d.Configured))
	}
	f.add(unstyled, "nothing is dropped; as written, the drops (%s) would take %s of all requests",
		strings.Join(rates, ", then "), phrase.Percent(r.DroppedAsWritten))
}

func (f *facts) addLoad(r, before *simulate.Result) {
	var hottest *simulate.HostLoad
	if r.Fleet != nil {
		was := ""
		if before != nil && before.Fleet != nil {
			was = " (before: " + phrase.PercentColumn(before.Fleet.CrossZone) + ")"
		}
		f.add(unstyled, "cross-zone: %s of all requests%s%s", phrase.PercentColumn(r.Fleet.CrossZone), rate(r.Fleet.CrossZone*r.RPS, r.RPS), was)
		hottest = r.Fleet.Hottest
	} else if r.Capacity != nil {
		hottest = r.Capacity.Hottest
	}
	if hottest != nil {
		f.add(unstyled, "hottest host: %s, %s%s, %.2f times the mean", hottest.Address, phrase.PercentColumn(hottest.Share), rate(hottest.Rate, r.RPS), hottest.RelativeToMean)
	}
	if c := r.Capacity; c != nil && c.Overloaded > 0 {
		f.add(red, "%s above the capacity of %g requests/s", escape.Count(c.Overloaded, "host"), c.RPS)
	}
}

// perSecond formats a rate with at least four significant digits, and without an exponent if it is large.
func perSecond(rate float64) string {
	if rate >= 1000 && rate < 1e15 {
		return fmt.Sprintf("%.0f", rate)
	}
	return fmt.Sprintf("%.4g", rate)
}

// rate formats a rate for the end of a line. It is empty without --rps.
func rate(value, rps float64) string {
	if rps == 0 {
		return ""
	}
	return ", " + perSecond(value) + " requests/s"
}

// priorityLines has one line for the priorities of a gap, which may be very many.
func priorityLines(priorities []simulate.Priority) []string {
	var lines []string
	for i := 0; i < len(priorities); i++ {
		p := &priorities[i]
		line, end := priorityLine(p), i
		for p.Hosts == 0 && end+1 < len(priorities) && priorities[end+1].Cluster == p.Cluster && priorities[end+1].Hosts == 0 && priorityLine(&priorities[end+1]) == line {
			end++
		}
		name := fmt.Sprintf("priority %d: ", p.Priority)
		if end > i {
			name = fmt.Sprintf("priorities %d to %d: ", p.Priority, priorities[end].Priority)
		}
		lines, i = append(lines, joinNonEmpty(" ", p.Cluster, name+line)), end
	}
	return lines
}

// priorityLine is the reason for a priority's share.
func priorityLine(p *simulate.Priority) string {
	line := ""
	if a := p.Availability; a != nil {
		line += fmt.Sprintf("availability %s, ", percents(*a))
	}
	line += fmt.Sprintf("load %s", percents(p.Load))
	if p.Panic {
		line += ", panic"
	}
	if p.Why != "" {
		line += " (" + p.Why + ")"
	}
	return line
}

func percents(p simulate.Percents) string {
	if p.Degraded == 0 {
		return fmt.Sprintf("%d%%", p.Healthy)
	}
	return fmt.Sprintf("%d%% + %d%% degraded", p.Healthy, p.Degraded)
}
