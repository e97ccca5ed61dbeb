package simulateview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// detailLines follow the table of a result. They are not escaped.
type detailLines []string

func (f *detailLines) add(format string, args ...any) { *f = append(*f, fmt.Sprintf(format, args...)) }

// detailBlocks lists what neither the headline nor the table shows. verbose adds how the shares come about. Each line starts
// with a label, which may be empty.
func (a *answer) detailBlocks(label string, verbose bool) (page layout.Blocks) {
	if !hasShares(a.Result) {
		return nil
	}

	var f detailLines
	r := a.Result
	f.addOutcome(r, verbose)
	f.addRoute(r)
	if assumesEqualSpeed(r) {
		f.add("least_request: endpoints are assumed to be equally fast")
	}
	isZoneAware := r.ZoneAware.Mode != "off" && r.ZoneAware.Mode != ""
	showsZoneMode := r.Fleet == nil || verbose
	if isZoneAware && showsZoneMode {
		f.add("zone-aware routing (%s): %s", zoneModeWords(r.ZoneAware.Mode), r.ZoneAware.Reason)
	} else if isZoneAware {
		f.addInactiveZones(r.Fleet)
	}
	if r.Subset != nil {
		f.add("subset: %s", subsetWords(r.Subset))
	}
	if verbose {
		f.addDecisions(r)
	}
	f.addFleet(a)
	if s := r.Sample; s != nil {
		f.add("%d simulated requests (seed %d): %d dropped, %d unavailable", s.Requests, s.Seed, s.Dropped, s.Unavailable)
	}

	for _, line := range f {
		page.Add(layout.Paragraph{Marker: "- ", Text: layout.Plain(label + line), Hang: 2, Wrap: layout.WrapOnTerminal})
	}
	return page
}

func subsetWords(s *simulate.Subset) string {
	if s.Route != "" || s.Kind == "subset" {
		return s.Reason
	}
	return s.Kind + ", " + layout.JoinNonEmpty(": ", escape.Count(s.Hosts, "endpoint"), s.Reason)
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
	path := layout.JoinNonEmpty(", ", layout.Labelled("listener", route.Listener), layout.Labelled("route configuration", route.RouteConfig), layout.Labelled("virtual host", route.VirtualHost))
	if path != "" {
		f.add("%s", path)
	}
	for _, m := range route.Matches {
		share := ""
		if m.Share < 1 {
			share = " (" + phrase.Share(m.Share) + ")"
		}
		f.add("%s -> %s%s", layout.JoinNonEmpty(": ", m.Name, m.Match), m.Action, share)
	}
}

// addDecisions adds the clusters, drops and priorities, in the order in which a request meets them.
func (f *detailLines) addDecisions(r *simulate.Result) {
	if r.Cluster != nil {
		f.add("%s cluster %s", r.Cluster.Type, r.Cluster.Name)
	}
	for _, c := range r.Clusters {
		f.add("cluster %s: %s", c.Name, layout.JoinNonEmpty(", ", phrase.Share(c.Share), c.Policy, c.Why))
	}
	for _, d := range r.Drops {
		f.add("drop %s: %s of all requests (configured %s)%s",
			layout.JoinNonEmpty(" ", d.Category, layout.Labelled("in", d.Cluster)), phrase.Share(d.Share), phrase.Share(d.Configured), rate(d.Rate, r.RPS))
	}
	for _, line := range priorityLines(r.Priorities) {
		f.add("%s", line)
	}
}

// addOutcome counts the attempts, and the unreachable endpoints if Envoy detects only some of them.
func (f *detailLines) addOutcome(r *simulate.Result, verbose bool) {
	if hasRetries(r) {
		f.add("with retries: %.2f attempts per request", r.Outcome.AttemptsPerRequest)
	}

	for _, d := range detections(r) {
		isPartial := d.Detected > 0 && d.Detected < d.Unreachable
		if isPartial || verbose {
			text := fmt.Sprintf("%d of %s detected%s", d.Detected, escape.Count(d.Unreachable, "unreachable endpoint"), layout.Labelled(" by", d.By))
			f.add("%s", layout.JoinNonEmpty(": ", layout.Labelled("cluster", d.Cluster), text))
		}
	}
}

// addFleet adds the traffic between zones and the busiest endpoint, unless the headline has them.
func (f *detailLines) addFleet(a *answer) {
	if a.Fleet == nil {
		return
	}

	if a.claim.kind != crossZones {
		crossing := claim{kind: crossZones, share: a.Fleet.CrossZone}
		text := phrase.Share(crossing.share) + " of all requests" + rate(crossing.share*a.RPS, a.RPS)
		if a.before != nil && a.before.Fleet != nil {
			text = layout.JoinNonEmpty(" ", text, a.was(crossing, a.before.Fleet.CrossZone))
		}
		f.add("cross-zone: %s", text)
	}
	if a.Fleet.Hottest != nil && !a.asksForLoad() {
		f.add("busiest endpoint: %s", describeHottest(a.Result, a.Fleet.Hottest))
	}
}

// assumesEqualSpeed reports whether least_request has a choice between hosts, which their speed would then affect.
func assumesEqualSpeed(r *simulate.Result) bool {
	policies := append(grouping.Map(r.Clusters, func(c simulate.ClusterShare) string { return c.Policy }), r.Policy)
	isLeastRequest := func(policy string) bool { return strings.HasSuffix(policy, "least_request") }
	return len(r.Endpoints) > 1 && slices.ContainsFunc(policies, isLeastRequest)
}

// rate formats a rate for the end of a line. It is empty without --rps.
func rate(value, rps float64) string {
	if rps == 0 {
		return ""
	}
	return ", " + phrase.Rate(value)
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
		lines = append(lines, layout.JoinNonEmpty(" ", p.Cluster, name+line))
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

// addInactiveZones says why callers that are set up to route by zone do not.
func (f *detailLines) addInactiveZones(fleet *simulate.Fleet) {
	var inactive []simulate.ZoneAware
	for _, c := range fleet.Callers {
		if !slices.Contains([]string{"", "off", "direct", "residual"}, c.ZoneAware.Mode) || strings.HasPrefix(c.ZoneAware.Reason, "not used") {
			inactive = append(inactive, c.ZoneAware)
		}
	}
	for _, z := range grouping.Distinct(inactive) {
		f.add("zone-aware routing (%s): %s", zoneModeWords(z.Mode), z.Reason)
	}
}
