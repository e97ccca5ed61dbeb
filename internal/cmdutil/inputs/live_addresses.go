package inputs

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// readBareAddresses reads the sources without a scheme, except those that are endpoints of the inputs named by known.
// The user probably asks about such an endpoint, and it must not receive requests that are meant for a proxy.
func (set *Set) readBareAddresses(bare []*source.Source, known []string) {
	// The first may be the proxy or server that has the others as endpoints.
	first, others := bare[0], bare[1:]
	set.readUnlessEndpoints(bare[:1], known)
	if len(others) == 0 {
		return
	}

	if i := set.heldIndex(first.Name); i >= 0 {
		known = append(known, set.probeServers(set.HeldServers[i:i+1])...)
	} else {
		known = append(known, first.Name)
	}
	set.readUnlessEndpoints(others, known)
}

func (set *Set) readUnlessEndpoints(bare []*source.Source, known []string) {
	if len(known) > 0 {
		assignments := withOtherClusters(set.readableAssignments(known))
		for _, s := range bare {
			if err := endpointAsSource(set.cmd, s, assignments); err != nil {
				s.Err = err
			}
		}
	}
	set.readLive(bare)
}

// probeServers reads the control planes that come before a bare address, which may then be one of their endpoints, and returns
// their names. It does not wait long, because a server may answer only the proxy's node, which is not known yet.
func (set *Set) probeServers(servers []HeldServer) (names []string) {
	ctx, cancel := context.WithTimeout(set.cmd.Context(), 2*time.Second)
	defer cancel()
	quiet := &connect.Remarks{Cmd: set.cmd, Out: io.Discard} // the notes come when the server is asked again
	for _, s := range servers {
		if _, err := set.Connection.ControlPlane(ctx, set.env, quiet, string(source.XDS), s.Probed); err != nil { // such as a lockout
			continue
		}
		in := &Live{Source: s.Source}
		if set.readServer(ctx, quiet, s.Probed, in) == nil {
			// What is missing is no error yet, because the server is asked again.
			set.Live[s.Name] = &Live{Source: s.Source, snapshot: in.snapshot, Fetched: in.Fetched, GRPC: in.GRPC}
			names = append(names, s.Name)
		}
	}
	return names
}

// readableAssignments ignores errors, which the command reports when it loads the same inputs.
func (set *Set) readableAssignments(names []string) []workspace.Assignment {
	config, err := set.ProjectConfig()
	if err != nil {
		return nil
	}
	return assignmentsIn(set.cmd.Context(), config, names)
}

// assignmentsIn returns the assignments of those inputs that can be read.
func assignmentsIn(ctx context.Context, config workspace.Config, names []string) []workspace.Assignment {
	ws, err := workspace.Open(ctx, config)
	if err != nil {
		return nil
	}
	assignments, _ := ws.Assignments(ctx, names)
	return assignments
}

// withOtherClusters adds all that was read from running proxies, since a name in the address leaves out their other clusters.
func withOtherClusters(assignments []workspace.Assignment) []workspace.Assignment {
	for _, b := range grouping.Distinct(grouping.Map(assignments, func(a workspace.Assignment) *eds.Bootstrap { return a.Dumped })) {
		if b == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(b.Assignments)) {
			assignments = append(assignments, workspace.Assignment{Resource: b.Assignments[name]})
		}
	}
	return assignments
}

// endpointAsSource returns a usage error if the address is that of an endpoint.
func endpointAsSource(cmd *cobra.Command, s *source.Source, assignments []workspace.Assignment) error {
	arg := s.Arg
	address := strings.TrimPrefix(s.Address, "unix:")
	endpoint, err := selector.Parse("address=" + address)
	if err != nil {
		return nil
	}
	for i := range assignments {
		a := &assignments[i]
		if _, err := endpoint.Select(a.Assignment); err != nil || isOwnAdmin(a, address) {
			continue
		}
		hints := source.SchemeHints(arg)
		switch isServer := isOwnControlPlane(a, assignments); {
		case isServer && s.Kind == source.Unidentified:
			continue
		case isServer:
			hints = []string{"it is the proxy's control plane: write " + cmdline.Quote(string(source.XDS)+arg)}
		case cmd.Flags().Lookup("endpoint") != nil:
			hints = []string{
				"to ask about the endpoint, use --endpoint " + cmdline.Quote(address),
				"if it is the admin interface of an Envoy, write " + cmdline.Quote(string(source.Admin)+arg),
			}
		}
		return exit.UsageError(hint.With(fmt.Errorf("%s is an endpoint of %q, so it was not contacted", s.Address, a.Name), hints...))
	}
	return nil
}

// isOwnControlPlane reports whether an assignment is that of a cluster through which its proxy reaches a control plane.
func isOwnControlPlane(a *workspace.Assignment, all []workspace.Assignment) bool {
	b := a.Surroundings()
	if b == nil || a.Cluster == nil {
		return false
	}

	list := subscription.FromBootstrap(b.Message, nil)
	for _, c := range slices.Concat(b.Clusters, b.CDSClusters) {
		list.AddClusters(c.Message)
	}
	for i := range all {
		if other := &all[i]; other.Cluster != nil && other.Surroundings() == b {
			list.AddClusters(other.Cluster.Message)
		}
	}
	return list.HasServer(a.Cluster.Message.GetName())
}

// isOwnAdmin reports whether the address has the admin port or socket of the assignment's proxy. Many bootstraps have a
// cluster that leads there, to expose the statistics.
func isOwnAdmin(a *workspace.Assignment, address string) bool {
	b := a.Surroundings()
	if b == nil {
		return false
	}
	admin := b.Message.GetAdmin().GetAddress()
	port := admin.GetSocketAddress().GetPortValue()
	hosts := []string{admin.GetSocketAddress().GetAddress(), "127.0.0.1", "::1", "localhost"}
	isAdmin := func(host string) bool { return address == net.JoinHostPort(host, fmt.Sprint(port)) }
	return address == admin.GetPipe().GetPath() || slices.ContainsFunc(hosts, isAdmin)
}
