package xds

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/admindump"
	"github.com/edsctl/edsctl/pkg/internal/hoststatus"
)

// Admin is what a running Envoy has applied: its config dump with EDS, merged with the state of its hosts.
type Admin struct {
	Assignments []AdminAssignment // in the order of the dump
	Warming     []string          // clusters that wait for their first assignment, in neither endpoint
	Dump        *eds.File         // the whole config dump, including listeners and routes
}

// AdminAssignment is one assignment as Envoy uses it. It includes hosts in pending_dynamic_removal, which EDS has removed
// but which take traffic until they fail a health check.
type AdminAssignment struct {
	// Resource has the health that Envoy routes by, including the results of health checks and outlier detection.
	Resource *eds.Resource
	Cluster  string            // name of the cluster
	Hosts    map[string]string // comma-separated health flags, such as "failed_active_hc", by address as /clusters prints it
	// WithEDSHealth is Resource with the health that the control plane sent.
	WithEDSHealth *eds.Resource
}

// IsEDS tells whether the cluster takes its endpoints from EDS, as far as the dump tells.
func (a *AdminAssignment) IsEDS() bool {
	return a.Resource.Cluster == nil || eds.ClusterType(a.Resource.Cluster.Message) == eds.TypeEDS
}

// ReadAdmin asks a running Envoy for what it has applied. With names, only the assignments of that name (the cluster's
// service_name or name) are returned.
func ReadAdmin(ctx context.Context, d Dial, names []string) (*Admin, error) {
	var getErr error
	admin, err := mergeAdmin(func(page string) (data []byte, err error) {
		data, getErr = GetAdmin(ctx, d, page)
		return data, getErr
	}, names)
	if err != nil {
		return nil, cmp.Or(getErr, fmt.Errorf("%s: %w", d.Target, err))
	}
	return admin, nil
}

// mergeAdmin combines the two pages: only the dump has locality weights and metadata, and only /clusters says why a host
// is unhealthy.
func mergeAdmin(get func(page string) ([]byte, error), names []string) (*Admin, error) {
	var dump []byte
	pages, err := admindump.Read(func(page string) ([]byte, error) {
		data, err := get(page)
		if page == admindump.DumpPage {
			dump = data
		}
		return data, err
	}, "")
	if err != nil {
		return nil, err
	}
	out := &Admin{}
	for _, entry := range pages.Dump.Warming {
		var cluster struct{ Name string }
		if err := json.Unmarshal(entry.Cluster, &cluster); err != nil {
			return nil, fmt.Errorf("/config_dump: %w", admindump.JSONError(err))
		}
		out.Warming = append(out.Warming, cluster.Name)
	}
	slices.Sort(out.Warming)
	unused := map[string][]*adminv3.ClusterStatus{} // by assignment name, which clusters may share
	for _, c := range pages.Hosts.GetClusterStatuses() {
		name := cmp.Or(c.GetEdsServiceName(), c.GetName())
		unused[name] = append(unused[name], c)
	}
	loaded := eds.NewLoader(eds.Options{Format: eds.JSON, Shape: eds.ShapeConfigDump}).Load("config_dump", dump, true)
	out.Dump = loaded
	for _, r := range loaded.Resources {
		if r.Kind() != eds.KindAssignment || !isEndpointsDump(r) {
			continue
		}
		a := AdminAssignment{Resource: r, WithEDSHealth: r, Cluster: r.Name, Hosts: map[string]string{}}
		if same := unused[r.Name]; len(same) > 0 {
			i := max(0, slices.IndexFunc(same, func(c *adminv3.ClusterStatus) bool {
				return r.Cluster != nil && c.GetName() == r.Cluster.Message.GetName()
			}))
			a.merge(same[i])
			unused[r.Name] = slices.Delete(same, i, i+1)
		}
		if r.Dumped != nil && r.Cluster != nil { // it may be the local cluster or a member of an aggregate cluster
			r.Dumped.Assignments[a.Cluster] = a.Resource
		}
		if len(names) == 0 || slices.Contains(names, r.Name) || slices.Contains(names, a.Cluster) {
			out.Assignments = append(out.Assignments, a)
		}
	}
	return out, nil
}

// isEndpointsDump tells an assignment of the endpoints dump from the load_assignment of a cluster in the same file.
func isEndpointsDump(r *eds.Resource) bool {
	return r.Cluster == nil || r.Cluster.Message.GetLoadAssignment() == nil
}

// merge takes the health of each host from /clusters.
func (a *AdminAssignment) merge(c *adminv3.ClusterStatus) {
	a.Cluster = c.GetName()
	hosts := map[string]*adminv3.HostStatus{}
	for _, host := range c.GetHostStatuses() {
		key := addressKey(host.GetAddress())
		hosts[key] = host
		if flags := healthFlags(host.GetHealthStatus()); flags != "" {
			a.Hosts[key] = flags
		}
	}
	a.WithEDSHealth = withHealth(a.Resource, hosts, hoststatus.EDSHealth)
	a.Resource = withHealth(a.Resource, hosts, hoststatus.EffectiveHealth)
	a.Resource.Hosts = c.GetHostStatuses()
}

func withHealth(r *eds.Resource, hosts map[string]*adminv3.HostStatus, health func(*adminv3.HostStatus) corev3.HealthStatus) *eds.Resource {
	cla := proto.CloneOf(r.Assignment)
	for _, group := range cla.GetEndpoints() {
		for _, ep := range group.GetLbEndpoints() {
			if host := hosts[addressKey(ep.GetEndpoint().GetAddress())]; host != nil {
				ep.HealthStatus = cmp.Or(health(host), corev3.HealthStatus_HEALTHY)
			}
		}
	}
	out := *r
	out.Assignment, out.Original, out.CoarseHealth = cla, cla, false
	return &out
}

// healthFlags lists the flags that the proxy set on a host itself.
func healthFlags(h *adminv3.HostHealthStatus) string {
	var out []string
	for _, flag := range []struct {
		set  bool
		name string
	}{
		{h.GetFailedActiveHealthCheck(), "failed_active_hc"},
		{h.GetFailedOutlierCheck(), "failed_outlier_check"},
		{h.GetFailedActiveDegradedCheck(), "degraded_active_hc"},
		{h.GetPendingDynamicRemoval(), "pending_dynamic_removal"},
		{h.GetPendingActiveHc(), "pending_active_hc"},
		{h.GetExcludedViaImmediateHcFail(), "excluded_via_immediate_hc_fail"},
		{h.GetActiveHcTimeout(), "active_hc_timeout"},
		{h.GetFailedDegradedOutlierDetection(), "degraded_outlier_detection"},
	} {
		if flag.set {
			out = append(out, flag.name)
		}
	}
	return strings.Join(out, ",")
}

// addressKey is an address in the form in which /clusters has it.
func addressKey(a *corev3.Address) string {
	if p := a.GetPipe(); p != nil {
		return p.GetPath()
	}
	if internal := a.GetEnvoyInternalAddress(); internal != nil {
		return "envoy://" + internal.GetServerListenerName() + "/" + internal.GetEndpointId()
	}
	return net.JoinHostPort(a.GetSocketAddress().GetAddress(), strconv.Itoa(int(a.GetSocketAddress().GetPortValue())))
}
