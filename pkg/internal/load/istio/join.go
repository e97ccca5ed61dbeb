package istio

import "slices"

// Join returns the objects of both lists.
func (u Unevaluated) Join(other Unevaluated) Unevaluated {
	all := Unevaluated{
		istio:     slices.Concat(u.istio, other.istio),
		orphans:   slices.Concat(u.orphans, other.orphans),
		foreign:   map[string][]*Object{},
		templates: slices.Concat(u.templates, other.templates),
		joined:    true,
	}
	for _, part := range []Unevaluated{u, other} {
		for controller, objects := range part.foreign {
			all.foreign[controller] = append(all.foreign[controller], objects...)
		}
	}
	return all
}
