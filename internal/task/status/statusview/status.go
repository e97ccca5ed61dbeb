package statusview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/shares"
)

// How many items of each list are shown by default.
const (
	statusProxies  = 3
	statusRows     = 10
	statusSections = 20
)

type statusPage struct {
	layout.Blocks
	showAll bool
	report  *drift.Report
}

// Write writes the report of the status command as "json", or as a table of proxies followed by problems and notes.
func Write(w io.Writer, format string, r *drift.Report, o layout.Options) error {
	r = redact.Report(r)
	if format == "json" {
		return report.WriteJSON(w, struct {
			FormatVersion string `json:"format_version"`
			*drift.Report
		}{report.FormatVersion, r})
	}
	p := &statusPage{showAll: o.ShowAll, report: r}
	p.proxies()
	listSome(p, p.mergedProblems(), "problems", p.problem)
	p.explanations()
	deviating := func(o *shares.ObservedCluster) bool { return slices.ContainsFunc(o.Endpoints, deviates) }
	listSome(p, flaggedFirst(r.Observations, deviating), "observed clusters", p.observation)
	p.Add(layout.Gap{})
	listSome(p, r.Notes, "notes", p.note)
	p.scope()
	p.summary()
	return layout.WriteText(w, o, p.Blocks)
}

func (p *statusPage) prose(indent, text string) {
	answer, further := phrase.Facts(text)
	p.Add(layout.Paragraph{Prefix: indent, Text: layout.Plain(answer), Hang: 2, Wrap: layout.WrapOnTerminal})
	for _, fact := range further {
		p.Add(layout.Paragraph{Prefix: indent + "  ", Text: layout.Plain(fact), Hang: 2, Wrap: layout.WrapOnTerminal})
	}
}

// listSome adds the first items, and counts the others in a unit.
func listSome[T any](p *statusPage, items []T, unit string, add func(T)) {
	shown := layout.ShownOf(len(items), statusSections, p.showAll)
	for _, item := range items[:shown] {
		add(item)
	}
	if shown < len(items) {
		p.prose("", layout.AndMore(len(items)-shown, unit))
	}
}

func flaggedFirst[T any](items []T, flagged func(T) bool) []T {
	first := slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !flagged(item) })
	return append(first, slices.DeleteFunc(slices.Clone(items), flagged)...)
}

func deviates(e shares.ObservedEndpoint) bool { return e.Deviates }

// notCompared is how the text shows a proxy without a fault that was compared with nothing. In JSON, it is in sync.
const notCompared drift.State = "not_compared"

func shownState(proxy *drift.Proxy) drift.State {
	if proxy.State == drift.InSync && len(proxy.Aspects) == 0 {
		return notCompared
	}
	return proxy.State
}

func (p *statusPage) proxies() {
	colours := map[drift.State]layout.Style{drift.InSync: layout.Green, drift.Stale: layout.Yellow, drift.Unknown: layout.Yellow, notCompared: layout.Yellow}
	g := layout.Grid{Header: []string{"PROXY", "NODE", "STATE", "CLUSTERS", "DETAIL"}, Overflow: layout.WrapLastColumn}
	for _, proxy := range p.report.Proxies {
		state := layout.TextCell(report.Spaced(shownState(proxy)))
		state.Style = cmp.Or(colours[shownState(proxy)], layout.Red)

		compared := "-" // 0 would read as a proxy without clusters
		if proxy.Compared > 0 {
			compared = strconv.Itoa(proxy.Compared)
		}
		g.Rows = append(g.Rows, []layout.Cell{
			layout.TextCell(proxy.Source), layout.TextCell(cmp.Or(proxy.NodeID, "-")), state,
			layout.TextCell(compared), layout.TextCell(proxy.Reason),
		})
	}
	p.Add(g, layout.Gap{})
}

// mergedProblems shows a difference once if many clusters have it, as when several routes lead to one Service.
func (p *statusPage) mergedProblems() []*drift.Problem {
	type content struct {
		text  string
		alone *drift.Problem
	}
	var merged []*drift.Problem
	for _, same := range grouping.By(p.report.Problems, func(x *drift.Problem) content {
		if x.Cluster == "" || p.showAll || len(p.report.Problems) <= phrase.Few {
			return content{alone: x}
		}
		return content{text: fmt.Sprintf("%q%q%v", x.Changes, x.Proxies, x.Traffic)}
	}) {
		first := *same[0]
		if len(same) > 1 {
			first.Cluster = "each of " + p.names(grouping.Map(same, func(x *drift.Problem) string { return x.Cluster }))
		}
		merged = append(merged, &first)
	}
	return merged
}

