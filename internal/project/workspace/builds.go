package workspace

import (
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/buildkeys"
	"github.com/edsctl/edsctl/internal/project/kustomize"
)

// Each kustomization is an environment. This file finds the proxies in their builds, and selects those that concern the inputs.

// builds has the kustomizations of the project, as one run sees them.
type builds struct {
	w       *Workspace
	inputs  map[string]*input.File    // by real path
	listed  []*input.File             // the same, in their order
	isBase  map[*kustomize.Build]bool // see findBases
	all     []*kustomize.Build
	proxies []*BuiltProxy
	index   *buildkeys.Index
	harmed  map[findingPlace][]string // the builds that have each error
	reader  *kustomize.Reader
	groups  map[string]*keyGroup // by signature
	serving serving

	keys      keyUses
	inputUses map[string]fileUse // by name
	setAside  []*input.File      // the inputs that are whole keys, which a bootstrap outside the builds may still load
}

// BuiltProxy is one proxy of a Kustomize build, or the Envoy configuration that a build has without a bootstrap.
type BuiltProxy struct {
	// Dir is that of the kustomization.
	Dir string
	// Object names the ConfigMap or Secret with the bootstrap as the build does, and FirstName as its generator or manifest does.
	Object, FirstName string
	// IsSelected is set if an input is its kustomization or one of its files.
	IsSelected bool
	// IsIncluded is set if its own build is deployed only through others, whatever those with the same keys are.
	IsIncluded bool

	build     *kustomize.Build
	unapplied []*kustomize.Edit
	supplied  map[string][]string // nil until SuppliedAs needs it
	*keyGroup
}

// keyGroup is the keys of a proxy. The builds that have the same ones share it, so that it is loaded once.
type keyGroup struct {
	buildkeys.Set
	builds *builds
	served *servedFiles // nil if Keys has none

	dirs []string // of the builds that are no bases, or else of all
	// IsDeployed is unset if only bases have the keys.
	IsDeployed bool
	// isWhole is set if an input is the kustomization of such a build, which selects all its files.
	isWhole bool
	loaded  *loadedGroup
}

// findBuilds evaluates the kustomizations of the project. Call serve and selectProxies next.
func (w *Workspace) findBuilds(ctx context.Context, args []string, inputs []*input.File) *builds {
	b := &builds{w: w, inputs: map[string]*input.File{}, groups: map[string]*keyGroup{}}
	b.index = buildkeys.NewIndex(buildkeys.Files{NameOf: b.nameOf, IsExcluded: b.isExcluded, Read: w.readRegular})
	inputs = slices.DeleteFunc(slices.Clone(inputs), func(in *input.File) bool { return !w.isFileInput(in.Name) })

	b.reader = kustomize.NewReader(kustomize.Options{Tree: w.config.Input.Tree, Checkout: w.checkoutOfBuild, MaxBytes: w.config.Input.MaxBytes})
	b.all = b.reader.Builds(w.kustomizationsAround(ctx, b.reader, args, inputs))
	b.all = slices.DeleteFunc(b.all, func(build *kustomize.Build) bool { return w.Uses(build.File) })
	if len(b.all) == 0 {
		return b
	}

	b.listed = inputs
	for _, in := range slices.Backward(inputs) {
		b.inputs[w.scope.RealPath(in.Name)] = in
	}

	b.isBase = b.findBases(args)
	for _, build := range b.all {
		for _, p := range b.index.Proxies(build) {
			b.addProxy(build, p)
		}
	}
	return b
}

// findBases returns the builds that are deployed only through those that include them. One that overrides the configuration of
// another is an environment itself, unless the settings list it together with one that includes it.
func (b *builds) findBases(args []string) map[*kustomize.Build]bool {
	isNamed := grouping.Set(args, b.w.scope.RealPath)
	isPart := map[*kustomize.Build]bool{}
	projects := b.w.ownProjects()
	for _, e := range projects.Environments() {
		paths := projects.PathsOf(e.Name)
		listed := grouping.Where(b.all, func(build *kustomize.Build) bool { return slices.Contains(paths, build.Dir) })
		for _, build := range listed {
			if slices.ContainsFunc(listed, func(other *kustomize.Build) bool { return includes(other, build) }) {
				isPart[build] = true
			} else {
				isNamed[build.Dir] = true
			}
		}
	}

	isBase := map[*kustomize.Build]bool{}
	for _, build := range b.all {
		if build.IsIncluded && !isNamed[build.Dir] && !isNamed[build.File] {
			isBase[build] = isPart[build] || !b.index.OverridesConfiguration(build)
		}
	}
	return isBase
}

