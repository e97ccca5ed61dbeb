package rewrite

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// RefusedError says why the result of a sync would be harmful.
type RefusedError struct {
	Reason string
	// Allowance is the lowest limit on the load that would allow the change, or 0 if none would.
	Allowance float64
	// Unlisted of the assignment's Hosts are not in the list.
	Unlisted, Hosts int
	// CutShort is set if the list seems to end in the middle of an address.
	CutShort bool
	// Subset is set if the reason concerns the requests that select a subset.
	Subset bool
	// DependsOnMode is set if the reason holds in only one locality mode, and the cluster's mode is unknown.
	DependsOnMode bool
}

func (e *RefusedError) Error() string { return e.Reason }

// cutShort returns an unlisted host whose address begins with the last word of the list, if that word names a new host.
func (p *syncPlan) cutShort(lastWord string) string {
	if lastWord == "" {
		return ""
	}
	names := func(h *syncedHost) bool { return h.address == lastWord || strings.HasPrefix(h.address, lastWord+":") }
	if !slices.ContainsFunc(p.hosts, func(h *syncedHost) bool { return h.old == nil && names(h) }) {
		return ""
	}
	for _, h := range p.hosts {
		if h.listed == nil && !names(h) && strings.HasPrefix(h.address, lastWord) {
			return h.address
		}
	}
	return ""
}

// countUnlisted counts among the hosts that no earlier run has marked as leaving.
func (p *syncPlan) countUnlisted() (unlisted, hosts int) {
	for _, h := range p.hosts {
		if h.old != nil && !isLeaving(h.old) {
			hosts++
			if h.listed == nil {
				unlisted++
			}
		}
	}
	return unlisted, hosts
}

// viewpoint is a class of requests whose traffic is judged.
type viewpoint struct {
	user    *workspace.Assignment
	client  diag.Client
	options *simulate.Options
	subset  string // its labels, or "" for the requests that the options describe
	mode    string // DefaultMode or WeightedMode if the locality mode is unknown
}

// judge compares two versions of an assignment as the gate of diff does, from every viewpoint.
func (f *File) judge(s *Sync, users []*workspace.Assignment, before, after *endpointv3.ClusterLoadAssignment) error {
	var worst *RefusedError
	var worstView viewpoint
	refusedIn := map[string]bool{}
	for _, v := range f.viewpoints(s, users, before) {
		refusal, err := v.judge(s, before, after)
		if err != nil {
			return err
		}
		if refusal == nil {
			continue
		}
		refusedIn[v.mode] = true
		if worst == nil || worst.Allowance > 0 && (refusal.Allowance == 0 || refusal.Allowance > worst.Allowance) {
			worst, worstView = refusal, v
		}
	}
	if worst == nil {
		return nil
	}
	worst.Subset = worstView.subset != ""
	worst.DependsOnMode = refusedIn[DefaultMode] != refusedIn[WeightedMode]
	var conditions []string
	if worst.Subset {
		conditions = append(conditions, "in subset "+worstView.subset)
	}
	if worstView.client != diag.Envoy {
		conditions = append(conditions, "for gRPC clients")
	}
	if worst.DependsOnMode && worstView.mode == WeightedMode {
		conditions = append(conditions, "if the cluster uses locality weights")
	} else if worst.DependsOnMode {
		conditions = append(conditions, "if the cluster ignores locality weights")
	}
	worst.Reason = strings.Join(append([]string{worst.Reason}, conditions...), " ")
	return worst
}

func (f *File) viewpoints(s *Sync, users []*workspace.Assignment, cla *endpointv3.ClusterLoadAssignment) (all []viewpoint) {
	for _, a := range users {
		for _, client := range f.Profile.Validation.Clients {
			v := viewpoint{user: a, client: client, options: s.Settings(a)}
			if simulate.LocalityModeUnknown(a.Resource, client, v.options) {
				v.mode = DefaultMode
				all = append(all, v, viewpoint{user: a, client: client, options: v.options.WithLocalityWeights(), mode: WeightedMode})
				continue
			}
			all = append(all, v)
			if client == diag.Envoy && a.HasSubsets() && len(v.options.MetadataMatch) == 0 {
				all = append(all, v.subsets(cla)...)
			}
		}
	}
	return all
}

// subsets returns a viewpoint for each subset that has endpoints, except for the subsets of single hosts, which come and go.
func (v viewpoint) subsets(cla *endpointv3.ClusterLoadAssignment) (all []viewpoint) {
	policy := eds.EnvoyPolicy(v.user.Cluster.Message, cmp.Or(v.options.EnvoyVersion, eds.NewestEnvoy))
	seen := map[string]bool{}
	for config := &policy; config != nil; config = config.Child {
		if config.Subset == nil {
			continue
		}
		for _, selector := range config.Subset.Selectors {
			if selector.SingleHostPerSubset {
				continue
			}
			for _, group := range cla.GetEndpoints() {
				for _, e := range group.GetLbEndpoints() {
					if name, match := subsetOf(e, selector.Keys); match != nil && !seen[name] {
						seen[name] = true
						options := *v.options
						options.MetadataMatch = match
						all = append(all, viewpoint{user: v.user, client: v.client, options: &options, subset: name})
					}
				}
			}
		}
	}
	return all
}

// subsetOf returns an endpoint's values for the keys of a subset selector, or nil if it lacks one.
func subsetOf(e *endpointv3.LbEndpoint, keys []string) (name string, match map[string]any) {
	labels := e.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields()
	match = map[string]any{}
	var terms []string
	for _, key := range keys {
		if labels[key] == nil {
			return "", nil
		}
		match[key] = labels[key].AsInterface()
		terms = append(terms, fmt.Sprintf("%s=%v", key, match[key]))
	}
	return strings.Join(terms, ","), match
}

// judge returns nil if the change is harmless from this viewpoint.
func (v viewpoint) judge(s *Sync, before, after *endpointv3.ClusterLoadAssignment) (*RefusedError, error) {
	run := simulatorFor(v.user.Resource, v.client, v.options)
	was, err := run(before)
	if err != nil {
		return nil, err
	}
	now, err := run(after)
	if err != nil {
		return nil, err
	}
	if !was.Accepted() || !now.Accepted() {
		s.remark(true, "%s: the load of hosts was not checked, because %s does not accept the assignment", v.user.Name, v.client)
		return nil, nil
	}
	if failures := hostload.CompareFailures(was, now); failures.Rise() {
		return &RefusedError{Reason: fmt.Sprintf("the share of requests that fail or go to hosts marked as down rises (%s -> %s)",
			phrase.Percent(failures.Before), phrase.Percent(failures.After))}, nil
	}
	load, ok := hostload.Highest(was, now)
	if ok && load.Exceeds(s.MaxLoad) {
		return &RefusedError{Reason: load.Describe(s.MaxLoad), Allowance: load.Allowance()}, nil
	}
	if !ok && slices.ContainsFunc(was.Endpoints, func(e simulate.Endpoint) bool { return e.Share > 0 }) {
		s.remark(false, "%s: the load of hosts was not checked, because a DNS name stands for an unknown number of them", v.user.Name)
	}
	return nil, nil
}