func (p *statusPage) problem(problem *drift.Problem) {
	name := cmp.Or(problem.Cluster, "route configuration "+problem.RouteConfig)
	if problem.Listener != "" {
		name = "listener " + problem.Listener
	}
	title := fmt.Sprintf("%s on %s", name, countProxies(len(problem.Proxies)))
	if t := problem.Traffic; t != nil {
		title += ": " + strings.Join(slices.Compact([]string{phrase.PercentColumn(t.Min), phrase.PercentColumn(t.Max)}), " to ") + " of its traffic is affected"
	}
	g := layout.Grid{
		Header: []string{"kind", "detail"}, HideHeader: true, Indent: "  ", Overflow: layout.WrapLastColumn,
		Limit: 1 + statusRows, Unit: "differences",
	}
	g.Rows = append(g.Rows, layout.TextCells("proxies", p.names(problem.Proxies)))
	for _, c := range problem.Changes {
		g.Rows = append(g.Rows, layout.TextCells(differenceWords(c)))
	}
	p.prose("", title)
	p.Add(g, layout.Gap{})
}

// explained is the proxies and resources that share a reason for a missing update.
type explained struct {
	*delivery.Explanation
	subjects, proxies []string
}

// explanations says why updates have not arrived, once for each reason.
func (p *statusPage) explanations() {
	all := p.distinctExplanations()
	var rest []*explained
	if !p.showAll {
		all, rest = layout.Shortlist(all, phrase.Few, func(x *explained) delivery.Code { return x.Code })
	}

	for _, x := range all {
		p.explanation(x)
	}
	if len(rest) > 0 {
		p.prose("", layout.AndMore(len(rest), "reasons"))
	}
}

// distinctExplanations returns each explanation with the proxies and subjects that it applies to.
func (p *statusPage) distinctExplanations() []*explained {
	var all []*explained
	byReason := map[delivery.Explanation]*explained{}
	for _, proxy := range p.report.Proxies {
		for _, r := range proxy.Reasons {
			if r.Explanation == nil {
				continue
			}

			x := byReason[*r.Explanation]
			if x == nil {
				x = &explained{Explanation: r.Explanation}
				byReason[*r.Explanation] = x
				all = append(all, x)
			}
			x.proxies = append(x.proxies, proxy.Source)
			if r.Subject != "" {
				x.subjects = append(x.subjects, r.Subject)
			}
		}
	}
	return all
}

func (p *statusPage) explanation(x *explained) {
	title := "reason"
	if len(x.subjects) > 0 {
		title += " for " + p.names(slices.Compact(slices.Sorted(slices.Values(x.subjects))))
	}
	if len(p.report.Proxies) > 1 {
		title += " on " + p.names(slices.Compact(x.proxies))
	}
	p.prose("", title+": "+layout.OneLine(x.Message))
	p.prose("  ", "fix: "+layout.OneLine(x.Fix))
	p.Add(layout.Gap{})
}

func differenceWords(c drift.Change) (kind, detail string) {
	switch c.Kind {
	case drift.MissingCluster:
		return "missing", "the whole cluster"
	case drift.ExtraCluster:
		return "extra", "the whole cluster"
	case drift.MissingListener:
		return "missing", "the whole listener"
	case drift.ExtraListener:
		return "extra", "the whole listener"
	case drift.Warming:
		return "warming", "waiting for its assignment, DNS, health checks or secrets"
	case drift.PendingRemoval:
		return "removed", c.Address + " is kept until it fails a health check (pending_dynamic_removal)"
	case drift.Changed:
		c = c.Readable()
		values := "differs"
		if c.Actual != c.Expected {
			values = fmt.Sprintf("is %s instead of %s", cmp.Or(c.Actual, "unset"), cmp.Or(c.Expected, "unset"))
		}
		return "changed", strings.TrimSpace(c.Address + c.Locality + " " + c.Field + " " + values)
	}
	return string(c.Kind), c.Address
}

