package workspace

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file decides what a validation reports of builds.

const ruleKustomization = "kustomization-invalid"

// findingPlace identifies a finding, whichever build has it.
type findingPlace struct {
	rule, file string
	start      diag.Position
}

func placeOfFinding(f diag.Finding) findingPlace { return findingPlace{f.Rule, f.File, f.Span.Start} }

// judge adjusts the reports of the files that builds have read. A mistake within one file is that file's. Harm that only the
// keys together show is the build's: it is reported whichever of them is selected, and only warns if the build is not deployed.
func (b *builds) judge(ctx context.Context, files []*File, reports []validate.Report) {
	isHarm := map[findingPlace]bool{}
	for i, f := range files {
		if f.group != nil && f.group.IsDeployed {
			f.group.failAbsentKeys(f, &reports[i])
		}
		for _, finding := range reports[i].Findings {
			if finding.Severity == diag.Error && (f.group == nil || f.group.IsDeployed) {
				isHarm[placeOfFinding(finding)] = true
			}
		}
	}

	for i, f := range files {
		g := f.group
		if g == nil {
			continue
		}

		var joint []diag.Finding
		report := &reports[i]
		report.Findings = slices.DeleteFunc(report.Findings, func(finding diag.Finding) bool {
			isJoint := finding.Severity == diag.Error && !g.ownErrors(ctx)[placeOfFinding(finding)]
			if isJoint {
				joint = append(joint, finding)
			}
			return isJoint
		})
		g.dropUnselected(f, report, len(joint) > 0)

		for _, finding := range joint {
			switch {
			case g.IsDeployed:
				b.addHarm(finding, g)
			case isHarm[placeOfFinding(finding)]:
				continue
			default:
				finding.Severity = diag.Warning
				finding.Hint = joinHints(finding.Hint, "every overlay of "+phrase.List(g.dirs, phrase.Few)+" changes its keys; if it is deployed too, name that directory")
			}
			report.Findings = append(report.Findings, finding)
		}
	}
}

// failAbsentKeys makes an error of a missing file in a directory at which a ConfigMap is mounted, because nothing else can supply it.
func (g *keyGroup) failAbsentKeys(f *File, report *validate.Report) {
	entries := slices.Concat(f.Resources, grouping.Map(f.Configs, func(c *eds.Config) *eds.Resource { return c.Entry }))
	absent := map[findingPlace]string{}
	for _, entry := range entries {
		for _, ref := range entry.References {
			key, isKnown := g.loaded.workspace.keys.resolve(ref.Path)
			if ref.IsMissing() && key == nil && isKnown && g.mounted[path.Dir(ref.Path)] && !g.hasTemplateOf(ref.Path) {
				absent[findingPlace{ref.Problem.Rule, entry.File, ref.Problem.Span.Start}] = ref.Path
			}
		}
	}

	for i, finding := range report.Findings {
		_, hasLevel := f.Profile.Validation.RuleLevels[finding.Rule]
		if name := absent[placeOfFinding(finding)]; name != "" && !hasLevel {
			finding.Severity = diag.Error
			finding.Message = fmt.Sprintf("the file %q does not exist, because what is mounted at %s has no such key", name, path.Dir(name))
			finding.Hint = "add the key in the kustomization"
			report.Findings[i] = finding
		}
	}
}

func (g *keyGroup) hasTemplateOf(file string) bool {
	return slices.ContainsFunc(g.keys, func(key *builtKey) bool {
		output, isTemplate := placeholder.RenderedName(key.Name)
		return isTemplate && output == path.Base(file)
	})
}

func (b *builds) addHarm(finding diag.Finding, g *keyGroup) {
	if b.harmed == nil {
		b.harmed = map[findingPlace][]string{}
	}
	place := findingPlace{rule: finding.Rule + finding.Message, file: finding.File}
	b.harmed[place] = append(b.harmed[place], g.dirs...)
}

func joinHints(first, second string) string { return strings.TrimPrefix(first+"; "+second, "; ") }

// dropUnselected removes the findings in the files that only complete the build. hasHarm keeps the verdicts as they are.
func (g *keyGroup) dropUnselected(f *File, report *validate.Report, hasHarm bool) {
	s := &selection{outside: map[string]bool{}}
	for _, name := range withFollowed([]*File{f}) {
		if !g.selects(name) {
			s.outside[name] = true
		}
	}

	switch {
	case len(s.outside) == 0:
	case hasHarm:
		report.Findings = slices.DeleteFunc(report.Findings, func(finding diag.Finding) bool { return s.outside[finding.File] })
	default:
		s.dropOutside(report)
	}
}

