package eds

import (
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// AddPages completes a config dump, or the output of /clusters, with other admin pages of the same proxy. Both may be nil.
// hosts is the loaded output of /clusters, which decides what hosts a cluster has and how healthy they are; its resources move
// to f. stats is the text of /stats, the only page that shows rejected clusters, assignments and routes.
func (f *File) AddPages(hosts *File, stats []byte) {
	if hosts != nil {
		f.addHosts(hosts.Resources)
		hosts.Resources = nil
	}
	if len(f.proxies) == 0 {
		f.proxies = []*runningProxy{{}}
	}
	if len(f.proxies) == 1 {
		f.proxies[0].resources = f.Used()
	}
	for _, p := range f.proxies {
		if stats != nil {
			p.pages.Stats = stats
		}
		if hosts != nil || stats != nil || p.state == nil {
			f.inspect(p)
		}
	}
	f.noteMissingSecrets()
}

func (f *File) addHosts(listed []*Resource) {
	f.Resources = slices.DeleteFunc(f.Resources, func(r *Resource) bool { return hasRule(r.Problems, "no-assignment") })
	byCluster, withoutCluster := map[string]*Resource{}, map[string][]*Resource{}
	for _, r := range f.Used() {
		if r.Cluster != nil {
			byCluster[r.ClusterName()] = r
		} else if r.Kind() == KindAssignment {
			withoutCluster[r.Name] = append(withoutCluster[r.Name], r)
		}
	}
	for _, hosts := range listed {
		if hosts.status == nil {
			continue
		}
		r := byCluster[hosts.status.GetName()]
		if same := withoutCluster[hosts.Name]; r == nil && len(same) > 0 {
			r, withoutCluster[hosts.Name] = same[0], same[1:]
		}
		if r == nil {
			f.Resources = append(f.Resources, hosts)
			continue
		}
		r.takeHosts(hosts)
		if r.Dumped != nil && r.Cluster != nil && r.Kind() == KindAssignment {
			r.Dumped.Assignments[r.ClusterName()] = r
		}
	}
}

// takeHosts gives a resource of a dump the hosts that /clusters lists for its cluster.
func (r *Resource) takeHosts(hosts *Resource) {
	const disagree = "the dump and /clusters disagree about cluster %q, probably because they were saved at different times; "
	kind := policy.TypeEDS
	if r.Cluster != nil {
		kind = policy.ClusterType(r.Cluster.Message)
	}

	r.status = hosts.status
	usesAssignment := slices.Contains([]string{policy.TypeEDS, policy.TypeStatic, policy.TypeStrictDNS, policy.TypeLogicalDNS}, kind)
	switch {
	case r.Kind() == KindUnreadable, r.Kind() == KindCluster && !usesAssignment:
		return
	case r.Kind() == KindWarming:
		if len(hosts.Hosts) > 0 {
			r.addState(admindump.PagesDisagree, disagree+"/clusters shows it with hosts", r.ClusterName())
		}
		return
	case r.Kind() == KindCluster:
		r.Absent, r.Shape, r.Assignment, r.Node = false, hosts.Shape, hosts.Assignment, hosts.Node
		r.Assignment.ClusterName = r.Name // older versions do not list the service name
	case r.CoarseHealth && !hosts.Shows().Has(ShowsPlacement): // the dump shows more than istioctl's table
		return
	default:
		var same bool
		r.Assignment, same = hoststatus.Merge(r.Assignment, hosts.Hosts, hoststatus.EffectiveHealth)
		if !same && usesAssignment {
			r.addState(admindump.PagesDisagree, disagree+"the hosts are taken from /clusters", r.ClusterName())
		}
	}

	r.Original = r.Assignment
	r.Alternative = nil
	r.Hosts = hosts.Hosts
	r.CoarseHealth = false
	r.endpointsKnown()
}

// endpointsKnown withdraws the problem of a dump without include_eds.
func (r *Resource) endpointsKnown() {
	r.Around = slices.DeleteFunc(slices.Clone(r.Around), func(p diag.Problem) bool { return p.Rule == admindump.DumpWithoutEndpoints })
}
