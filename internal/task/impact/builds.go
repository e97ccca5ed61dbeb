package impact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/internal/task/impact/match"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// proxyPair is the two versions of a proxy in a Kustomize build. Either may be nil.
type proxyPair struct{ old, new *workspace.BuiltProxy }

// compareBuilds compares each proxy of a Kustomize build with its other version, and then the other inputs.
func compareBuilds(before, after side.Side, o match.Options) (*result.Report, error) {
	hasBuilds := len(before.Built)+len(after.Built) > 0
	if !hasBuilds || !before.Whole || !after.Whole {
		return compareParts(before, after, o)
	}

	if o.Meshes == nil {
		o.Meshes = compareMeshes(before, after)
	}
	c := &buildComparison{before: before, after: after, options: o}
	c.rest = [2]*workspace.Inventory{before.OtherInputs(), after.OtherInputs()}
	for _, pairs := range grouping.By(c.pairs(), identitiesOf) {
		if err := c.compare(pairs); err != nil {
			return nil, err
		}
	}

	if o.Checkout != nil {
		o.Checkout = new(*o.Checkout)
		o.Checkout.Built, o.Checkout.Reported = c.files, c.referenced
	}
	all, err := compareParts(narrowed(before, c.rest[0]), narrowed(after, c.rest[1]), o)
	if err != nil {
		return nil, err
	}
	c.addTo(all)
	return all, nil
}

// buildComparison collects the reports of the proxies.
type buildComparison struct {
	before, after side.Side
	options       match.Options
	rest          [2]*workspace.Inventory

	reports    []*result.Report
	files      []*workspace.File // of both sides
	referenced []string          // the changed files, such as scripts, that have a result
}

func identitiesOf(p proxyPair) (identities [2]string) {
	for i, proxy := range []*workspace.BuiltProxy{p.old, p.new} {
		if proxy != nil {
			identities[i] = proxy.Identity()
		}
	}
	return identities
}

// pairs returns the selected proxies with their other versions. An overlay may be moved, or rename its objects.
func (c *buildComparison) pairs() (pairs []proxyPair) {
	place := func(s side.Side, p *workspace.BuiltProxy) string {
		if inside, err := filepath.Rel(s.Path, p.Dir); err == nil && c.options.Checkout == nil {
			return inside
		}
		return p.Dir
	}
	stages := []func(side.Side, *workspace.BuiltProxy) any{
		func(s side.Side, p *workspace.BuiltProxy) any { return [2]string{place(s, p), p.Object} },
		func(s side.Side, p *workspace.BuiltProxy) any { return [2]any{place(s, p), p.Identity()} },
		func(s side.Side, p *workspace.BuiltProxy) any { return [2]string{place(s, p), p.FirstName} },
		func(s side.Side, p *workspace.BuiltProxy) any { return place(s, p) },
		func(_ side.Side, p *workspace.BuiltProxy) any { return [2]any{p.Object, filepath.Base(p.Dir)} },
		func(_ side.Side, p *workspace.BuiltProxy) any { return p.Object },
		func(_ side.Side, p *workspace.BuiltProxy) any { return [2]any{p.Digest(), filepath.Base(p.Dir)} },
		func(_ side.Side, p *workspace.BuiltProxy) any { return p.Digest() },
	}

	was, now := slices.Clone(c.before.Built), slices.Clone(c.after.Built)
	for _, keyOf := range stages {
		candidates := map[any][2][]*workspace.BuiltProxy{}
		for i, s := range []side.Side{c.before, c.after} {
			for _, p := range [][]*workspace.BuiltProxy{was, now}[i] {
				both := candidates[keyOf(s, p)]
				both[i] = append(both[i], p)
				candidates[keyOf(s, p)] = both
			}
		}

		isPaired := map[*workspace.BuiltProxy]bool{}
		for _, p := range now {
			if both := candidates[keyOf(c.after, p)]; len(both[0]) == 1 && len(both[1]) == 1 {
				pairs = append(pairs, proxyPair{both[0][0], p})
				isPaired[both[0][0]], isPaired[p] = true, true
			}
		}
		was = slices.DeleteFunc(was, func(p *workspace.BuiltProxy) bool { return isPaired[p] })
		now = slices.DeleteFunc(now, func(p *workspace.BuiltProxy) bool { return isPaired[p] })
	}

	pairs = slices.Concat(pairs, c.removed(was), c.added(now))
	return slices.DeleteFunc(pairs, func(p proxyPair) bool {
		return (p.old == nil || !p.old.IsSelected) && (p.new == nil || !p.new.IsSelected)
	})
}

