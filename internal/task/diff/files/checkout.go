package files

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

var meshKind = lazy.Regexp(`(?m)^kind:\s*["']?(VirtualService|DestinationRule|EnvoyFilter|ServiceEntry|(HTTP|GRPC|TCP|TLS)Route)\b`)

func configuresProxy(text []byte) bool {
	return skim.MentionsEnvoy(text) || mentionsMesh(text) || meshKind().Match(text)
}

// unrendered is a chart, kustomization or file of values, with those of its files that changed.
type unrendered struct {
	rendering.Need
	first result.Uncompared // the place of the first
	files []string
	key   string // set for values without a command: the changed key that needs the rendering
}

// reviewCheckout reports the changed charts and kustomizations that no rendering uses. It adds their files to reported,
// and returns the other changed files that no rendering uses.
func (c *Comparer) reviewCheckout(reported map[string]bool) (others []string) {
	if c.Checkout == nil || len(c.Checkout.Changed) == 0 {
		return nil
	}

	var scope checkout.Scope
	readings := readingsOf(slices.Concat(c.Old.Files, c.New.Files, c.Checkout.Built), &scope)
	for _, name := range slices.AppendSeq(slices.Clone(c.Checkout.Reported), maps.Keys(reported)) {
		readings[scope.RealPath(name)] = max(readings[scope.RealPath(name)], rendering.PartlyRead)
	}
	c.advisor = rendering.NewAdvisor(c.Checkout.Catalogs, configuresProxy, func(path string) rendering.Reading { return readings[path] }, c.New.Workspace.Uses)
	c.needsRendering = map[string]bool{}

	var found []*unrendered
	byPath := map[string]*unrendered{}
	for _, name := range c.Checkout.Changed {
		if c.New.Workspace.Uses(name) {
			c.noteUnusedTemplate(name)
			continue
		}

		understood := readings[scope.RealPath(name)] != rendering.Unread
		needs := c.advisor.Needs(name)
		inScope := c.Checkout.InScope(name)
		needs = slices.DeleteFunc(needs, func(n rendering.Need) bool { return !inScope && !slices.ContainsFunc(n.Dirs, c.Checkout.InScope) })
		if len(needs) == 0 && (understood || !inScope) {
			continue
		}

		at, differs := changeIn(c.Old, c.New, name)
		switch {
		case !differs:
			c.Report.ReadFiles++
			continue
		case len(needs) == 0:
			others = append(others, name)
		case c.Checkout.Gated:
			reported[name] = true
		}
		c.needsRendering[name] = len(needs) > 0
		switch {
		case understood:
		case len(needs) == 0 && kustomize.IsFile(name):
			c.Report.ReadFiles++
		default:
			c.unread = append(c.unread, name)
		}

		for _, need := range needs {
			if byPath[need.Path] == nil {
				byPath[need.Path] = &unrendered{Need: need, first: at}
				found = append(found, byPath[need.Path])
			}
			byPath[need.Path].files = append(byPath[need.Path].files, name)
		}
	}

	for _, u := range found {
		c.reportUnrendered(u)
	}
	return others
}

// noteUnusedTemplate names a changed template that the values of the renderings turn off.
func (c *Comparer) noteUnusedTemplate(name string) {
	if !slices.Concat(c.Old.Workspace.Renderings(), c.New.Workspace.Renderings()).Omit(name) {
		return
	}
	text, _ := c.New.Tree.ReadFile(context.Background(), name, input.DefaultMaxBytes) // it may have been removed
	if _, differs := changeIn(c.Old, c.New, name); differs && configuresProxy(text) {
		c.Notef(result.CodeNotCompared, "%s changed, but renders nothing with the given values", name)
	}
}

// evaluatedFiles returns the absolute paths of those files that were read as configuration.
func evaluatedFiles(files []*workspace.File) map[string]bool {
	paths := map[string]bool{}
	for _, f := range files {
		if f.IsConfiguration() {
			maps.Copy(paths, grouping.Set(result.FileNames(f), workspace.AbsPath))
		}
	}
	return paths
}

