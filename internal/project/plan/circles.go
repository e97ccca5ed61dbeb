package plan

import "github.com/edsctl/edsctl/internal/model/deployment"

// circles numbers the files, with one number for all that are linked or lie in one directory. A last resort does not count.
func (x *index) circles(all pairs) map[string]int {
	parents := make([]int, len(x.items))
	for i := range parents {
		parents[i] = i
	}
	top := func(i *item) int {
		at := i.order
		for parents[at] != at {
			parents[at] = parents[parents[at]]
			at = parents[at]
		}
		return at
	}
	join := func(a, b *item) { parents[top(a)] = top(b) }
	joinFor := func(evidence deployment.Evidence, a, b *item) {
		if evidence.Origin < deployment.LastResort {
			join(a, b)
		}
	}

	inDirectory := map[string]*item{}
	for _, i := range x.items {
		if first := inDirectory[i.root.directory]; first != nil {
			join(i, first)
		}
		inDirectory[i.root.directory] = i
	}
	for _, u := range all.uses {
		joinFor(u.Evidence, u.cluster, u.end())
	}
	for _, r := range all.requests {
		joinFor(r.Evidence, r.listener, r.routes)
	}
	for _, l := range all.links {
		joinFor(l.evidence, l.routes, l.cluster)
	}

	circles := map[string]int{}
	for _, i := range x.items {
		circles[i.file] = top(i)
	}
	return circles
}
