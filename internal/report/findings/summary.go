package findings

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ending returns the last lines of a report. The very last has the counts and the verdict, and each other fact has a line above it.
func (v *Validation) ending(omitted omissions, o layout.Options) (lines []layout.Spans) {
	facts := v.limits()
	if !o.HasFailed() {
		facts = append(facts, v.missingClusters())
	}
	if n := v.countFixable(); n > 0 {
		facts = append(facts, "--fix can repair "+escape.Count(n, "finding")+".")
	}
	for _, fact := range slices.Concat(facts, v.howToShow(omitted), v.todaysRefusals()) {
		lines = append(lines, layout.Plain(fact))
	}

	// Several verdicts do not fit in one sentence, so the last line then has only that of the run.
	verdicts := grouping.Map(v.Clients, v.closingVerdict)
	last := layout.Plain(v.validityClause())
	if len(verdicts) == 1 && isBlank(last) {
		last, verdicts = verdicts[0], nil
	}
	if o.HasFailed() || o.IsIncomplete() {
		last = v.withFailure(last)
	}

	lines = append(lines, grouping.Map(verdicts, asSentence)...)
	closing := layout.Plain(v.totals(omitted))
	if !isBlank(last) {
		closing = slices.Concat(closing, layout.Plain(" "), asSentence(last))
	}
	return slices.DeleteFunc(append(lines, closing), isBlank)
}

func isBlank(text layout.Spans) bool { return text.String() == "" }

func asSentence(text layout.Spans) layout.Spans {
	if isBlank(text) {
		return nil
	}
	return append(text, layout.Span{Text: "."})
}

// missingClusters says that assignments were checked without a cluster. That is expected of a single file.
func (v *Validation) missingClusters() string {
	var names []string
	hasCluster := false
	for i := range v.Resources {
		if r := &v.Resources[i]; r.Cluster != nil {
			hasCluster = true
		} else if !r.Absent && r.Name != "" {
			names = append(names, escape.Line(r.Name))
		}
	}

	switch {
	case v.Files < 2, len(names) == 0:
		return ""
	case hasCluster:
		return "No cluster was used for " + phrase.Names(names) + " (see --cluster)."
	}
	return "No cluster was used (see --cluster)."
}

// withFailure keeps a run that fails from ending with what a client accepts.
func (v *Validation) withFailure(verdict layout.Spans) layout.Spans {
	switch {
	case isBlank(verdict):
		return layout.Plain("Validation failed")
	case v.allAccepted() && v.outage(v.Clients[0]) == "":
		return append(verdict, layout.Span{Text: ", but validation failed"})
	}
	return append(verdict, layout.Span{Text: ", and validation failed"})
}

// totals says what was checked, and what was found.
func (v *Validation) totals(omitted omissions) string {
	counts := v.count()
	counts[diag.Info] -= omitted.otherClients + omitted.conditional[diag.Info] + omitted.followers[diag.Info]
	counts[diag.Warning] -= omitted.followers[diag.Warning]

	found := v.found(counts, omitted.inputs)
	if v.past != nil {
		found = v.foundAtEnd(counts)
	}
	return v.checked() + ": " + found + "."
}

// outage returns a text such as "fails requests to web", which the client's acceptance alone would hide, or "".
func (v *Validation) outage(client diag.Client) string {
	var names []string
	hasOutage := false
	for i := range v.Findings {
		f := &v.Findings[i]
		if !f.FailsRequests || f.Clients[client].Effect != diag.Drop {
			continue
		}
		hasOutage = true
		if f.Resource != "" {
			names = append(names, escape.Line(report.Shortened(f.Resource, report.MaxName)))
		}
	}

	switch {
	case len(names) > 0:
		return "fails requests to " + phrase.Names(grouping.Distinct(names))
	case hasOutage:
		return "fails requests"
	}
	return ""
}

// howToShow names the flags that show the omitted findings.
func (v *Validation) howToShow(omitted omissions) (lines []string) {
	if n := omitted.conditional[diag.Warning]; n > 0 {
		lines = append(lines, "-v shows "+escape.Count(n, "warning")+" that may not apply, depending on the cluster.")
	}
	if omitted.minor > 0 {
		lines = append(lines, "-v shows "+escape.Count(omitted.minor, "minor finding")+".")
	}
	if omitted.otherClients > 0 && omitted.namesOthers {
		other := "gRPC"
		if len(v.Clients) > 1 {
			other = "the other client"
		} else if v.Clients[0] == diag.GRPC {
			other = "Envoy"
		}
		hidden := escape.Count(omitted.otherClients, "finding") + " about " + other
		lines = append(lines, "--client all shows "+hidden+".")
	}
	return lines
}

func (v *Validation) countFixable() (n int) {
	for i := range v.Findings {
		if v.Findings[i].Fix != nil {
			n++
		}
	}
	return n
}