// removed leaves out the proxies that another build still has, and those whose kustomization no longer parses, which is a fault.
func (c *buildComparison) removed(unpaired []*workspace.BuiltProxy) (pairs []proxyPair) {
	content := func(p *workspace.BuiltProxy) [2]any { return [2]any{p.Object, p.Digest()} }
	remains := grouping.Set(c.after.Built, content)
	for _, p := range unpaired {
		isUnknown := c.options.Checkout != nil && c.after.IsUnknown(p.Dir)
		if !remains[content(p)] && !isUnknown {
			pairs = append(pairs, proxyPair{old: p})
		}
	}
	return pairs
}

// added leaves out the proxies with the same configuration as one that was deployed before.
func (c *buildComparison) added(unpaired []*workspace.BuiltProxy) (pairs []proxyPair) {
	wasDeployed := map[uint64]bool{}
	for _, p := range c.before.Built {
		wasDeployed[p.Digest()] = wasDeployed[p.Digest()] || p.IsDeployed
	}
	for _, p := range unpaired {
		if !wasDeployed[p.Digest()] {
			pairs = append(pairs, proxyPair{new: p})
		} else if p.IsSelected {
			inv, _, _ := p.Load(context.Background()) // its original has the same errors
			c.files = append(c.files, inv.Files...)
		}
	}
	return pairs
}

// compare compares the pairs that have the same keys, which is one comparison.
func (c *buildComparison) compare(pairs []proxyPair) error {
	proxies := [2]*workspace.BuiltProxy{pairs[0].old, pairs[0].new}
	sides := [2]side.Side{c.before, c.after}
	isDeployed := slices.ContainsFunc(pairs, func(p proxyPair) bool { return p.old != nil && !p.old.IsIncluded || p.new != nil && !p.new.IsIncluded })
	isRedundant := true
	var errs []error
	for i, p := range proxies {
		sides[i].Inventory = &workspace.Inventory{}
		if p != nil {
			var err error
			sides[i].Inventory, sides[i].Workspace, err = p.Load(context.Background())
			errs = append(errs, err)
			c.files = append(c.files, sides[i].Files...)
			isRedundant = isRedundant && p.IsRedundant()
		}
	}
	if isRedundant || c.joinsOtherInputs(proxies, sides) || proxies[1] == nil && !isDeployed {
		return nil
	}
	if err := onlyReadErrors(errs); err != nil {
		return err
	}

	o := c.options
	o.Submodules, o.OnlyRelatedNotes = nil, true
	if o.Checkout != nil {
		o.Checkout = o.Checkout.WithoutChanges()
	}
	report, err := compareSides(sides[0], sides[1], o)
	if err != nil {
		return err
	}

	for _, r := range report.All() {
		if !isDeployed {
			doubtUndeployed(r, proxies[1])
		}
		if !r.Same() && r.Changes[0].Field == result.ReasonReferencedFile {
			c.referenced = append(c.referenced, r.OldFile, r.NewFile)
		}
	}
	c.reports = append(c.reports, report)
	return nil
}

// onlyReadErrors leaves out the text that cannot be decoded, which the comparison reports.
func onlyReadErrors(errs []error) error {
	if err, ok := errors.AsType[*workspace.ReadError](errors.Join(errs...)); ok {
		return err
	}
	return nil
}

// joinsOtherInputs handles a proxy whose files are no keys in the other version. It is compared with the other inputs.
func (c *buildComparison) joinsOtherInputs(proxies [2]*workspace.BuiltProxy, sides [2]side.Side) bool {
	own := slices.IndexFunc(proxies[:], func(p *workspace.BuiltProxy) bool { return p != nil })
	if proxies[1-own] != nil {
		return false
	}

	isIn := func(inv *workspace.Inventory) bool {
		read := map[string]bool{}
		for _, f := range inv.Files {
			if side.IsConfiguration(f) {
				read[f.Name], read[string(f.Data)] = true, true
			}
		}
		return slices.ContainsFunc(sides[own].Roots(), func(f *workspace.File) bool {
			return side.IsConfiguration(f) && !proxies[own].IsServed(f.Name) && (read[f.Name] || len(f.Data) > 0 && read[string(f.Data)])
		})
	}
	if !isIn(c.rest[1-own]) || isIn(c.rest[own]) {
		return false
	}

	c.rest[own] = c.rest[own].With(sides[own].Inventory)
	return true
}

