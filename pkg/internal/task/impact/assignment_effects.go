package impact

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// completeChanges gives each change of an assignment its effect and its place, and adds the rest, from remainingDifferences.
func (c *clusterComparer) completeChanges(changes []diff.Change, rest []protodiff.Difference, p diff.Pair, clients []diag.Client) []diff.Change {
	out := make([]diff.Change, 0, len(changes))
	detailed := false
	for _, change := range changes {
		if change.Kind != diff.Cluster || c.AssignmentsOnly {
			change.Effect = assignmentEffect(&change, p, clients)
			if change.Kind == diff.Metadata {
				change.Summary = summarizeMark(hostload.HostAt(p.Old, change.OldPath), hostload.HostAt(p.New, change.NewPath))
			}
			was, now := placesOf(&change, p)
			out = append(out, c.located(change, was, now))
		} else if !detailed {
			out, detailed = append(out, withUndecoded(c.clusterChanges(p, true), changes)...), true
		}
	}

	for _, d := range rest {
		change := c.changeOf(diff.Endpoint, &d, assignmentPlace(p.Old), assignmentPlace(p.New))
		isEdited := !d.Added && !d.Removed
		switch {
		case isEdited || !d.Through("endpoints"):
			out = append(out, change)
		case len(d.Fields) == 1 && !slices.ContainsFunc(out, movesEndpoints) && isEmptyLocality(d.Elements[0]):
			change.Kind = diff.Locality
			if d.Elements[0].(*endpointv3.LocalityLbEndpoints).GetLbConfig() == nil { // or else it has endpoints elsewhere
				change.Effect = diff.Computed
			}
			out = append(out, change)
		}
	}
	return out
}

// remainingDifferences returns a function that finds, once, what diff.Compare does not look at. Any goroutine may call it.
func (c *comparison) remainingDifferences(p diff.Pair) func() []protodiff.Difference {
	isConfigured := func(r *eds.Resource) bool { return r != nil && !r.Reported() }
	if c.AssignmentsOnly || !isConfigured(p.Old) || !isConfigured(p.New) {
		return func() []protodiff.Difference { return nil }
	}

	was, now := remainingFields(p.Old), remainingFields(p.New)
	return sync.OnceValue(func() []protodiff.Difference {
		if differOnlyInPlainHosts(was, now) {
			return nil
		}
		return protodiff.Options{Skip: comparedByDiff(), OnlyKept: "LocalityLbEndpoints.lb_endpoints"}.Compare(was, now)
	})
}

// remainingFields returns an assignment with a policy. It leaves out disable_overprovisioning, which diff.Compare reports by
// name, and the named endpoints that a resolved assignment does not use.
func remainingFields(r *eds.Resource) *endpointv3.ClusterLoadAssignment {
	cla := r.Assignment
	if oldapi.IsResolved(r) || envoyapi.DisablesOverprovisioning(cla.GetPolicy()) {
		cla = proto.CloneOf(cla)
		envoyapi.SetDisableOverprovisioning(cla.Policy, false)
	}
	if oldapi.IsResolved(r) {
		cla.NamedEndpoints = nil
	}
	return withContainers(cla, "policy").(*endpointv3.ClusterLoadAssignment)
}

// withUndecoded keeps the mark that diff.Compare puts in the place of a value that could not be decoded.
func withUndecoded(detailed, coarse []diff.Change) []diff.Change {
	for i := range detailed {
		for _, change := range coarse {
			isUndecoded := change.Old == invalidValue || change.New == invalidValue
			if isUndecoded && change.Kind == diff.Cluster && change.Field == detailed[i].Field {
				detailed[i].Old, detailed[i].New = change.Old, change.New
			}
		}
	}
	return detailed
}

// comparedByDiff lists the fields whose changes diff.Compare reports in its own terms.
func comparedByDiff() []string {
	return []string{
		"ClusterLoadAssignment.cluster_name",
		"Policy.drop_overloads", "Policy.overprovisioning_factor", "Policy.endpoint_stale_after", "Policy.weighted_priority_health",
		"LocalityLbEndpoints.locality", "LocalityLbEndpoints.load_balancing_weight", "LocalityLbEndpoints.metadata",
		"LocalityLbEndpoints.proximity", "LocalityLbEndpoints.leds_cluster_locality_config",
		"LbEndpoint.health_status", "LbEndpoint.metadata", "LbEndpoint.load_balancing_weight",
		"Endpoint.hostname", "Endpoint.health_check_config", "Endpoint.additional_addresses", "Endpoint.observability_name",
		"SocketAddress.protocol", "SocketAddress.resolver_name", "SocketAddress.named_port",
		"SocketAddress.network_namespace_filepath", "SocketAddress.ipv4_compat", "EnvoyInternalAddress.endpoint_id",
	}
}