func (p *statusPage) observation(o *shares.ObservedCluster) {
	counted := "REQUESTS"
	if o.CountsConnections {
		counted = "NEW CONNECTIONS"
	}
	g := layout.Grid{
		Header: []string{"ENDPOINT", counted, "OBSERVED", "PREDICTED", ""}, Indent: "  ", Overflow: layout.WrapLastColumn,
		Limit: statusRows, Unit: "endpoints",
	}
	for _, e := range flaggedFirst(o.Endpoints, deviates) {
		flag := ""
		if e.Deviates {
			flag = "beyond sampling error"
		}
		g.Rows = append(g.Rows, layout.TextCells(e.Address, fmt.Sprint(e.Requests), phrase.PercentColumn(e.Observed), e.Prediction(phrase.PercentColumn), flag))
	}
	p.Add(layout.Gap{})
	p.prose("", fmt.Sprintf("%s on %s, observed for %.1fs", o.Cluster, o.Source, o.Seconds))
	p.Add(g)
	if o.Untested != "" {
		p.prose("  ", "not tested: "+o.Untested)
	}
	p.Add(layout.Gap{})
}

func (p *statusPage) note(n *drift.Note) {
	text := n.Message
	if len(n.Proxies) != len(p.report.Proxies)-p.report.Summary[drift.Unreachable] {
		text += " (on " + p.names(n.Proxies) + ")"
	}
	if n.IsWarning {
		p.Add(layout.Paragraph{Prefix: "warning: ", Text: layout.Plain(text), Wrap: layout.WrapOnTerminal})
		return
	}
	p.Add(layout.Notes{Texts: []string{text}, Wrap: layout.WrapOnTerminal})
}

// scope says what was compared for the proxies that are in sync.
func (p *statusPage) scope() {
	var scopes []string
	proxies := map[string][]string{}
	for _, proxy := range p.report.Proxies {
		if proxy.State != drift.InSync || len(proxy.Aspects) == 0 {
			continue
		}
		text := describeAspects(proxy)
		if proxies[text] == nil {
			scopes = append(scopes, text)
		}
		proxies[text] = append(proxies[text], proxy.Source)
	}

	for _, text := range scopes {
		if len(scopes) > 1 {
			text += " (on " + p.names(proxies[text]) + ")"
		}
		p.prose("", text)
	}
}

// describeAspects names the aspects that were compared, and those that were not.
func describeAspects(proxy *drift.Proxy) string {
	var compared, others []string
	for _, aspect := range []drift.Aspect{drift.Endpoints, drift.ClusterSettings, drift.Routes, drift.Listeners} {
		if slices.Contains(proxy.Aspects, aspect) {
			compared = append(compared, report.Spaced(aspect))
		} else {
			others = append(others, report.Spaced(aspect))
		}
	}

	if proxy.LacksFiles {
		compared = []string{"only the files that were found and compared"}
	}
	if slices.Contains(proxy.Aspects, drift.Endpoints) {
		others = append(others, drift.UncomparedHostFields)
	}
	if proxy.FollowsPeers {
		others = append(others, "the settings of listeners")
	}
	others = append(others, "the drop rate in effect") // no page shows it, and a removed drop can stay active
	return "in sync covers " + strings.Join(compared, ", ") + "; not compared: " + strings.Join(others, ", ")
}

func (p *statusPage) summary() {
	byState := map[drift.State]int{}
	for _, proxy := range p.report.Proxies {
		byState[shownState(proxy)]++
	}
	var counts []string
	for _, state := range []drift.State{drift.InSync, notCompared, drift.Stale, drift.Rejected, drift.Disconnected, drift.Unreachable, drift.Unknown} {
		if n := byState[state]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, report.Spaced(state)))
		}
	}
	text := countProxies(len(p.report.Proxies)) + ": " + strings.Join(counts, ", ")
	if n := p.report.Deviations(); n > 0 {
		text += fmt.Sprintf("; endpoints with an unexpected share: %d", n)
	}
	p.prose("", text)
}

func (p *statusPage) names(proxies []string) string {
	if p.showAll {
		return strings.Join(proxies, ", ")
	}
	return phrase.List(proxies, statusProxies)
}

func countProxies(n int) string {
	if n == 1 {
		return "1 proxy"
	}
	return fmt.Sprintf("%d proxies", n)
}
