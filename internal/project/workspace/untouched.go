package workspace

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// This file spares a Change the declared environments that it cannot affect.

// untouched is the part of a project that a comparison leaves unread. The zero value has nothing.
type untouched struct {
	environments map[string]bool
	files        map[string]bool // those that no other environment lists
	isAll        bool            // no environment is left to read
	inputs       []*input.File   // one side's for files
}

// readTouched reads the inputs of both sides, except those of the untouched environments.
func readTouched(ctx context.Context, loads [2]*partsLoading) {
	read := func(u untouched) {
		parallel.For(len(loads), len(loads), func(i int) {
			l := loads[i]
			l.declared.untouched, l.inputs = u, nil
			l.declared.untouched.inputs = grouping.Where(l.found, func(in *input.File) bool { return u.files[in.Name] })
			l.read(ctx)
		})
	}

	u := findUntouched(loads)
	read(u)
	if len(u.environments) > 0 && (loads[0].needsUntouched() || loads[1].needsUntouched()) {
		read(untouched{})
	}
}

// maySkip reports whether the environments depend on nothing but their files. A build may borrow from any of them.
func (l *partsLoading) maySkip() bool {
	c := l.config
	if c.Change == nil || !c.Change.IsWhole || l.HasNewSettings() {
		return false
	}

	hasEqualVariables := c.ParsedOnce != nil
	isPlainRun := c.ClusterFile == "" && c.Istio == nil && c.Subject == ""
	return hasEqualVariables && isPlainRun && l.err == nil && len(l.builds.proxies) == 0 && len(l.projects.Environments()) > 0
}

func findUntouched(loads [2]*partsLoading) untouched {
	if !loads[0].maySkip() || !loads[1].maySkip() {
		return untouched{}
	}

	var listed [2]map[string][]string
	parallel.For(len(loads), len(loads), func(i int) { listed[i] = loads[i].inputsByEnvironment() })
	t := &touchTest{sides: [2]*Workspace{loads[0].Workspace, loads[1].Workspace}}
	inputNames := grouping.Map(slices.Concat(loads[0].found, loads[1].found), func(in *input.File) string { return in.Name })
	t.isInputName = grouping.Set(fileWords(inputNames...), path.Base)

	environments := loads[1].projects.Environments()
	isUntouched := make([]bool, len(environments))
	parallel.For(len(environments), 0, func(i int) {
		name := environments[i].Name
		isUntouched[i] = slices.Equal(listed[0][name], listed[1][name]) && t.isUntouched(name, listed[1][name])
	})

	u := untouched{environments: map[string]bool{}, files: map[string]bool{}}
	var needed []string
	for i, e := range environments {
		if !isUntouched[i] {
			needed = append(needed, slices.Concat(listed[0][e.Name], listed[1][e.Name])...)
			continue
		}
		u.environments[e.Name] = true
		for _, name := range listed[1][e.Name] {
			u.files[name] = true
		}
	}

	for _, name := range needed {
		delete(u.files, name)
	}
	u.isAll = len(needed) == 0
	return u
}

// inputsByEnvironment returns the sorted names of the inputs that each environment lists.
func (l *partsLoading) inputsByEnvironment() map[string][]string {
	listed := map[string][]string{}
	for _, name := range slices.Sorted(slices.Values(grouping.Map(l.found, func(in *input.File) string { return in.Name }))) {
		for _, environment := range l.EnvironmentsListing(name) {
			listed[environment] = append(listed[environment], name)
		}
	}
	return listed
}

// needsUntouched reports whether something that may have changed is judged with all environments: an assertion, which any of
// them may satisfy, or unlisted configuration, which is paired with the nearest.
func (l *partsLoading) needsUntouched() bool {
	isAnyRead := !l.declared.untouched.isAll
	if l.config.Assertions != nil && (isAnyRead || len(l.config.Renderings) > 0) {
		return true
	}

	return slices.ContainsFunc(l.inputs, func(f *File) bool {
		if !f.IsConfiguration() && !f.Unevaluated() || len(l.EnvironmentsListing(f.Name)) > 0 {
			return false
		}
		return isAnyRead || !grouping.Every(withFollowed([]*File{f}), l.config.Change.IsUnchanged)
	})
}