func (v *Validation) checked() string {
	assignments := v.countResources()
	what := ""
	switch others := len(v.Resources) - assignments; { // clusters, listeners and files have verdicts too
	case v.hasParts():
		what = v.checkedParts()
	case assignments > 0 && others > 0:
		what = escape.Count(assignments, "assignment") + " and " + escape.Count(others, "other resource")
	case assignments > 0:
		what = escape.Count(assignments, "assignment")
	case others > 0 && others != v.Files:
		what = escape.Count(others, "resource")
	}
	if v.Files+v.Skipped > 0 { // none: the assignments came from a control plane
		what = layout.JoinNonEmpty(" in ", what, escape.Count(v.Files, "file"))
	}
	if v.AssumedDirectory && what != "" {
		what += " of the current directory"
	}
	if v.Skipped > 0 {
		what += fmt.Sprintf(" (%d more skipped)", v.Skipped)
	}
	if what == "" {
		return "Nothing to check"
	}
	return "Checked " + what
}

var severityNouns = [...]string{diag.Info: "informational finding", diag.Warning: "warning", diag.Error: "error"}

func (v *Validation) found(counts [diag.Error + 1]int, isIncomplete bool) string {
	var parts []string
	if counts[diag.Error]+counts[diag.Warning] == 0 {
		parts = append(parts, "no errors or warnings")
	}
	for severity := diag.Error; severity > diag.Off; severity-- {
		if counts[severity] > 0 {
			parts = append(parts, escape.Count(counts[severity], severityNouns[severity]))
		}
	}
	if v.Ignored > 0 {
		parts = append(parts, escape.Count(v.Ignored, "finding")+" ignored")
	}
	if v.Baselined > 0 {
		parts = append(parts, escape.Count(v.Baselined, "finding")+" in the baseline")
	}
	if isIncomplete {
		return strings.Join(parts, ", ") + ", but the run is incomplete"
	}
	if v.Coverage.HasStateNotes && counts[diag.Error]+counts[diag.Warning] == 0 {
		return strings.Join(parts, ", ") + ", but the client may not serve all requests"
	}
	if coverage.MayMissRejections(v.Coverage) && counts[diag.Error]+counts[diag.Warning] == 0 {
		return strings.Join(parts, ", ") + ", but rejected updates would not show"
	}
	if len(parts) == 1 && counts[diag.Error]+counts[diag.Warning] == 0 && v.allAccepted() {
		return "no problems found"
	}
	return strings.Join(parts, ", ")
}

// allAccepted reports whether there are resources, and every selected client accepts them all.
func (v *Validation) allAccepted() bool {
	for _, client := range v.Clients {
		if v.countVerdicts(client, diag.Accept) < v.countFor(client) {
			return false
		}
	}
	return len(v.Resources) > 0
}

func (v *Validation) countVerdicts(client diag.Client, kind diag.VerdictKind) (n int) {
	for i := range v.Resources {
		if r := &v.Resources[i]; r.Verdicts[client].Kind == kind && !r.Subjects[client].Unselected {
			n++
		}
	}
	return n
}

// tally says in a clause what a client does with the resources.
func (v *Validation) tally(client diag.Client, hasErrors bool) (text layout.Spans) {
	if v.hasParts() && v.countVerdicts(client, diag.NotApplicable) < v.countFor(client) {
		return v.tallyParts(client, hasErrors)
	}

	title := report.ClientTitle(client.String())
	total := len(v.Resources)
	for _, kind := range []diag.VerdictKind{diag.Accept, diag.Rejected, diag.Crashes, diag.Ignored, diag.Unknown} {
		n := v.countVerdicts(client, kind)
		if n == 0 {
			continue
		}
		lead := ", "
		if len(text) == 0 {
			lead = title + " "
		}
		if kind == diag.Accept && n == total && hasErrors {
			lead += "still "
		}
		text = append(text, layout.Span{Text: lead}, report.VerdictSpan(kind), layout.Span{Text: " " + someOf(n, total)})
		if kind == diag.Accept && v.needsXDS(client, hasErrors) {
			text = append(text, layout.Span{Text: " over xDS"})
		}
	}

	if len(text) == 0 && v.lacksResults(client) {
		return layout.Plain("There is no result for " + title)
	}
	return text
}

// needsXDS reports whether a pass holds only if a control plane sends the resources, because Envoy cannot load their file.
func (v *Validation) needsXDS(client diag.Client, hasErrors bool) bool {
	hasResponseList := slices.ContainsFunc(v.Findings, func(f diag.Finding) bool { return f.Rule == "response-list" })
	return (v.HasBareFile || hasResponseList) && client == diag.Envoy && !hasErrors
}

// someOf names n of the things that were just counted.
func someOf(n, total int) string {
	switch {
	case n < total:
		return strconv.Itoa(n)
	case n == 1:
		return "it"
	case n == 2:
		return "both"
	}
	return "all " + strconv.Itoa(n)
}
