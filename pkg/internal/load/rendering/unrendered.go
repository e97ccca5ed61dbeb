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