// readingsOf says by their real paths which files were read as configuration.
func readingsOf(files []*workspace.File, scope *checkout.Scope) map[string]rendering.Reading {
	readings := map[string]rendering.Reading{}
	for _, f := range files {
		if !f.IsConfiguration() {
			continue
		}

		for _, name := range result.FileNames(f) {
			reading := rendering.WhollyRead
			if name == f.Name && f.IsForeign() || f.LoadsKeysOf(name) {
				reading = rendering.PartlyRead
			}
			path := scope.RealPath(name)
			readings[path] = max(readings[path], reading)
		}
	}
	return readings
}

// changeIn returns the place at which a file first differs, and whether the difference can matter.
func changeIn(was, now *side.Index, name string) (at result.Uncompared, differs bool) {
	before, oldErr := was.Tree.ReadFile(context.Background(), name, input.DefaultMaxBytes)
	after, err := now.Tree.ReadFile(context.Background(), name, input.DefaultMaxBytes)
	at = result.Uncompared{Field: result.ReasonUnrendered, File: name, Line: 1, InOld: err != nil}
	if oldErr != nil || err != nil { // added, removed, or a link to a directory
		return at, true
	}
	at.Line = firstDifferentLine(before, after)
	return at, changedFile{name, before, after}.differs()
}

func (c *Comparer) reportUnrendered(u *unrendered) {
	arguments := grouping.Map(u.Commands, func(command string) string { return "--render " + cmdline.Quote(command) })
	how := phrase.List(arguments, phrase.Few)
	if len(arguments) <= phrase.Few {
		how = strings.Join(arguments, " ")
	}
	message := fmt.Sprintf("the %s %s changed, and no rendering uses it", u.Kind, result.TheSubject)
	if u.key != "" {
		message = fmt.Sprintf("the %s %s changes %s, and no rendering shows the effect", u.Kind, result.TheSubject, u.key)
		how = "a --render command that applies these values to their chart"
	}
	if !c.Checkout.Gated {
		c.Notef(result.CodeNotCompared, "%s; add %s", strings.ReplaceAll(message, result.TheSubject, u.Path), how)
		return
	}
	u.first.Text = "not rendered: " + phrase.List(u.files, phrase.Few)
	r := u.first.ReviewWith(u.Path, message, "it renders what you intend, or compare that with "+how, "to compare it, add "+how)
	r.NewFile = u.first.File
	c.unrendered[u.Path] = !c.Old.Unnamed[u.first.File] && !c.New.Unnamed[u.first.File]
	c.Add(r)
}

// reviewValues reports the changed values that reach a chart through a HelmRelease or an Application. It returns the
// other changed files without those.
func (c *Comparer) reviewValues(others []string) []string {
	if c.Checkout == nil {
		return others
	}

	outputs := slices.Concat(c.Old.Workspace.Renderings(), c.New.Workspace.Renderings())
	for _, name := range c.Checkout.Changed {
		used := c.New.Workspace.Uses(name)
		isReason := func(_ *result.Result, c *diff.Change) bool {
			return c.File == name && c.Kind == result.KindFile && c.Effect == diff.NotComputed
		}
		if c.needsRendering[name] || result.HasChange(c.Report.Results, isReason) {
			continue
		}

		// Kustomize prints a HelmRelease as it is, which shows nothing of its chart.
		shown := func(id k8s.ID) bool { return used && !outputs.Contain(id) }
		need, key := c.advisor.ReleaseNeed(name, shown)
		if key == "" {
			continue
		}
		if !c.Checkout.InScope(name) && !slices.ContainsFunc(need.Dirs, c.Checkout.InScope) {
			continue
		}

		at, _ := changeIn(c.Old, c.New, name)
		c.reportUnrendered(&unrendered{Need: need, first: at, files: []string{name}, key: key})
		others = slices.DeleteFunc(others, func(other string) bool { return other == name })
	}
	return others
}
