package plan

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

// Unreadable is a file whose resources are not known.
type Unreadable struct {
	File     string
	Mentions func(name string) bool
}

// withdrawLastResorts removes those for which an unreadable file may have a nearer partner.
func (x *index) withdrawLastResorts(all *pairs) {
	if len(x.unreadable) == 0 {
		return
	}

	isHidden := func(a, b *item, name string, e deployment.Evidence) bool {
		if e.Origin != deployment.LastResort || b == nil {
			return false
		}
		apart := nearnessOf(a.at, b.at)
		return slices.ContainsFunc(x.unreadable, func(f Unreadable) bool {
			at := x.positionOf(f.File)
			isNearer := nearnessOf(a.at, at).compare(apart) > 0 || nearnessOf(b.at, at).compare(apart) > 0
			return isNearer && f.Mentions(name)
		})
	}
	isUseHidden := func(u use) bool { return isHidden(u.cluster, u.hosts, u.cluster.service, u.Evidence) }

	all.links = slices.DeleteFunc(all.links, func(l link) bool {
		return isUseHidden(l.use) || isHidden(l.routes, l.hosts, l.cluster.name, l.evidence)
	})
	for i, u := range all.uses {
		if isUseHidden(u) {
			all.uses[i] = use{cluster: u.cluster}
		}
	}
}
