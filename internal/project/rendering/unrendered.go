package rendering

import "slices"

// Unrendered returns the files that belong to a Kustomize component or overlay which no command renders, although a command
// renders its base. With --render 'kustomize build prod', these are the files of the overlay staging.
func (outputs Outputs) Unrendered(files []string) []string {
	if len(outputs) == 0 || len(files) == 0 {
		return nil
	}
	catalog := outputs[0].uses.catalog
	isUsedBase := func(b *bundle) bool { return !b.isChart() && !b.isComponent() && outputs.Use(b.kustomization.File) }
	var dependent, whole []*bundle
	for _, b := range catalog.all() {
		switch {
		case b.isChart():
		case b.isComponent(), slices.ContainsFunc(withIncluded(b), isUsedBase):
			dependent = append(dependent, b)
		default:
			whole = append(whole, b)
		}
	}
	whole = withIncluded(whole...)
	return slices.DeleteFunc(slices.Clone(files), func(name string) bool {
		path := resolve(catalog.cwd, name)
		has := func(b *bundle) bool { return b.has(path) }
		return outputs.Use(name) || !slices.ContainsFunc(dependent, has) || slices.ContainsFunc(whole, has)
	})
}

// Unlisted returns the files that lie in or below the directory of a rendered kustomization, but that no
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
		if slices.ContainsFunc(bundles, func(b *bundle) bool { return b.has(path) }) {
			return true
		}

		home := innermost(bundles, path)
		inRenderedKustomization := home != nil && !home.isChart() && outputs.Use(home.kustomization.File)
		return !inRenderedKustomization || !catalog.isFile(path)
	})
}
