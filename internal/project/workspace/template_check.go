package workspace

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// checkTemplate validates as much of a template as does not depend on its placeholders.
func (w *Workspace) checkTemplate(f *File, filter NameFilter) validate.Report {
	t := f.template
	if t.isGenerator {
		return validate.Report{Findings: templateNotice(f, "was not checked", t.recipe(f.Name, "validate"))}
	}
	if !t.unevaluated && !t.hasOutput {
		report := w.check(f)
		if w.config.Variables == nil {
			report.Findings = append(report.Findings, templateNotice(f, "was checked as it is, with any default values", "")...)
		}
		return report
	}

	hint := t.recipe(f.Name, "validate")
	sampled, rest := w.checkRest(f, filter)
	isNamedButUnfillable := f.Named && sampled == nil && templateProblem(f.File) != nil
	if !t.isSource || isNamedButUnfillable {
		return w.checkUnfilled(f, hint, rest.Findings)
	}
	if sampled == nil {
		return validate.Report{Findings: templateNotice(f, "was not checked", hint)}
	}

	f.File, sampled.Skipped = sampled, false // for its ignore comments and referenced files
	extent := "was checked only where its placeholders make no difference"
	if !t.unevaluated {
		extent, hint = "was checked with its values filled in", ""
	}
	rest.Findings = append(rest.Findings, templateNotice(f, extent, hint)...)
	return rest
}

// checkUnfilled validates a template as it is written, and adds the further warnings and errors that were found with samples.
func (w *Workspace) checkUnfilled(f *File, hint string, withSamples []diag.Finding) validate.Report {
	report := w.check(f)
	w.escalate(&report, f.template.marks)
	for i := range report.Findings {
		if report.Findings[i].Rule == ruleTemplate && report.Findings[i].File == f.Name {
			report.Findings[i].Hint = hint
		}
	}

	for _, finding := range withSamples {
		known := func(have diag.Finding) bool { return have.Rule == finding.Rule && have.Span == finding.Span }
		finding.ResourceIndex = -1
		if finding.Severity >= diag.Warning && !slices.ContainsFunc(report.Findings, known) {
			report.Findings = append(report.Findings, finding)
		}
	}
	return report
}

// templateNotice returns the finding that names the source of a template, unless its rule is off.
func templateNotice(f *File, extent, hint string) []diag.Finding {
	p := diag.Problem{Rule: ruleTemplate, Message: "the file is a template and " + extent, Hint: hint}
	if m, ok := f.template.firstMark(); ok {
		p.Span, p.Message = m.Span, fmt.Sprintf("the file is a template (%s) and %s", m.Engine, extent)
	}
	entry := eds.AbsentResource(f.Name, p)
	findings := validate.Run([]*eds.Resource{entry}, f.Profile.Validation).Findings
	for i := range findings {
		findings[i].ResourceIndex, findings[i].Clients = -1, [len(diag.Clients)]diag.Outcome{}
		if _, set := f.Profile.Validation.RuleLevels[ruleTemplate]; !set {
			findings[i].Severity = diag.Info
		}
	}
	return findings
}

// escalate makes the warning about a placeholder an error if the file cannot work as it is: Envoy rejects it, or the
// placeholder is in an address or is one that Envoy takes for a comment.
func (w *Workspace) escalate(report *validate.Report, marks []placeholder.Mark) {
	for i := range report.Findings {
		f := &report.Findings[i]
		if f.Rule != ruleTemplate || f.Severity != diag.Warning {
			continue
		}
		if _, set := w.config.ProfileFor(f.File).Validation.RuleLevels[ruleTemplate]; set {
			continue
		}
		unexplained := slices.IndexFunc(report.Resources, func(r validate.Resource) bool {
			v := r.Verdicts[diag.Envoy]
			return v.Kind == diag.Rejected && !slices.ContainsFunc(report.Findings, func(other diag.Finding) bool { return other.Rule == v.Rule })
		})
		if unexplained >= 0 {
			f.Severity = diag.Error
			f.Clients[diag.Envoy] = diag.Outcome{Effect: diag.Reject, Message: report.Resources[unexplained].Verdicts[diag.Envoy].Message}
		} else if slices.ContainsFunc(marks, func(m placeholder.Mark) bool { return m.IsAddress() || m.Engine == placeholder.YTT }) {
			f.Severity = diag.Error
		}
	}
}

// checkRest validates a template with sample values, and keeps the findings that would hold for any values. The file is nil
// if the placeholders stand for more than values.
func (w *Workspace) checkRest(f *File, filter NameFilter) (*eds.File, validate.Report) {
	t := f.template
	if !t.hasOnlyValues(f) {
		return nil, validate.Report{}
	}
	run := w.checkSamples(f, placeholder.Samples(t.marks), filter)
	if run == nil {
		return nil, validate.Report{}
	}
	blamesTemplate := func(finding diag.Finding) bool { return run.filled.ChangedLine(finding.Span.Start.Line) }
	if unparsed(run.file) && (len(run.samples) == 0 || slices.ContainsFunc(run.report.Findings, blamesTemplate)) {
		return nil, validate.Report{}
	}
	if len(run.samples) > 0 {
		run = w.withScalars(f, run, filter)
		dropSampleEffects(&run.report, f.Name, run.filled, run.samples)
		restorePositions(&run.report, f.Name, run.filled)
	}
	return run.file, run.report
}

