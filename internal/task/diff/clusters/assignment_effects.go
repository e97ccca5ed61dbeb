package clusters

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// completeChanges gives each change of an assignment its effect and its place, and adds the rest, from Update.OtherDifferences.
func (c *Comparer) completeChanges(changes []diff.Change, rest []protodiff.Difference, p diff.Pair, clients []diag.Client) []diff.Change {
	out := make([]diff.Change, 0, len(changes))
	detailed := false
	for _, change := range changes {
		if change.Kind != diff.Cluster || c.AssignmentsOnly {
			change.Effect = assignmentEffect(&change, p, clients)
			if change.Kind == diff.Metadata {
				change.Summary = summarizeMark(hostload.HostAt(p.Old, change.OldPath), hostload.HostAt(p.New, change.NewPath))
			}
			was, now := placesOf(&change, p)
			out = append(out, c.Located(change, was, now))
		} else if !detailed {
			out, detailed = append(out, withUndecoded(c.clusterChanges(p, true), changes)...), true
		}
	}

	for _, d := range rest {
		change := measure.ChangeOf(c.Comparison, diff.Endpoint, &d, side.AssignmentPlace(p.Old), side.AssignmentPlace(p.New))
		isEdited := !d.Added && !d.Removed
		switch {
		case isEdited || !d.Through("endpoints"):
			out = append(out, change)
		case len(d.Fields) == 1 && !slices.ContainsFunc(out, result.MovesEndpoints) && isEmptyLocality(d.Elements[0]):
			change.Kind = diff.Locality
			if d.Elements[0].(*endpointv3.LocalityLbEndpoints).GetLbConfig() == nil { // or else it has endpoints elsewhere
				change.Effect = diff.Computed
			}
			out = append(out, change)
		}
	}
	return out
}

// withUndecoded keeps the mark that diff.Compare puts in the place of a value that could not be decoded.
func withUndecoded(detailed, coarse []diff.Change) []diff.Change {
	for i := range detailed {
		for _, change := range coarse {
			isUndecoded := change.Old == match.InvalidValue || change.New == match.InvalidValue
			if isUndecoded && change.Kind == diff.Cluster && change.Field == detailed[i].Field {
				detailed[i].Old, detailed[i].New = change.Old, change.New
			}
		}
	}
	return detailed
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

func placesOf(c *diff.Change, p diff.Pair) (was, now side.Place) {
	was, now = side.AssignmentPlace(p.Old).Join(parsePath(c.OldPath)), side.AssignmentPlace(p.New).Join(parsePath(c.NewPath))
	switch c.Kind {
	case diff.Removed:
		now = side.Place{}
	case diff.Cluster:
		was = side.ClusterPlace(p.Old).Field(c.Field)
		now = side.ClusterPlace(p.New).Field(c.Field)
	case diff.Weight, diff.LocalityWeight:
		now = now.Field("load_balancing_weight")
	case diff.Health:
		was = was.Field("health_status")
		now = now.Field("health_status")
	case diff.Metadata:
		now = now.Field("metadata")
	case diff.Bootstrap:
		if b := p.New.Bootstrap; b != nil {
			now = side.Place{File: b.File, Resource: p.New, Path: diag.Path{}.Field("bootstrap")}
		}
	}
	return was, now
}

func balancingField(name string) bool {
	return slices.Contains([]string{
		"lb_policy", "load_balancing_policy", "common_lb_config", "lb_subset_config",
		"round_robin_lb_config", "least_request_lb_config", "ring_hash_lb_config", "maglev_lb_config",
	}, name)
}

// aggregateChanges reports an aggregate cluster whose members get other shares, which a change in a member can cause.
func aggregateChanges(p diff.Pair, clients []diag.Client, before, after *simulate.Options) ([]diff.Change, error) {
	if !p.Old.IsAggregate() || !p.New.IsAggregate() {
		return nil, nil
	}
	if before.Clusters == nil || after.Clusters == nil { // a lent cluster has no members
		return nil, nil
	}

	for _, client := range clients {
		was, oldErr := simulate.FromResource(p.Old, client, before)
		now, err := simulate.FromResource(p.New, client, after)
		if err := errors.Join(oldErr, err); err != nil {
			return nil, err
		}
		known := was.Accepted() && now.Accepted() && was.Untraced+now.Untraced == 0
		if known && len(diff.Between(client, was, now).Clusters) > 0 {
			return []diff.Change{{Kind: diff.Cluster, Field: "shares of its members", Effect: diff.Computed}}, nil
		}
	}
	return nil, nil
}

// describeExistence words the addition or removal of an assignment, which is that of a cluster if it is written inside one.
func describeExistence(r *result.Result, p diff.Pair) {
	hasBoth := p.Old != nil && p.New != nil
	if hasBoth || r.Same() {
		return
	}

	either := cmp.Or(p.New, p.Old)
	kind := "assignment"
	if either.Source.InLoadAssignment() {
		kind = "cluster"
	}
	if p.New == nil {
		r.Changes[0].Summary = kind + " removed"
		return
	}

	addresses := grouping.Map(hostload.HostsOf(p.New), hostload.Host.Address)
	r.Changes[0].Summary = "new " + kind
	if len(addresses) > 0 {
		r.Changes[0].Summary += " with " + phrase.List(addresses, phrase.Many)
	}
}

// unclearHealth returns a note if a change of health may come from a proxy's own checks rather than from an update.
func unclearHealth(p diff.Pair, r *diff.Result) diag.Notes {
	if !slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Health }) || p.Old.Reported() == p.New.Reported() {
		return nil
	}
	for _, version := range []*eds.Resource{p.Old, p.New} {
		if version.HealthMayBeLocal() {
			return diag.Notes{diag.Notef("local-health", "%s: a change of health may be only the result of the proxy's own checks, which %s mixes with the health "+
				"from EDS; compare with admin://HOST:PORT or /clusters to tell them apart", r.Name, version.File)}
		}
	}
	return nil
}
