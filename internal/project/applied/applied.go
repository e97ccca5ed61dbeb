// Package applied combines the admin pages of a running Envoy into the assignments that it uses.
package applied

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Admin is what a running Envoy has applied: its config dump with EDS, merged with the state of its hosts.
type Admin struct {
	Assignments []AdminAssignment // in the order of the dump
	Warming     []string          // clusters that wait for their first assignment, in neither endpoint
	Dump        *eds.File         // the whole config dump, including listeners and routes
	Replies     map[string][]byte // the text of the pages, by the path that was requested
}

// AdminAssignment is one assignment as Envoy uses it. It includes hosts in pending_dynamic_removal, which EDS has removed
// but which take traffic until they fail a health check.
type AdminAssignment struct {
	// Resource has the health that Envoy routes by, including the results of health checks and outlier detection.
	Resource *eds.Resource
	Cluster  string // name of the cluster
	// Hosts has the comma-separated health flags, such as "failed_active_hc", by address as /clusters prints it. Only
	// Resource.Hosts tells apart the hosts that share an address.
	Hosts map[string]string
	// WithEDSHealth is Resource with the health that the control plane sent.
	WithEDSHealth *eds.Resource
}

// IsEDS tells whether the cluster takes its endpoints from EDS, as far as the dump tells.
func (a *AdminAssignment) IsEDS() bool {
	return a.Resource.Cluster == nil || policy.ClusterType(a.Resource.Cluster.Message) == policy.TypeEDS
}

// Read requests the pages of the Envoy at target. With names, it returns only the assignments or clusters that have them.
func Read(target string, get func(page string) ([]byte, error), names []string) (*Admin, *admindump.Pages, error) {
	var getErr error
	replies := map[string][]byte{}
	pages, err := admindump.Read(func(page string) ([]byte, error) {
		replies[page], getErr = get(page)
		return replies[page], getErr
	}, "")
	if getErr != nil {
		return nil, nil, getErr
	}
	if err != nil {
		return nil, nil, connfail.TargetError{Target: target, Err: err}
	}
	admin, err := mergeAdmin(pages, replies, names)
	if err != nil {
		return nil, nil, connfail.TargetError{Target: target, Err: err}
	}
	return admin, pages, nil
}

// mergeAdmin combines the two pages: only the dump has locality weights and metadata, and only /clusters says why a host
// is unhealthy.
func mergeAdmin(pages *admindump.Pages, replies map[string][]byte, names []string) (*Admin, error) {
	out := &Admin{Replies: replies}
	for _, entry := range pages.Dump.Warming {
		var cluster struct{ Name string }
		if err := json.Unmarshal(entry.Cluster, &cluster); err != nil {
			return nil, fmt.Errorf("/config_dump: %w", admindump.JSONError(err))
		}
		out.Warming = append(out.Warming, cluster.Name)
	}
	slices.Sort(out.Warming)

	users := map[string]string{} // of each assignment, for a dump that lacks its cluster
	for _, c := range pages.Hosts.GetClusterStatuses() {
		users[c.GetEdsServiceName()] = c.GetName()
	}

	load := func(page string, shape eds.Shape) *eds.File {
		return eds.NewLoader(eds.Options{Format: eds.JSON, Shape: shape}).Load("config_dump", replies[page], true)
	}
	out.Dump = load(admindump.DumpPage, eds.ShapeConfigDump)
	out.Dump.AddPages(load(admindump.ClustersPage, eds.ShapeHostStatus), nil)

	for _, r := range out.Dump.Used() {
		if r.Kind() != eds.KindAssignment {
			continue
		}
		a := newAdminAssignment(r)
		if r.Cluster == nil {
			a.Cluster = cmp.Or(users[r.Name], r.Name)
		}
		if len(names) == 0 || slices.Contains(names, r.Name) || slices.Contains(names, a.Cluster) {
			out.Assignments = append(out.Assignments, a)
		}
	}
	return out, nil
}

func newAdminAssignment(r *eds.Resource) AdminAssignment {
	a := AdminAssignment{Resource: r, WithEDSHealth: r, Hosts: map[string]string{}}
	if r.Cluster != nil {
		a.Cluster = r.Cluster.Message.GetName()
	}
	for _, host := range r.Hosts {
		if flags := hoststatus.LocalFlags(host); flags != "" {
			a.Hosts[canonical.Address(host.GetAddress())] = flags
		}
	}
	if len(a.Hosts) > 0 {
		a.WithEDSHealth = new(*r)
		sent, _ := hoststatus.Merge(r.Assignment, r.Hosts, hoststatus.EDSHealth)
		a.WithEDSHealth.Assignment, a.WithEDSHealth.Original = sent, sent
	}
	return a
}