// sampleRun is the validation of a template with some samples.
type sampleRun struct {
	samples []placeholder.Replacement
	filled  *placeholder.Filled
	file    *eds.File
	report  validate.Report
}

// checkSamples returns nil if the template has no configuration with these samples.
func (w *Workspace) checkSamples(f *File, samples []placeholder.Replacement, filter NameFilter) *sampleRun {
	filled := placeholder.Replace(f.Data, samples)
	sampled := w.parseRendered(f.Name, filled.Text, false, f.template)
	if !hasContent(sampled.File) {
		return nil
	}
	sampled.narrow(filter)
	set := plan.Alone(sampled.File)
	sampled.Resources = set.Resources(sampled.File)
	options := w.optionsFor(&File{File: sampled.File, Profile: f.Profile, Deployments: set})
	options.MaxFindings = 0
	options.CustomTypes = f.Profile.Validation.CustomTypes
	return &sampleRun{samples: samples, filled: filled, file: sampled.File, report: validate.RunFile(sampled.File, options)}
}

// NewSyntaxError returns the syntax error that a template has whatever its values are, unless its old version, a file of another
// workspace, has one too or needs a renderer. Both are Unevaluated.
func (w *Workspace) NewSyntaxError(f *File, before *Workspace, old *File) (finding diag.Finding, found bool) {
	sampled, report := w.checkRest(f, NameFilter{})
	i := slices.IndexFunc(report.Findings, func(f diag.Finding) bool { return f.Rule == "syntax" })
	if i < 0 || !unparsed(sampled) {
		return finding, false
	}
	sampled, _ = before.checkRest(old, NameFilter{})
	return report.Findings[i], sampled != nil && !unparsed(sampled)
}

// restorerFor returns a function that puts the placeholders back in a text with some samples.
func restorerFor(samples []placeholder.Replacement) func(string) string {
	var pairs []string
	for _, s := range samples {
		if s.IsDistinct() {
			pairs = append(pairs, s.Value, s.Text)
		}
	}
	return strings.NewReplacer(pairs...).Replace
}

// dropSampleEffects removes the findings and verdicts that other values could change, and puts the placeholders back in names.
func dropSampleEffects(report *validate.Report, file string, filled *placeholder.Filled, samples []placeholder.Replacement) {
	restore := restorerFor(samples)

	atSample := func(f diag.Finding) bool {
		_, overlaps := filled.Overlap(f.Span)
		return overlaps && f.File == file
	}
	// A sample that does not decode leaves its field at the default, which misleads the checks of that resource.
	incomplete := map[int]bool{}
	for _, f := range report.Findings {
		if atSample(f) && isUndecoded(f) {
			incomplete[f.ResourceIndex] = true
		}
	}

	// A reference may be meant for something whose name is a placeholder.
	hasNames := slices.ContainsFunc(samples, func(s placeholder.Replacement) bool { return isName(s.Key) })
	mayMissTargets := hasNames || len(incomplete) > 0
	report.Findings = slices.DeleteFunc(report.Findings, func(f diag.Finding) bool {
		if atSample(f) {
			return true
		}
		rule := lint.Lookup(f.Rule)
		if rule.Producer != lint.ByCheck {
			return false
		}

		quotesSample := restore(f.Message) != f.Message
		crossesResources := rule.Needs == "bootstrap" || rule.Needs == "source"
		isDoubtfulReference := crossesResources && mayMissTargets
		return incomplete[f.ResourceIndex] || quotesSample || isDoubtfulReference
	})

	restorePlaceholders(report, restore)
}

// restorePlaceholders applies restore to the texts of a report, and withdraws the verdicts that no remaining error supports.
func restorePlaceholders(report *validate.Report, restore func(string) string) {
	errorRules := map[string]bool{}
	for i := range report.Findings {
		f := &report.Findings[i]
		f.Resource, f.Message, f.Hint = restore(f.Resource), restore(f.Message), restore(f.Hint)
		for client := range f.Clients {
			f.Clients[client].Message = restore(f.Clients[client].Message)
		}
		errorRules[f.Rule] = errorRules[f.Rule] || f.Severity == diag.Error
	}

	for i := range report.Resources {
		r := &report.Resources[i]
		r.Name = restore(r.Name)
		if r.Cluster != nil {
			r.Cluster.Name = restore(r.Cluster.Name)
		}
		r.Today = nil // it holds only for the samples
		for client, v := range r.Verdicts {
			r.Verdicts[client].Message = restore(v.Message)
			if v.Kind != diag.NotApplicable && !errorRules[v.Rule] {
				r.Verdicts[client] = diag.Verdict{Kind: diag.NotApplicable, Message: "the verdict depends on the values of the template"}
			}
		}
	}
}
