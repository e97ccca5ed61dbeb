package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// detailLine is one unescaped line about a result as a whole.
type detailLine struct {
	text  string
	color style
}

type detailLines []detailLine

func (f *detailLines) add(color style, format string, args ...any) {
	*f = append(*f, detailLine{fmt.Sprintf(format, args...), color})
}

// factBlocks lists what neither the headline nor the table shows. verbose adds how the shares come about. Each line starts
// with a label, which may be empty.
func (a *answer) factBlocks(label string, verbose bool) (page blocks) {
	if !hasShares(a.Result) {
		return nil
	}

	var f detailLines
	r := a.Result
	f.addOutcome(r)
	f.addRoute(r)
	if assumesEqualSpeed(r) {
		f.add(unstyled, "least_request: hosts are assumed to be equally fast")
	}
	isZoneAware := r.ZoneAware.Mode != "off" && r.ZoneAware.Mode != ""
	showsZoneMode := r.Fleet == nil || verbose
	if isZoneAware && showsZoneMode {
		f.add(unstyled, "zone-aware routing (%s): %s", zoneModeWords(r.ZoneAware.Mode), r.ZoneAware.Reason)
	}
	if r.Subset != nil {
		f.add(unstyled, "subset: %s, %s", r.Subset.Kind, joinNonEmpty(": ", escape.Count(r.Subset.Hosts, "endpoint"), r.Subset.Reason))
	}
	if verbose {
		f.addDecisions(r)
	}
	f.addLoad(r, a.before)
	if s := r.Sample; s != nil {
		f.add(unstyled, "%d simulated requests (seed %d): %d dropped, %d unavailable", s.Requests, s.Seed, s.Dropped, s.Unavailable)
	}

	for _, line := range f {
		page.add(paragraph{marker: "- ", text: painted(label+line.text, line.color), hang: 2, wrap: wrapOnTerminal})
	}
	return page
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

func (f *detailLines) addRoute(r *simulate.Result) {
	route := r.Route
	if route == nil {
		return
	}
	path := joinNonEmpty(", ", labelled("listener", route.Listener), labelled("route configuration", route.RouteConfig), labelled("virtual host", route.VirtualHost))
	if path != "" {
		f.add(unstyled, "%s", path)
	}
	for _, m := range route.Matches {
		share := ""
		if m.Share < 1 {
			share = " (" + phrase.PercentColumn(m.Share) + ")"
		}
		f.add(unstyled, "%s -> %s%s", joinNonEmpty(": ", m.Name, m.Match), m.Action, share)
	}
}

// addDecisions adds the clusters, drops and priorities, in the order in which a request meets them.
func (f *detailLines) addDecisions(r *simulate.Result) {
	if r.Cluster != nil {
		f.add(unstyled, "%s cluster %s", r.Cluster.Type, r.Cluster.Name)
	}
	for _, c := range r.Clusters {
		f.add(unstyled, "cluster %s: %s", c.Name, joinNonEmpty(", ", phrase.PercentColumn(c.Share), c.Policy, c.Why))
	}
	for _, d := range r.Drops {
		f.add(unstyled, "drop %s: %s of all requests (configured %s)%s",
			joinNonEmpty(" ", d.Category, labelled("in", d.Cluster)), phrase.PercentColumn(d.Share), phrase.PercentColumn(d.Configured), rate(d.Rate, r.RPS))
	}
	for _, line := range priorityLines(r.Priorities) {
		f.add(unstyled, "%s", line)
	}
}

// addOutcome says what becomes of requests when endpoints refuse connections.
func (f *detailLines) addOutcome(r *simulate.Result) {
	o := r.Outcome
	if o == nil {
		return
	}
	if len(o.Detection) == 0 && !hasRetries(r) {
		return
	}

	f.add(unstyled, "outcome: %s of requests succeed, %s fail%s; %.2f attempts per request",
		phrase.PercentColumn(o.Success), phrase.PercentColumn(o.Failed), rate(o.Failed*r.RPS, r.RPS), o.AttemptsPerRequest)
	if o.BestCase {
		f.add(yellow, "this is the best case: concurrent retries are limited, so more requests fail unless hosts answer at once")
	}

	for _, d := range o.Detection {
		color := unstyled
		text := fmt.Sprintf("%d of %s detected", d.Detected, escape.Count(d.Unreachable, "unreachable host"))
		if d.Detected > 0 {
			text += " by " + d.By + " after about " + detectionTime(d, r)
		}
		if d.Detected < d.Unreachable {
			color = yellow
		}
		f.add(color, "%s", joinNonEmpty(": ", labelled("cluster", d.Cluster), text, d.Why))
	}
}

// detectionTime is a duration if the request rate of one proxy is known or does not matter.
func detectionTime(d simulate.Detection, r *simulate.Result) string {
	if r.RPS > 0 && r.Fleet == nil {
		d.Seconds, d.Requests = d.Seconds+d.Requests/r.RPS, 0
	}
	var duration, requests string
	if d.Seconds > 0 {
		duration = max(time.Duration(min(d.Seconds, 1e9)*float64(time.Second)).Round(time.Millisecond), time.Millisecond).String()
	}
	if d.Requests > 0 {
		requests = fmt.Sprintf("%.0f requests to each proxy", math.Max(d.Requests, 1))
	}
	return joinNonEmpty(" and ", duration, requests)
}

// addLoad adds the traffic between zones and the hottest host. before may be nil.
func (f *detailLines) addLoad(r, before *simulate.Result) {
	hottest := cmp.Or(r.Capacity, &simulate.Capacity{}).Hottest
	if r.Fleet != nil {
		hottest = r.Fleet.Hottest
		was := ""
		if before != nil && before.Fleet != nil {
			was = " (before: " + phrase.PercentColumn(before.Fleet.CrossZone) + ")"
		}
		if addsToHeadline := was != "" || r.RPS > 0 || len(r.Failures) > 0; addsToHeadline {
			f.add(unstyled, "cross-zone: %s of all requests%s%s", phrase.PercentColumn(r.Fleet.CrossZone), rate(r.Fleet.CrossZone*r.RPS, r.RPS), was)
		}
	}
	if hottest != nil {
		f.add(unstyled, "hottest host: %s", describeHottest(r, hottest))
	}
}

// assumesEqualSpeed reports whether least_request has a choice between hosts, which their speed would then affect.
func assumesEqualSpeed(r *simulate.Result) bool {
	policies := append(grouping.Map(r.Clusters, func(c simulate.ClusterShare) string { return c.Policy }), r.Policy)
	isLeastRequest := func(policy string) bool { return strings.HasSuffix(policy, "least_request") }
	return len(r.Endpoints) > 1 && slices.ContainsFunc(policies, isLeastRequest)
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
		for end+1 < len(priorities) && inSameGap(p, &priorities[end+1]) {
			end++
		}

		name := fmt.Sprintf("priority %d: ", p.Priority)
		if end > i {
			name = fmt.Sprintf("priorities %d to %d: ", p.Priority, priorities[end].Priority)
		}
		lines = append(lines, joinNonEmpty(" ", p.Cluster, name+line))
		i = end
	}
	return lines
}

// inSameGap reports whether two priorities have no hosts, and one line can describe both.
func inSameGap(a, b *simulate.Priority) bool {
	if a.Hosts != 0 || b.Hosts != 0 {
		return false
	}
	return a.Cluster == b.Cluster && a.Load == b.Load && a.Panic == b.Panic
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