// ownErrors returns the errors that the files of a group have if each is read alone.
func (g *keyGroup) ownErrors(ctx context.Context) map[findingPlace]bool {
	if g.loaded.ownErrors != nil {
		return g.loaded.ownErrors
	}

	g.loaded.ownErrors = map[findingPlace]bool{}
	s, files := g.read(ctx, func(key *builtKey) bool { return key.isConfiguration }, true)
	s.w.chooseClients(files, nil, nil)
	for _, f := range files {
		Link([]*File{f})
		for _, finding := range s.w.Findings(f) {
			if finding.Severity == diag.Error {
				g.loaded.ownErrors[placeOfFinding(finding)] = true
			}
		}
	}
	return g.loaded.ownErrors
}

// complete adds what concerns the builds themselves to a validation of some files.
func (b *builds) complete(v *Validation, files []*File) {
	if len(b.all) == 0 {
		return
	}

	for i, finding := range v.Findings {
		if dirs := b.harmed[findingPlace{rule: finding.Rule + finding.Message, file: finding.File}]; len(dirs) > 0 && len(b.proxies) > 1 {
			v.Findings[i].Hint = joinHints(finding.Hint, "this is in the build of "+phrase.List(grouping.Distinct(dirs), phrase.Few))
		}
	}

	b.countOnce(v, files)
	b.addProblems(v, files)
	v.Notes = append(v.Notes, b.unappliedNotes()...)
}

// unappliedNotes name the edits without which the keys of the selected builds were checked.
func (b *builds) unappliedNotes() (notes diag.Notes) {
	isNoted := map[*kustomize.Edit]bool{}
	for _, p := range b.proxies {
		for _, edit := range p.unapplied {
			if p.IsSelected && !isNoted[edit] {
				isNoted[edit] = true
				text := fmt.Sprintf("this may change %s, but is not applied; to check the result, add --render 'kustomize build %s'", p.Object, p.Dir)
				notes = append(notes, diag.Note{Code: "objects-unchecked", File: b.nameOf(edit.File), At: edit.Span.Start, Text: text})
			}
		}
	}
	return notes
}

// countOnce corrects the number of files, of which several builds may have read one.
func (b *builds) countOnce(v *Validation, files []*File) {
	checked := map[string]bool{}
	for _, f := range files {
		switch {
		case f.Err != nil || f.Skipped || f.sidecar != nil:
		case f.group == nil:
			checked[f.Name] = true
		default:
			for _, name := range withFollowed([]*File{f}) {
				checked[name] = checked[name] || f.group.selects(name)
			}
		}
	}

	v.Files = 0
	for _, isChecked := range checked {
		if isChecked {
			v.Files++
		}
	}
	v.Skipped = slices.DeleteFunc(v.Skipped, func(f *File) bool { return checked[f.Name] || f.group != nil })
	v.Notes = grouping.Distinct(v.Notes)
}

func isFatal(p *kustomize.Problem) bool {
	return p.Kind == kustomize.Invalid || p.Kind == kustomize.Cycle || p.Kind == kustomize.TooLarge
}

// addProblems reports the kustomizations that cannot be evaluated in full, if they may deploy Envoy configuration.
func (b *builds) addProblems(v *Validation, files []*File) {
	hasConfiguration := map[string]bool{} // by directory
	mark := func(file string) {
		for dir := filepath.Dir(file); !hasConfiguration[dir]; dir = filepath.Dir(dir) {
			hasConfiguration[dir] = true
			if b.reader.At(dir) != nil {
				break
			}
		}
	}
	for _, f := range files {
		if hasContent(f.File) && f.group == nil && f.Rendering == nil && f.template == nil {
			mark(b.w.scope.RealPath(f.Name))
		}
	}

	isSelected := map[*kustomize.Build]bool{}
	for _, p := range b.proxies {
		hasConfiguration[p.build.Dir] = true
		isSelected[p.build] = isSelected[p.build] || p.IsSelected
	}

	var problems []*kustomize.Problem
	for _, build := range b.all {
		listsConfiguration := slices.ContainsFunc(build.Listed, func(entry kustomize.Entry) bool { return entry.IsDir && hasConfiguration[entry.Path] })
		if (b.isInput(build) || isSelected[build]) && (hasConfiguration[build.Dir] || listsConfiguration) {
			problems = append(problems, build.Problems...)
		}
	}

	for _, p := range grouping.Distinct(problems) {
		name := b.nameOf(p.File)
		if b.inputs[p.File] == nil && b.w.isInExcluded(name) {
			continue
		}
		if !isFatal(p) {
			v.Notes.Add(diag.Note{Code: ruleKustomization, File: name, At: p.Span.Start, Text: p.Message + "; the build is checked without it"})
			continue
		}

		problem := diag.Problem{Rule: ruleKustomization, Span: p.Span, Message: p.Message, Hint: "correct it or, if it is a template, exclude it or use --render"}
		findings := validate.Run([]*eds.Resource{eds.AbsentResource(name, problem)}, b.w.config.ProfileFor(name).Validation).Findings
		for _, finding := range findings {
			finding.ResourceIndex = -1
			v.Findings = append(v.Findings, finding)
		}
	}
	validate.Sort(v.Findings)
}
