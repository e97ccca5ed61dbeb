package impact

import (
	"context"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// proxyPair is the two versions of a proxy in a Kustomize build. Either may be nil.
type proxyPair struct{ old, new *workspace.BuiltProxy }

// buildPairs pairs the proxies of Kustomize builds.
type buildPairs struct {
	*division
	unpaired [2][]*workspace.BuiltProxy
	declared []proxyPair // those of one environment
	// converted has the environments that have a build on one side, and plain files on the other.
	converted []scopePair
	// isConverted has the plain files of those environments, which are no other build's version.
	isConverted [2]map[string]bool
}

// newBuildPairs leaves out the bases that an environment lists, because they are no proxies of their own.
func (d *division) newBuildPairs() *buildPairs {
	c := &buildPairs{division: d, isConverted: [2]map[string]bool{{}, {}}}
	for i, s := range d.sides {
		for _, p := range s.Built {
			if p.IsIncluded && slices.ContainsFunc(p.Environments(), func(name string) bool { return len(buildsOf(s, name)) > 0 }) {
				c.skip(p)
			} else {
				c.unpaired[i] = append(c.unpaired[i], p)
			}
		}
	}
	return c
}

// buildsOf returns the proxies that an environment deploys.
func buildsOf(s side.Side, environment string) []*workspace.BuiltProxy {
	return grouping.Where(s.Built, func(p *workspace.BuiltProxy) bool {
		return !p.IsIncluded && slices.Contains(p.Environments(), environment)
	})
}

// skip records the files of a proxy that needs no comparison.
func (c *buildPairs) skip(p *workspace.BuiltProxy) {
	if p.IsSelected {
		inv, _, _ := p.Load(context.Background()) // the proxies that are compared have the same errors
		c.compared = append(c.compared, inv.Files...)
	}
}

// takeOver pairs the only build of an environment with its other version. It reports whether that also covers the environment's
// plain files, as it does if they become the build or the reverse.
func (c *buildPairs) takeOver(e environment) bool {
	if e[0] == nil || e[1] == nil {
		return false
	}

	built := [2][]*workspace.BuiltProxy{buildsOf(c.sides[0], e[0].Environment), buildsOf(c.sides[1], e[1].Environment)}
	if len(built[0]) == 1 && len(built[1]) == 1 {
		c.declared = append(c.declared, proxyPair{built[0][0], built[1][0]})
		return false
	}

	for i, own := range built {
		if len(own) == 0 || len(built[1-i]) > 0 || e[1-i].IsEmpty() {
			continue
		}
		if len(own) > 1 || !c.hasOnlyKeys(e[i], own[0]) {
			return e[i].IsEmpty() // each build is then paired with its own files
		}

		if i == 0 { // the build got nothing from unlisted files, so what is there now has left it
			e[1].Borrowed = nil
		}

		var versions [2]loadable
		versions[i], versions[1-i] = own[0], e[1-i]
		c.take(e)
		maps.Copy(c.isConverted[1-i], grouping.Set(e[1-i].Names(), func(name string) string { return name }))
		c.unpaired[i] = slices.DeleteFunc(c.unpaired[i], func(p *workspace.BuiltProxy) bool { return p == own[0] })
		if own[0].IsSelected || e[1-i].IsSelected() {
			c.converted = append(c.converted, c.conversion(versions, e.names()))
		}
		return true
	}
	return false
}

// hasOnlyKeys reports whether all plain files of an environment are also read with its build.
func (c *buildPairs) hasOnlyKeys(plain *workspace.Scope, p *workspace.BuiltProxy) bool {
	keys := slices.Concat(p.OwnFiles(context.Background()), p.ServedFiles(context.Background()))
	return grouping.Every(plain.Files, func(name string) bool { return slices.Contains(keys, name) })
}

// conversion pairs a build with plain files.
func (c *buildPairs) conversion(versions [2]loadable, environments []string) scopePair {
	return scopePair{environments: environments, compare: func() (*result.Report, error) {
		sides, err := c.load(versions)
		if err != nil {
			return nil, err
		}
		return c.compareLoaded(versions, sides, c.options)
	}}
}

// scopePairs returns one for all proxies with the same keys.
func (c *buildPairs) scopePairs() []scopePair {
	all := c.converted
	for _, same := range grouping.By(c.pairs(), identitiesOf) {
		var environments []string
		for _, p := range same {
			environments = append(environments, p.environments()...)
		}

		if versions, isConverted := c.withPlainFiles(same); isConverted {
			all = append(all, c.conversion(versions, environments))
		} else {
			all = append(all, scopePair{environments: environments, compare: func() (*result.Report, error) { return c.compare(same) }})
		}
	}
	return all
}

// environments returns those that deploy either version, so that a change cannot move a proxy to a looser one.
func (p proxyPair) environments() (names []string) {
	for _, proxy := range []*workspace.BuiltProxy{p.old, p.new} {
		if proxy != nil && !proxy.IsIncluded {
			names = append(names, proxy.Environments()...)
		}
	}
	return names
}

// isDeployed is false for a base.
func (p proxyPair) isDeployed() bool {
	return p.old != nil && !p.old.IsIncluded || p.new != nil && !p.new.IsIncluded
}

// withPlainFiles returns the versions of equal proxies that only one side builds, if the other has their keys as plain files.
func (c *buildPairs) withPlainFiles(same []proxyPair) (versions [2]loadable, isConverted bool) {
	proxies := [2]*workspace.BuiltProxy{same[0].old, same[0].new}
	own := slices.IndexFunc(proxies[:], func(p *workspace.BuiltProxy) bool { return p != nil })
	if proxies[1-own] != nil || !slices.ContainsFunc(same, proxyPair.isDeployed) {
		return versions, false
	}

	keys, served := proxies[own].OwnFiles(context.Background()), proxies[own].ServedFiles(context.Background())
	isPlain := c.hasPlain[own]()
	isFree := func(name string) bool { return !c.isConverted[1-own][name] }
	if !slices.ContainsFunc(c.counterparts(own, keys), isFree) || slices.ContainsFunc(keys, func(name string) bool { return isPlain[name] }) {
		return versions, false
	}

	var e environment
	e[1-own] = c.plain[1-own].ScopeOf([][]string{c.counterparts(own, append(keys, served...))}, nil)
	c.take(e)
	maps.Copy(c.isScoped[own], grouping.Set(served, func(name string) string { return name }))
	versions[own], versions[1-own] = proxies[own], e[1-own]
	return versions, true
}

// compare compares the pairs that have the same keys, which is one comparison.
func (c *buildPairs) compare(pairs []proxyPair) (*result.Report, error) {
	proxies := [2]*workspace.BuiltProxy{pairs[0].old, pairs[0].new}
	var versions [2]loadable
	for i, p := range proxies {
		if p != nil {
			versions[i] = p
		}
	}
	sides, err := c.load(versions)
	if err != nil {
		return nil, err
	}

	isDeployed := slices.ContainsFunc(pairs, proxyPair.isDeployed)
	isRedundant := grouping.Every(proxies[:], func(p *workspace.BuiltProxy) bool { return p == nil || p.IsRedundant() })
	if isRedundant || proxies[1] == nil && !isDeployed {
		return &result.Report{}, nil
	}

	o := c.options
	o.OnlyRelatedNotes = true
	if proxies[0] != nil && proxies[1] != nil {
		o.Departures = proxies[1].DeparturesFrom(proxies[0], sides[0].Inventory, sides[1].Inventory)
		o.Separated = proxies[1].SeparatedFrom(context.Background(), proxies[0])
	}
	report, err := c.compareLoaded(versions, sides, o)
	if err != nil || isDeployed {
		return report, err
	}
	for _, r := range report.All() {
		doubtUndeployed(r, proxies[1])
	}
	return report, nil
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
func (c *buildPairs) pairs() (pairs []proxyPair) {
	place := func(s side.Side, p *workspace.BuiltProxy) string {
		if inside, err := filepath.Rel(s.Path, p.Dir); err == nil && c.options.Checkout == nil {
			return inside
		}
		return p.Dir
	}
	ownSteps := map[*workspace.BuiltProxy]string{}
	for _, s := range c.sides {
		maps.Copy(ownSteps, ownStepsOf(s.Built))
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
		func(_ side.Side, p *workspace.BuiltProxy) any { return [2]string{p.Object, ownSteps[p]} },
	}

	pairs = slices.Concat(c.declared, c.pairsAtOldPlaces())
	was := slices.DeleteFunc(c.unpaired[0], func(p *workspace.BuiltProxy) bool {
		return slices.ContainsFunc(pairs, func(known proxyPair) bool { return known.old == p })
	})
	now := slices.DeleteFunc(c.unpaired[1], func(p *workspace.BuiltProxy) bool {
		return slices.ContainsFunc(pairs, func(known proxyPair) bool { return known.new == p })
	})
	for _, keyOf := range stages {
		candidates := map[any][2][]*workspace.BuiltProxy{}
		for i, s := range []side.Side{c.sides[0], c.sides[1]} {
			for _, p := range [][]*workspace.BuiltProxy{was, now}[i] {
				both := candidates[keyOf(s, p)]
				both[i] = append(both[i], p)
				candidates[keyOf(s, p)] = both
			}
		}

		isPaired := map[*workspace.BuiltProxy]bool{}
		for _, p := range now {
			if both := candidates[keyOf(c.sides[1], p)]; len(both[0]) == 1 && len(both[1]) == 1 {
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

// ownStepsOf returns the directories in the path of each proxy that are not in those of all, such as prod in sites/prod/proxy.
func ownStepsOf(proxies []*workspace.BuiltProxy) map[*workspace.BuiltProxy]string {
	proxies = grouping.Where(proxies, func(p *workspace.BuiltProxy) bool { return !p.IsIncluded })
	stepsOf := func(p *workspace.BuiltProxy) []string { return strings.Split(filepath.ToSlash(p.Dir), "/") }

	counts := map[string]int{}
	for _, p := range proxies {
		for _, step := range grouping.Distinct(stepsOf(p)) {
			counts[step]++
		}
	}

	own := map[*workspace.BuiltProxy]string{}
	for _, p := range proxies {
		own[p] = path.Join(grouping.Where(stepsOf(p), func(step string) bool { return counts[step] < len(proxies) })...)
	}
	return own
}

// pairsAtOldPlaces is pairAtOldPaths for builds. It pairs one that an environment no longer lists with what is still in its place.
func (c *buildPairs) pairsAtOldPlaces() (pairs []proxyPair) {
	for _, moved := range c.declared {
		for _, p := range c.unpaired[1] {
			isInPlace := p.Dir == moved.old.Dir && p.Object == moved.old.Object
			if isInPlace && !p.IsIncluded && len(p.Environments()) == 0 {
				pairs = append(pairs, proxyPair{moved.old, p})
			}
		}
	}
	return pairs
}

// removed leaves out the proxies that another build still has, and those whose kustomization no longer parses, which is a fault.
func (c *buildPairs) removed(unpaired []*workspace.BuiltProxy) (pairs []proxyPair) {
	content := func(p *workspace.BuiltProxy) [2]any { return [2]any{p.Object, p.Digest()} }
	remains := grouping.Set(c.sides[1].Built, content)
	for _, p := range unpaired {
		isUnknown := c.options.Checkout != nil && c.sides[1].IsUnknown(p.Dir)
		if !remains[content(p)] && !isUnknown {
			pairs = append(pairs, proxyPair{old: p})
		}
	}
	return pairs
}

// added leaves out the proxies with the same configuration as one that was deployed before.
func (c *buildPairs) added(unpaired []*workspace.BuiltProxy) (pairs []proxyPair) {
	wasDeployed := map[uint64]bool{}
	for _, p := range c.sides[0].Built {
		wasDeployed[p.Digest()] = wasDeployed[p.Digest()] || p.IsDeployed
	}
	for _, p := range unpaired {
		if !wasDeployed[p.Digest()] {
			pairs = append(pairs, proxyPair{new: p})
		} else {
			c.skip(p)
		}
	}
	return pairs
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