// doubtUndeployed lowers the harm in a build that others include to a review. A mistake within one file still fails.
func doubtUndeployed(r *result.Result, p *workspace.BuiltProxy) {
	isMistake := func(reason result.Reason) bool {
		return reason.Kind == result.ReasonRejected && reason.Level == result.Fail && p.HasOwnError(reason.File)
	}
	if r.Doubt == "" && !slices.ContainsFunc(r.Reasons, isMistake) && !(r.IsRejected() && p.HasOwnError(r.NewFile)) {
		r.Doubt = fmt.Sprintf("%s is deployed only through its overlays", phrase.List(p.Dirs(), phrase.Few))
	}
}

// addTo adds the results of the proxies to those of the other inputs. What several have is reported once, without a doubt if it can be.
func (c *buildComparison) addTo(all *result.Report) {
	keyOf := func(r *result.Result) string {
		plain := *r
		plain.Doubt = ""
		return r.OldFile + r.NewFile + contentOf(&plain)
	}
	known := map[string]*result.Result{}
	fresh := func(results []*result.Result) []*result.Result {
		return slices.DeleteFunc(results, func(r *result.Result) bool {
			key := keyOf(r)
			first := known[key]
			if first == nil {
				known[key] = r
			} else if r.Doubt == "" {
				first.Doubt = ""
			}
			return first != nil
		})
	}
	for _, r := range all.All() {
		known[keyOf(r)] = r
	}

	changed := map[string]bool{}
	for _, report := range c.reports {
		all.Results = append(all.Results, fresh(report.Results)...)
		all.Other = append(all.Other, fresh(report.Other)...)
		all.Notes = append(all.Notes, report.Notes...)
		all.ChangedFiles = append(all.ChangedFiles, report.ChangedFiles...)
		all.SetAside = append(all.SetAside, report.SetAside...)
		all.Warnings = append(all.Warnings, report.Warnings...)
		maps.Copy(all.LastLines, report.LastLines)
		for _, p := range report.ChangedFiles {
			if f := cmp.Or(p.New, p.Old); side.IsConfiguration(f) {
				changed[f.Name] = true
			}
		}
	}
	all.ReadFiles += len(changed)
	all.Notes = grouping.Distinct(all.Notes)
}

// addBuildFaults adds a result for each fault that a build did not have before, also under another name.
func addBuildFaults(report *result.Report, before, after side.Side, o match.Options) {
	faults := after.BuildFaults()
	if len(faults) == 0 || !o.ComparesAll() {
		return
	}

	isOld := map[[2]string]bool{}
	for _, f := range before.BuildFaults() {
		isOld[[2]string{f.Message, f.Dir}] = true
		if o.Checkout == nil || !after.HasBuild(f.Dir) {
			isOld[[2]string{f.Message}] = true
		}
	}
	existed := func(file string) bool {
		_, err := before.Tree.Stat(file)
		return err == nil
	}
	faults = slices.DeleteFunc(faults, func(f workspace.BuildFault) bool {
		mayBeRenamed := o.Checkout == nil || !before.HasBuild(f.Dir)
		isCertain := !f.IsUncertain || f.Missing != "" && existed(f.Missing)
		return !isCertain || f.Severity < diag.Warning || isOld[[2]string{f.Message, f.Dir}] || mayBeRenamed && isOld[[2]string{f.Message}]
	})

	for _, f := range workspace.JoinFaults(faults) {
		at := diff.Change{Kind: result.KindFile, Field: f.Rule, Text: f.Message, Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line}
		reason := result.NewReason(f.Rule, f.File, at, f.Message+" ["+f.Rule+"]")
		switch {
		case f.Severity != diag.Error:
			reason = reason.ForReview("this build is not deployed as it is")
		case f.IsUncertain && !mayBeForProxy(before.Tree, f.Missing):
			reason = reason.ForReview("a step before Kustomize writes that file")
		}
		reason.Display.Advice = f.Hint

		r := result.New(f.File, "", f.File, at)
		r.AddReason(reason)
		report.Results = append(report.Results, r)
	}
}

// mayBeForProxy is false for a file, such as a Secret, that has neither Envoy's configuration nor a workload.
func mayBeForProxy(tree input.Tree, name string) bool {
	text, err := tree.ReadFile(context.Background(), name, input.DefaultMaxBytes)
	return err != nil || skim.MentionsEnvoy(text) || skim.ContainsAny(text, "containers", "cluster_name", "clusterName")
}