// touchTest tells from git and from the texts whether a change can affect an environment. It decodes no resource.
type touchTest struct {
	isInputName map[string]bool // by base name, and for a template also by that of its output
	sides       [2]*Workspace
	outlines    memo[outline]
}

// outline is what a touchTest needs to know of a file.
type outline struct {
	isPlain     bool // YAML or JSON that is neither a template nor a manifest
	isEnvoys    bool
	isBootstrap bool
	mayBePath   []string // its values that may name a file
}

// isUntouched reports whether an environment has plain files of configuration, and they and all that they name are unchanged.
func (t *touchTest) isUntouched(environment string, names []string) bool {
	if !grouping.Every(names, t.sides[1].config.Change.IsUnchanged) {
		return false
	}

	isOwn := grouping.Set(names, func(name string) string { return name })
	bootstraps := grouping.Where(names, func(name string) bool { return t.outlineOf(name).isBootstrap }) // a path may start at either
	hasConfiguration := false
	for _, name := range names {
		o := t.outlineOf(name)
		isKept := func(reference string) bool {
			return grouping.Every(append(slices.Clip(bootstraps), name), func(from string) bool { return t.keepsTarget(environment, isOwn, from, reference) })
		}
		if !o.isPlain || !grouping.Every(o.mayBePath, isKept) {
			return false
		}
		hasConfiguration = hasConfiguration || o.isEnvoys
	}
	return hasConfiguration
}

// keepsTarget reports whether a reference leads to the same unchanged file on both sides, or on neither to any. Configuration must
// be the environment's own, because its references are not followed here.
func (t *touchTest) keepsTarget(environment string, isOwn map[string]bool, from, reference string) bool {
	was, _, oldErr := t.sides[0].inDeclared(environment).readPlainReference(from, reference)
	now, text, err := t.sides[1].inDeclared(environment).readPlainReference(from, reference)
	switch {
	case oldErr != nil && err != nil:
		return !t.isInputName[path.Base(reference)] // a template may stand in for it
	case oldErr != nil || err != nil || was != now:
		return false
	}

	mayBeConfiguration := hasConfigExtension(now) || skim.MayReference(now, text)
	return t.sides[1].config.Change.IsUnchanged(now) && (isOwn[now] || !mayBeConfiguration)
}

// readPlainReference is ReadReferenced with the loader's last resort.
func (w *Workspace) readPlainReference(from, reference string) (string, []byte, error) {
	found, text, err := w.ReadReferenced(from, reference)
	if errors.Is(err, fs.ErrNotExist) {
		return w.readBelow(from, reference)
	}
	return found, text, err
}

func (t *touchTest) outlineOf(name string) outline {
	return t.outlines.get(name, func() outline { return t.sides[1].readOutline(name) })
}

func (w *Workspace) readOutline(name string) outline {
	text, err := w.readRegular(name)
	if err != nil || !isYAMLOrJSON(name) || !isText(name, text) || k8s.IsManifest(text) || len(placeholder.Find(text)) > 0 {
		return outline{}
	}

	o := outline{isPlain: true, isEnvoys: skim.MentionsEnvoy(text), isBootstrap: skim.HasBootstrap(text)}
	if !skim.ContainsAny(text, "path", "filename", "escriptor") {
		return o
	}

	docs, err := document.Parse(text, document.Limits{})
	for _, doc := range docs {
		k8s.Walk(doc.Root, func(f k8s.Field) {
			if key := f.Key.Text(); f.Value.Text() != "" && (key == "path" || key == "filename" || strings.HasSuffix(key, "escriptor")) {
				o.mayBePath = append(o.mayBePath, f.Value.Text())
			}
		})
	}
	o.isPlain, o.mayBePath = err == nil, grouping.Distinct(o.mayBePath)
	return o
}

// HasUnreadEnvironments reports whether a comparison has left out some that the change cannot affect.
func (w *Workspace) HasUnreadEnvironments() bool { return len(w.declared.untouched.environments) > 0 }
