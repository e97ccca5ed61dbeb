package workspace

import (
	"fmt"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
)

// Pair is two files that are deployed together, because one asks for a name and the other has it.
type Pair struct {
	Asker, Answer string
	Subject       string // such as `the assignment "web"`
	deployment.Evidence
}

// Pairs returns those that have a checked file, also inside builds and renderings.
func (v *Validation) Pairs() (pairs []Pair) {
	isChecked := map[string]bool{}
	for _, f := range v.linked {
		for _, name := range withFollowed([]*File{f}) {
			isChecked[name] = isChecked[name] || f.group == nil || f.group.selects(name)
		}
	}

	add := func(asker, answer, kind, name string, evidence deployment.Evidence) {
		if asker != answer && (isChecked[asker] || isChecked[answer]) {
			evidence.IsNew = false
			pairs = append(pairs, Pair{asker, answer, fmt.Sprintf("the %s %q", kind, name), evidence})
		}
	}

	var sets []*deployment.Set
	for _, f := range slices.DeleteFunc(slices.Clone(v.linked), func(f *File) bool { return f.Referenced || f.hasStandIn }) {
		sets = append(sets, f.Deployments)
		for _, r := range f.Resources {
			if r.NamedBy != nil && r.Followed && readsPath(r) && !slices.ContainsFunc(r.NamedBy.Problems, isMissingEDSFile) {
				add(r.NamedBy.File, r.File, "assignment", r.Name, deployment.Evidence{})
			}
		}
	}

	var links deployment.Links
	for _, own := range grouping.Map(grouping.Distinct(sets), (*deployment.Set).Links) {
		links.Requests = append(links.Requests, own.Requests...)
		links.Uses = slices.Concat(links.Uses, own.Uses, own.Doubts)
	}

	for _, r := range links.Requests {
		add(r.Listener.File, r.Routes.File, "routes", r.Routes.Message.(*routev3.RouteConfiguration).GetName(), r.Evidence)
	}
	for _, u := range links.Uses {
		cluster := u.Cluster.Cluster.File
		if u.Hosts != nil && (u.Origin != deployment.Doubtful || len(u.Routes) == 0) {
			add(cluster, u.Hosts.File, "assignment", u.Hosts.Name, u.Evidence)
		}
		for _, reach := range u.Routes {
			if u.Hosts != nil && (reach.File != cluster || reach.Origin == deployment.Doubtful) {
				add(reach.File, u.Hosts.File, "hosts of cluster", u.Cluster.ClusterName(), reach.Evidence)
			}
		}
	}
	return grouping.Distinct(pairs)
}
