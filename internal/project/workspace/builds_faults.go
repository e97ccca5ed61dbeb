package workspace

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/buildkeys"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file finds what is wrong with builds apart from their keys.

// The rules of faults.
const (
	ruleKustomization = "kustomization-invalid"
	ruleNoBootstrap   = "config-path-not-found"
)

const hintAbsent = "correct the path, the mount or the keys; if a controller adds the file, give its content with --path-map"

// BuildFault keeps Kustomize from making a build, or Envoy from starting in it.
type BuildFault struct {
	diag.Finding
	Dir string
	// IsDeployed is unset if the overlays that include the build may cure the fault.
	IsDeployed bool
	// IsUncertain is set if a step before Kustomize may cure it. Missing is then the absolute path of a listed file that does not exist.
	IsUncertain bool
	Missing     string

	isRemark bool // its message says all, so a note adds nothing
}

// BuildFaults returns those of the builds that the inputs select.
func (inv *Inventory) BuildFaults() []BuildFault {
	if inv.builds == nil {
		return nil
	}
	return inv.builds.faults(inv.Files)
}

// HasBuild reports whether a directory has a kustomization that is an environment.
func (inv *Inventory) HasBuild(dir string) bool {
	return inv.builds != nil && slices.ContainsFunc(inv.builds.all, func(build *kustomize.Build) bool { return inv.builds.dirName(build) == dir })
}

func isFatal(p *kustomize.Problem) bool {
	return p.Kind == kustomize.Invalid || p.Kind == kustomize.Cycle || p.Kind == kustomize.TooLarge
}

// faults returns those of the renderings, and of the selected builds.
func (b *builds) faults(files []*File) (faults []BuildFault) {
	for _, f := range files {
		if f.Rendering != nil {
			faults = append(faults, b.faultsOfRendering(f)...)
		}
	}
	if len(b.all) == 0 {
		return faults
	}

	hasConfiguration := b.directoriesWithConfiguration(files)
	isSelected := map[*kustomize.Build]bool{}
	for _, p := range b.proxies {
		isSelected[p.build] = isSelected[p.build] || p.IsSelected
	}

	for _, build := range b.all {
		isSelected := isSelected[build] || b.isInput(build)
		own := b.absentBootstraps(build, BuildFault{Dir: b.dirName(build), IsDeployed: !b.isBase[build]})

		listsConfiguration := slices.ContainsFunc(build.Listed, func(entry kustomize.Entry) bool { return entry.IsDir && hasConfiguration[entry.Path] })
		for _, p := range build.Problems {
			if isSelected && (hasConfiguration[build.Dir] || listsConfiguration) {
				fault := BuildFault{Dir: b.dirName(build), IsDeployed: true, IsUncertain: !isFatal(p), Missing: p.Missing, isRemark: p.Kind == kustomize.Doubtful}
				own = append(own, b.faultAt(p.Place, fault, ruleKustomization, p.Message, "correct it or, if it is a template, exclude it or use --render")...)
			}
		}

		for _, f := range own {
			if b.inputs[b.w.scope.RealPath(f.File)] != nil || isSelected && !b.w.isInExcluded(f.File) {
				faults = append(faults, f)
			}
		}
	}
	return faults
}

// faultsOfRendering returns the files that the workloads in the output of a command lack. Its keys are linked by their names.
func (b *builds) faultsOfRendering(f *File) []BuildFault {
	out := f.Rendering
	if !bytes.Contains(out.Data, []byte("volumeMounts")) || !skim.MentionsEnvoy(out.Data) {
		return nil
	}

	build, fault := b.reader.Rendered(out.Name, out.Data), BuildFault{Dir: out.Name, IsDeployed: true}
	missing := slices.Collect(maps.Values(f.missingFiles()))
	proxies := b.index.Proxies(build)
	faults := b.absentBootstraps(build, fault)
	for _, p := range proxies {
		if !p.HasBootstrap || len(p.Containers) == 0 {
			continue
		}
		for file, why := range p.AbsentFiles(missing) {
			if _, isMapped := b.w.mapPath(file); !isMapped {
				faults = append(faults, b.faultAt(p.Containers[0].Place, fault, ruleNoBootstrap, buildkeys.AbsentMessage(file, why), hintAbsent)...)
			}
		}
	}
	return faults
}

func (b *builds) absentBootstraps(build *kustomize.Build, fault BuildFault) (faults []BuildFault) {
	for _, o := range build.Objects {
		for _, c := range o.Containers {
			if file, why := b.index.AbsentBootstrap(c); why != "" {
				message := fmt.Sprintf("%s %s starts Envoy from %q, but %s", o.Kind, o.FirstID().Name, file, why)
				faults = append(faults, b.faultAt(c.Place, fault, ruleNoBootstrap, message, "mount the bootstrap at that path, or correct the argument")...)
			}
		}
	}
	return faults
}

// faultAt completes a fault, unless its rule is off. It is an error, unless the settings give the rule a level.
func (b *builds) faultAt(at kustomize.Place, fault BuildFault, rule, message, hint string) (faults []BuildFault) {
	file := b.nameOf(at.File)
	options := b.w.config.ProfileFor(file).Validation
	entry := eds.AbsentResource(file, diag.Problem{Rule: rule, Span: at.Span, Message: message, Hint: hint})
	for _, f := range validate.Run([]*eds.Resource{entry}, options).Findings {
		if _, hasLevel := options.RuleLevels[rule]; !hasLevel {
			f.Severity, f.FailsRequests = diag.Error, rule == ruleNoBootstrap && fault.IsDeployed
		}
		f.ResourceIndex = -1
		fault.Finding = f
		faults = append(faults, fault)
	}
	return faults
}

// directoriesWithConfiguration returns those of the builds with proxies, and those from each of some files up to its kustomization.
func (b *builds) directoriesWithConfiguration(files []*File) map[string]bool {
	dirs := map[string]bool{}
	for _, f := range files {
		if !hasContent(f.File) || f.group != nil || f.Rendering != nil || f.template != nil {
			continue
		}
		for dir := filepath.Dir(b.w.scope.RealPath(f.Name)); !dirs[dir]; dir = filepath.Dir(dir) {
			dirs[dir] = true
			if b.reader.At(dir) != nil {
				break
			}
		}
	}
	for _, p := range b.proxies {
		dirs[p.build.Dir] = true
	}
	return dirs
}

// JoinFaults makes one of the faults that several builds share, with a hint that names these. It prefers the deployed ones.
func JoinFaults(faults []BuildFault) []BuildFault {
	byFinding := grouping.By(faults, func(f BuildFault) [3]any { return [3]any{f.File, f.Span.Start, f.Message} })
	return grouping.Map(byFinding, func(same []BuildFault) BuildFault {
		if deployed := slices.DeleteFunc(slices.Clone(same), func(f BuildFault) bool { return !f.IsDeployed }); len(deployed) > 0 {
			same = deployed
		}

		f, dirs := same[0], grouping.Distinct(grouping.Map(same, func(f BuildFault) string { return f.Dir }))
		switch {
		case !f.IsDeployed:
			f.Severity = min(f.Severity, diag.Warning)
			f.Hint = joinHints(f.Hint, "the overlays of "+phrase.List(dirs, phrase.Few)+" correct this; if it is deployed too, name that directory")
		case f.Rule == ruleNoBootstrap && !rendering.IsName(f.File):
			f.Hint = joinHints(f.Hint, "this is in the build of "+phrase.List(dirs, phrase.Few))
		}
		return f
	})
}
