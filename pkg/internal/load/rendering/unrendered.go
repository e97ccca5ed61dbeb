package rendering

import "slices"

// Unrendered returns those of some files that mean nothing apart from a rendering that none of the commands makes. They belong
// to a Kustomize component, or to an overlay of which a command uses a part, such as the base.
func (outputs Outputs) Unrendered(files []string) []string {
	if len(outputs) == 0 || len(files) == 0 {
		return nil
	}
	catalog := outputs[0].uses.catalog
	isUsedBase := func(b *bundle) bool { return !b.isChart() && !b.isComponent && outputs.Use(b.kustomization) }
	var dependent, whole []*bundle
	for _, b := range catalog.all() {
		switch {
		case b.isChart():
		case b.isComponent, slices.ContainsFunc(withIncluded(b), isUsedBase):
			dependent = append(dependent, b)
		default:
			whole = append(whole, b)
		}
	}
	whole = withIncluded(whole...)
	return slices.DeleteFunc(slices.Clone(files), func(name string) bool {
		path := resolve(catalog.cwd, name)
		has := func(b *bundle) bool {
			_, found := b.files[path]
			return found
		}
		return outputs.Use(name) || !slices.ContainsFunc(dependent, has) || slices.ContainsFunc(whole, has)
	})
}

// Unlisted returns those of some files that lie in or below the directory of a rendered kustomization, but that no
// kustomization lists. The innermost chart or kustomization around a file decides.
func (outputs Outputs) Unlisted(files []string) []string {
	if len(outputs) == 0 || len(files) == 0 {
		return nil
	}
	catalog := outputs[0].uses.catalog
	bundles := withIncluded(catalog.all()...)
	return slices.DeleteFunc(slices.Clone(files), func(name string) bool {
		paths := catalog.spellings(name)
		path := paths[len(paths)-1]
		var home *bundle
		for _, b := range bundles {
			if _, listed := b.files[path]; listed {
				return true
			}
			if isWithin(b.dir, path) && (home == nil || isWithin(home.dir, b.dir)) {
				home = b
			}
		}
		return home == nil || home.isChart() || !outputs.Use(home.kustomization) || !catalog.isFile(path)
	})
}

// Patches returns those of some files that kustomizations list as patches and as nothing else.
func (c *Catalog) Patches(files []string) []string {
	onlyPatch := map[string]bool{}
	for _, b := range withIncluded(c.all()...) {
		for path, r := range b.files {
			soFar, seen := onlyPatch[path]
			onlyPatch[path] = r == rolePatch && (soFar || !seen)
		}
	}
	if len(onlyPatch) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(files), func(name string) bool {
		paths := c.spellings(name)
		return !onlyPatch[paths[len(paths)-1]]
	})
}