func movesEndpoints(c diff.Change) bool {
	return c.Kind == diff.Added || c.Kind == diff.Removed || c.Kind == diff.Moved
}

func isEmptyLocality(m proto.Message) bool {
	group, ok := m.(*endpointv3.LocalityLbEndpoints)
	return ok && len(group.GetLbEndpoints()) == 0
}

func assignmentEffect(c *diff.Change, p diff.Pair, clients []diag.Client) diff.Effect {
	computed := true
	switch c.Kind {
	case diff.Renamed: // a subscription asks for the name
		computed = p.Old.Source.InLoadAssignment() && p.New.Source.InLoadAssignment()
	case diff.Cluster:
		computed = balancingField(c.Field)
	case diff.Policy:
		computed = c.Field != "endpoint_stale_after" || coverage.OnlyGRPC(clients)
	case diff.Metadata:
		computed = eds.SameMetadata(otherMetadata(p.Old, c.OldPath), otherMetadata(p.New, c.NewPath))
	case diff.Hostname, diff.Endpoint, diff.Locality:
		computed = c.Field == "observability_name" || c.Field == "proximity" // they move nothing
	}
	if computed {
		return diff.Computed
	}
	return diff.NotComputed
}

// otherMetadata returns the metadata of the endpoint at a path that load balancing does not read. It can select a transport
// socket, or reach a filter.
func otherMetadata(r *eds.Resource, endpointPath string) *corev3.Metadata {
	other, _ := withoutMark(hostload.HostAt(r, endpointPath))
	delete(other.FilterMetadata, "envoy.lb")
	return other
}

// withoutMark returns a copy of a host's metadata without the mark of edit sync, and reports whether it had one.
func withoutMark(e hostload.Host) (rest *corev3.Metadata, marked bool) {
	rest = &corev3.Metadata{}
	proto.Merge(rest, e.GetMetadata())
	_, marked = rest.FilterMetadata[hostlist.MarkNamespace]
	delete(rest.FilterMetadata, hostlist.MarkNamespace)
	return rest, marked
}

// summarizeMark describes a change of metadata that is only the bookkeeping of edit sync. It returns "" for any other.
func summarizeMark(was, now hostload.Host) string {
	before, wasMarked := withoutMark(was)
	after, isMarked := withoutMark(now)
	switch {
	case !wasMarked && !isMarked, !eds.SameMetadata(before, after):
		return ""
	case isMarked:
		return "marked as leaving"
	}
	return "no longer marked as leaving"
}

// parsePath reads the OldPath or NewPath of a change to an assignment.
func parsePath(text string) (path diag.Path) {
	for step := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '.' || r == '[' || r == ']' }) {
		if i, err := strconv.Atoi(step); err == nil {
			path = path.Index(i)
		} else {
			path = path.Field(step)
		}
	}
	return path
}

func placesOf(c *diff.Change, p diff.Pair) (was, now place) {
	was, now = assignmentPlace(p.Old).join(parsePath(c.OldPath)), assignmentPlace(p.New).join(parsePath(c.NewPath))
	switch c.Kind {
	case diff.Removed:
		now = place{}
	case diff.Cluster:
		was = clusterPlace(p.Old).field(c.Field)
		now = clusterPlace(p.New).field(c.Field)
	case diff.Weight, diff.LocalityWeight:
		now = now.field("load_balancing_weight")
	case diff.Health:
		was = was.field("health_status")
		now = now.field("health_status")
	case diff.Metadata:
		now = now.field("metadata")
	case diff.Bootstrap:
		if b := p.New.Bootstrap; b != nil {
			now = place{file: b.File, resource: p.New, path: diag.Path{}.Field("bootstrap")}
		}
	}
	return was, now
}

// viewNote says whose traffic is shown if the shares depend on the caller's zone.
func viewNote(b *eds.Bootstrap, t *diff.Traffic, o *simulate.Options) diag.Notes {
	if t.Before == nil {
		return nil
	}

	isZoneAware := func(r *simulate.Result) bool { return cmp.Or(r.ZoneAware.Mode, "off") != "off" }
	if !isZoneAware(t.Before) && !isZoneAware(t.After) {
		return nil
	}

	l := cmp.Or(o.NodeLocality, cmp.Or(b, &eds.Bootstrap{}).NodeLocality)
	if l == nil {
		return nil
	}
	return diag.Notes{diag.Notef("one-zone", "routing is zone-aware, and these are the shares of a proxy in %s; use --node-locality for another one", canonical.Place(l))}
}
