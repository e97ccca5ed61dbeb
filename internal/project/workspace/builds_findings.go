package workspace

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/buildkeys"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file decides what a validation reports of builds.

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
		} else if f.group != nil {
			f.group.dropSuppliedKeys(f, &reports[i])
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
				finding.Severity, finding.FailsRequests = diag.Warning, false
				finding.Hint = joinHints(finding.Hint, "every overlay of "+phrase.List(g.dirs, phrase.Few)+" changes its keys; if it is deployed too, name that directory")
			}
			report.Findings = append(report.Findings, finding)
		}
	}
}

// failAbsentKeys makes an error of each missing file that nothing can supply.
func (g *keyGroup) failAbsentKeys(f *File, report *validate.Report) {
	absent := map[findingPlace]string{}
	for place, file := range f.missingFiles() {
		absent[place] = g.loaded.workspace.Absence(file)
	}

	for i, finding := range report.Findings {
		_, hasLevel := f.Profile.Validation.RuleLevels[finding.Rule]
		if message := absent[placeOfFinding(finding)]; message != "" && !hasLevel {
			finding.Severity, finding.Message, finding.Hint = diag.Error, message, hintAbsent
			finding.FailsRequests = true
			report.Findings[i] = finding
		}
	}
}

// dropSuppliedKeys excuses the files that a base lacks, and that each of its overlays has. They do not count as unchecked either.
func (g *keyGroup) dropSuppliedKeys(f *File, report *validate.Report) {
	supplied := f.missingFiles()
	if len(supplied) == 0 {
		return
	}

	overlays := g.overlays()
	maps.DeleteFunc(supplied, func(_ findingPlace, file string) bool {
		return len(overlays) == 0 || slices.ContainsFunc(overlays, func(p *BuiltProxy) bool { return !p.Supplies(file) })
	})

	report.Findings = slices.DeleteFunc(report.Findings, func(finding diag.Finding) bool { return supplied[placeOfFinding(finding)] != "" })
	for _, entry := range f.entries() {
		entry.Problems = grouping.Where(entry.Problems, func(p diag.Problem) bool { return supplied[findingPlace{p.Rule, entry.File, p.Span.Start}] == "" })
	}
}

// overlays returns the deployed proxies that are made from a base with these keys.
func (g *keyGroup) overlays() []*BuiltProxy {
	bases := grouping.Where(g.builds.proxies, func(p *BuiltProxy) bool { return p.keyGroup == g })
	return grouping.Where(g.builds.proxies, func(p *BuiltProxy) bool {
		isBase := func(base *BuiltProxy) bool { return base.FirstName == p.FirstName && includes(p.build, base.build) }
		return !p.IsIncluded && slices.ContainsFunc(bases, isBase)
	})
}

// missingFiles returns the paths that a file references in vain, by the places of their findings.
func (f *File) missingFiles() map[findingPlace]string {
	missing := map[findingPlace]string{}
	for _, entry := range f.entries() {
		for _, ref := range entry.References {
			if ref.IsMissing() {
				missing[findingPlace{ref.Problem.Rule, entry.File, ref.Problem.Span.Start}] = ref.Path
			}
		}
	}
	return missing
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
	s, files := g.read(ctx, func(key *buildkeys.Key) bool { return key.IsConfiguration }, true)
	s.w.chooseClients(files, nil, nil, nil)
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
	faults := JoinFaults(b.faults(files))
	for _, fault := range faults {
		if !fault.IsUncertain {
			v.Findings = append(v.Findings, fault.Finding)
			continue
		}

		note := diag.Note{Code: fault.Rule, File: fault.File, At: fault.Span.Start, Text: fault.Message}
		if !fault.isRemark {
			note.Text += "; the build is checked without it"
		}
		v.Notes.Add(note)
	}
	if len(faults) > 0 {
		validate.Sort(v.Findings)
	}
	if len(b.all) == 0 {
		return
	}

	for i, finding := range v.Findings {
		if dirs := b.harmed[findingPlace{rule: finding.Rule + finding.Message, file: finding.File}]; len(dirs) > 0 && len(b.proxies) > 1 {
			v.Findings[i].Hint = joinHints(finding.Hint, "this is in the build of "+phrase.List(grouping.Distinct(dirs), phrase.Few))
		}
	}

	b.countOnce(v, files)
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