func includes(outer, inner *kustomize.Build) bool {
	return slices.ContainsFunc(outer.Includes, func(next *kustomize.Build) bool { return next == inner || includes(next, inner) })
}

func (w *Workspace) isFileInput(name string) bool {
	return name != input.Stdin && w.config.External[name] == nil && w.config.Documents[name] == nil && w.config.Renderings.Named(name) == nil
}

// checkoutOfBuild confines a kustomization. Outside git, an overlay's base may be anywhere in the project.
func (w *Workspace) checkoutOfBuild(file string) string {
	if project := w.scope.Abs(w.scope.Project()); !w.scope.InRepository(file) && w.isBelow(project, file) {
		return project
	}
	return w.scope.Of(file)
}

// nameOf returns the name by which reports call a file.
func (b *builds) nameOf(realPath string) string {
	if in := b.inputs[realPath]; in != nil {
		return in.Name
	}
	return b.w.relativeName(realPath)
}

func (b *builds) isExcluded(realPath string) bool {
	return b.inputs[realPath] == nil && b.w.isInExcluded(b.nameOf(realPath))
}

func (b *builds) addProxy(build *kustomize.Build, p buildkeys.Proxy) {
	if b.groups[p.Signature] == nil {
		b.groups[p.Signature] = &keyGroup{Set: p.Set, builds: b}
	}
	b.proxies = append(b.proxies, &BuiltProxy{
		Dir: b.dirName(build), Object: p.Object, FirstName: p.FirstName, IsIncluded: b.isBase[build],
		build: build, unapplied: p.Unapplied, keyGroup: b.groups[p.Signature],
	})
}

// addToGroup tells the keys of a proxy that its build has them.
func (b *builds) addToGroup(p *BuiltProxy) {
	g, isDeployed := p.keyGroup, !p.IsIncluded
	if isDeployed && !g.IsDeployed {
		g.IsDeployed, g.dirs = true, nil
	}
	if isDeployed == g.IsDeployed {
		g.dirs = append(g.dirs, p.Dir)
	}
	g.isWhole = g.isWhole || b.isInput(p.build)
}

func (b *builds) isInput(build *kustomize.Build) bool {
	return b.inputs[b.w.scope.RealPath(build.File)] != nil
}

func (b *builds) dirName(build *kustomize.Build) string {
	return path.Dir(filepath.ToSlash(b.nameOf(build.File)))
}

// selectProxies loads the proxies that may use an input, and selects those that do.
func (b *builds) selectProxies(ctx context.Context) {
	if len(b.proxies) == 0 {
		return
	}
	for _, p := range b.proxies {
		b.addToGroup(p)
	}

	needsKustomization := !b.w.usesBuilds()
	baseNames := map[string]bool{}
	for file := range b.inputs {
		baseNames[filepath.Base(file)] = true
	}

	var candidates []*keyGroup
	for _, g := range grouping.Distinct(grouping.Map(b.proxies, func(p *BuiltProxy) *keyGroup { return p.keyGroup })) {
		if g.isWhole || !needsKustomization && g.mayUse(baseNames) {
			candidates = append(candidates, g)
		}
	}
	parallel.For(len(candidates), 0, func(i int) { candidates[i].load(ctx) })

	for _, p := range b.proxies {
		usesInput := !needsKustomization && p.loaded != nil && len(p.loaded.inputs) > 0
		p.IsSelected = b.isInput(p.build) || usesInput
	}
	if needsKustomization {
		b.proxies = slices.DeleteFunc(b.proxies, func(p *BuiltProxy) bool { return !p.IsSelected })
	}
	b.keys = b.allKeys()
	b.inputUses = b.keys.ofInputs(b.selected())
}

// mayUse reports whether an input is a key, or has the name of a file that a key refers to.
func (g *keyGroup) mayUse(baseNames map[string]bool) bool {
	for _, keys := range append(slices.Collect(maps.Values(g.ByName)), g.Keys) {
		for _, key := range keys {
			refersToInput := slices.ContainsFunc(key.References, func(file string) bool { return baseNames[path.Base(file)] && g.ByName[path.Base(file)] == nil })
			if g.builds.inputs[key.File] != nil || refersToInput {
				return true
			}
		}
	}
	return false
}

// selected returns the keys of the selected proxies, each once.
func (b *builds) selected() (groups []*keyGroup) {
	for _, p := range b.proxies {
		if p.IsSelected {
			groups = append(groups, p.keyGroup)
		}
	}
	return grouping.Distinct(groups)
}
