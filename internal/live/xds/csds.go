package xds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	statusv3 "github.com/envoyproxy/go-control-plane/envoy/service/status/v3"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ClientConfig is what one xDS client holds.
type ClientConfig struct {
	Node      *corev3.Node
	Scope     string // the channel's target
	Resources []ClientResource
}

// ClientResource is one resource of a client.
type ClientResource struct {
	TypeURL     string
	Name        string
	Version     string // of the newest accepted one
	Status      string // "ACKED", as in ClientResourceStatus
	LastUpdated time.Time
	// Error is why the newest version was refused, with FailedVersion; empty: it was not.
	Error, FailedVersion string
	Held                 bool          // the client has a valid version
	Resource             *eds.Resource // an assignment; nil for others and when the client has none
	Any                  *anypb.Any    // the resource of any type; nil when the client has none
	// ConfigStatus, such as "SYNCED", is set only if a control plane reports on its clients.
	ConfigStatus string
}

// ReadCSDS asks a gRPC process for the state of all resources of all its xDS clients. Assignments come with their clusters.
func ReadCSDS(ctx context.Context, d Dial) ([]ClientConfig, error) {
	conn, err := d.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()
	d.secrets = newSecrets(&d)
	ctx, err = d.withHeaders(ctx)
	if err != nil {
		return nil, err
	}
	reply, err := statusv3.NewClientStatusDiscoveryServiceClient(conn).FetchClientStatus(ctx, &statusv3.ClientStatusRequest{})
	if errors.Is(ctx.Err(), context.DeadlineExceeded) && conn.GetState() == connectivity.Connecting {
		if failed := d.progress.unready(statusv3.ClientStatusDiscoveryService_FetchClientStatus_FullMethodName); failed != nil {
			return nil, fmt.Errorf("%w: %w", ctx.Err(), failed)
		}
	}
	if err != nil {
		return nil, cmp.Or(ctx.Err(), d.secrets.hideError(streamError(statusv3.ClientStatusDiscoveryService_FetchClientStatus_FullMethodName, err)))
	}
	out, err := clientConfigs(reply)
	for _, c := range out {
		for i := range c.Resources {
			c.Resources[i].Error = d.secrets.hide(c.Resources[i].Error)
		}
	}
	return out, err
}

func clientConfigs(reply *statusv3.ClientStatusResponse) ([]ClientConfig, error) {
	var out []ClientConfig
	for _, config := range reply.GetConfig() {
		c := ClientConfig{Node: cmp.Or(config.GetNode(), &corev3.Node{}), Scope: config.GetClientScope()}
		entries := genericConfigs(config)
		clusters := clustersByService(entries)
		for _, entry := range entries {
			r, err := clientResource(entry)
			if err != nil {
				return nil, fmt.Errorf("read the client status: %q: %w", entry.GetName(), err)
			}
			if r.Resource != nil {
				r.Resource.Cluster = clusters[r.Name]
			}
			c.Resources = append(c.Resources, r)
		}
		slices.SortStableFunc(c.Resources, func(a, b ClientResource) int { // clients keep them in maps
			return cmp.Or(cmp.Compare(a.TypeURL, b.TypeURL), cmp.Compare(a.Name, b.Name))
		})
		out = append(out, c)
	}
	return out, nil
}

// genericConfigs returns a client's resources, including assignments in the form that clients used before 2022.
func genericConfigs(config *statusv3.ClientConfig) []*statusv3.ClientConfig_GenericXdsConfig {
	entries := slices.Clone(config.GetGenericXdsConfigs())
	for _, old := range config.GetXdsConfig() { //nolint:staticcheck // old clients send nothing else
		for _, e := range old.GetEndpointConfig().GetDynamicEndpointConfigs() {
			entries = append(entries, &statusv3.ClientConfig_GenericXdsConfig{
				TypeUrl: AssignmentURL(V3), VersionInfo: e.GetVersionInfo(), XdsConfig: e.GetEndpointConfig(),
				LastUpdated: e.GetLastUpdated(), ClientStatus: e.GetClientStatus(), ErrorState: e.GetErrorState(),
			})
		}
	}
	return entries
}

// clustersByService returns the cluster of each assignment. If several share one, the first by name is used.
func clustersByService(entries []*statusv3.ClientConfig_GenericXdsConfig) map[string]*eds.Cluster {
	out := map[string]*eds.Cluster{}
	for _, entry := range entries {
		c := &clusterv3.Cluster{}
		if entry.GetXdsConfig().UnmarshalTo(c) != nil || policy.ClusterType(c) != policy.TypeEDS {
			continue
		}
		service := envoyapi.EDSName(c)
		if other := out[service]; other == nil || c.GetName() < other.Message.GetName() {
			out[service] = &eds.Cluster{Message: c}
		}
	}
	return out
}

func clientResource(entry *statusv3.ClientConfig_GenericXdsConfig) (ClientResource, error) {
	r := ClientResource{
		TypeURL: entry.GetTypeUrl(), Name: entry.GetName(), Version: entry.GetVersionInfo(), Status: entry.GetClientStatus().String(),
		Error: entry.GetErrorState().GetDetails(), FailedVersion: entry.GetErrorState().GetVersionInfo(),
		Held: entry.GetXdsConfig() != nil || entry.GetVersionInfo() != "", Any: entry.GetXdsConfig(),
	}
	if status := entry.GetConfigStatus(); status != statusv3.ConfigStatus_UNKNOWN {
		r.ConfigStatus = status.String()
	}
	if entry.GetLastUpdated() != nil {
		r.LastUpdated = entry.GetLastUpdated().AsTime()
	}
	cla := &endpointv3.ClusterLoadAssignment{}
	if !entry.GetXdsConfig().MessageIs(cla) {
		return r, nil
	}
	if err := entry.GetXdsConfig().UnmarshalTo(cla); err != nil {
		return r, err
	}
	r.Name = cmp.Or(r.Name, cla.GetClusterName())
	r.Resource = &eds.Resource{
		Name: cla.GetClusterName(), APIVersion: envoyapi.V3, Shape: eds.ShapeAny, Source: eds.FromSotW, Origin: eds.OriginCDS, Assignment: cla, Original: cla,
	}
	return r, nil
}
