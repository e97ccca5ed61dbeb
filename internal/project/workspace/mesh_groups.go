package workspace

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file decides which renderings can be in one Kubernetes cluster, so that their objects are translated together.

// meshGroup is the renderings of one imaginary cluster.
type meshGroup struct {
	// Name is empty if there is only one group.
	Name    string
	Outputs rendering.Outputs
	// Incomplete is set if one of its renderings could not be made, which only the old side of a comparison tolerates.
	Incomplete bool
}

// meshScanner returns the objects in a text, or nil.
type meshScanner func(name string, data []byte) *istio.Manifest

// meshGroupsOf groups some renderings. other are those of the other side of a comparison.
// Each group takes as many as fit together, and prefers those that no earlier group has.
func meshGroupsOf(outputs, other rendering.Outputs, read meshScanner) []*meshGroup {
	units := inseparableUnits(outputs)
	exclude := exclusions(other, read)

	var all []*meshGroup
	var placed []rendering.Outputs
	for len(units) > 0 || len(all) == 0 {
		e := &meshGroup{}
		candidates := slices.Concat(units, placed)
		units = nil
		for i, unit := range candidates {
			fits := !slices.ContainsFunc(unit, func(a *rendering.Output) bool {
				return slices.ContainsFunc(e.Outputs, func(b *rendering.Output) bool { return exclude(a, b) })
			})
			isNew := !slices.ContainsFunc(placed, func(other rendering.Outputs) bool { return other[0] == unit[0] })
			if fits {
				e.Outputs = append(e.Outputs, unit...)
			}
			switch {
			case isNew && fits:
				placed = append(placed, candidates[i])
			case isNew:
				units = append(units, unit)
			}
		}
		all = append(all, e)
	}

	nameGroups(all)
	return all
}

// inseparableUnits groups the renderings that have the same name of an environment. One without a name is a unit of its own.
func inseparableUnits(outputs rendering.Outputs) (units []rendering.Outputs) {
	for _, out := range outputs {
		i := slices.IndexFunc(units, func(unit rendering.Outputs) bool { return unit[0].Environment == out.Environment })
		if i < 0 || out.Environment == "" {
			i = len(units)
			units = append(units, nil)
		}
		units[i] = append(units[i], out)
	}
	return units
}

// exclusions returns a function that reports whether two renderings belong to different environments. It also goes by the other
// side of a comparison, so that both sides have the same environments.
func exclusions(other rendering.Outputs, read meshScanner) func(a, b *rendering.Output) bool {
	scanned := map[*rendering.Output]*istio.Manifest{}
	scan := func(out *rendering.Output) *istio.Manifest {
		if _, known := scanned[out]; !known && out != nil {
			scanned[out] = read(out.Name, out.Data)
		}
		return scanned[out]
	}
	return func(a, b *rendering.Output) bool {
		if a.Environment != "" && b.Environment != "" {
			return a.Environment != b.Environment
		}
		return conflict(scan(a), scan(b)) || conflict(scan(other.Named(a.Name)), scan(other.Named(b.Name)))
	}
}

// conflict reports whether two manifests, either of which may be nil, define the same Service, workload or rule differently.
func conflict(a, b *istio.Manifest) bool {
	if a == nil || b == nil {
		return false
	}

	idOf := func(m *istio.Manifest, o *istio.Object) k8s.ID {
		id := o.ID
		id.Namespace = cmp.Or(id.Namespace, m.Treatment.Namespace)
		return id
	}
	specs := map[k8s.ID]document.Node{}
	for _, o := range a.Objects {
		isRule := o.Group == "networking.istio.io" || o.Group == "gateway.networking.k8s.io"
		isWorkload := o.HasPods() && o.Kind != "Pod" // a Pod in a chart is usually its test
		if isRule || isWorkload || o.Is("", "Service") {
			specs[idOf(a, o)] = k8s.Child(o.Node, "spec")
		}
	}

	return slices.ContainsFunc(b.Objects, func(o *istio.Object) bool {
		spec, defined := specs[idOf(b, o)]
		return defined && len(k8s.Compare(spec, k8s.Child(o.Node, "spec"))) > 0
	})
}

// nameGroups names each of several environments after the renderings that not all of them have.
func nameGroups(all []*meshGroup) {
	for _, e := range all {
		var names []string
		for _, out := range e.Outputs {
			e.Incomplete = e.Incomplete || out.Excused != nil
			if slices.ContainsFunc(all, func(other *meshGroup) bool { return !slices.Contains(other.Outputs, out) }) {
				names = append(names, cmp.Or(out.Environment, path.Base(out.Name)))
			}
		}
		e.Name = strings.Join(slices.Compact(names), "+")
	}
}
