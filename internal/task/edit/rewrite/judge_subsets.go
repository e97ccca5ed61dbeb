package rewrite

import (
	"cmp"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// affected leaves out the subsets whose hosts all stay as they are, because a large cluster can have hundreds.
func (j *judgement) affected(views []viewpoint) []viewpoint {
	changes := j.changes.Changes
	if !j.was.HasSubsets() || slices.ContainsFunc(changes, func(c diff.Change) bool { return c.Address == "" }) {
		return views
	}
	changed := slices.Concat(endpointsOf(changes, j.was.Assignment), endpointsOf(changes, j.now.Assignment))
	return grouping.Where(views, func(v viewpoint) bool {
		isMember := func(e *endpointv3.LbEndpoint) bool { return hostfield.InSubset(e, v.options.MetadataMatch) }
		return !v.hasOwnHosts || slices.ContainsFunc(changed, isMember)
	})
}

// findUnselected looks for new hosts that are in none of the subsets that get requests.
func (j *judgement) findUnselected(views []viewpoint) error {
	views = grouping.Where(views, func(v viewpoint) bool { return v.knowsAllRoutes })
	if len(views) == 0 {
		return nil
	}
	hosts := endpointsOf(grouping.Where(j.changes.Changes, func(c diff.Change) bool { return c.Kind == diff.Added }), j.now.Assignment)
	for _, v := range j.affected(views) {
		if len(hosts) == 0 {
			break
		}
		result, err := v.simulate(j.now.Assignment)
		if err != nil || result.Subset == nil {
			return err
		}
		hosts = grouping.Where(hosts, func(e *endpointv3.LbEndpoint) bool {
			return result.Subset.Hosts == 0 || !hostfield.InSubset(e, result.Subset.Match)
		})
	}
	if len(hosts) > 0 {
		selected := grouping.Map(views, func(v viewpoint) string { return cmp.Or(v.subset, "the default subset") })
		text := fmt.Sprintf("no requests will reach %s, because the routes select only %s",
			phrase.List(grouping.Map(hosts, addressOf), phrase.Few), phrase.List(selected, phrase.Few))
		j.concerns = append(j.concerns, concern{kind: unselectedHost, text: text})
	}
	return nil
}

// endpointsOf returns the endpoints that changes name.
func endpointsOf(changes []diff.Change, cla *endpointv3.ClusterLoadAssignment) (found []*endpointv3.LbEndpoint) {
	named := map[string]bool{}
	for _, c := range changes {
		named[c.Address] = true
	}
	for _, g := range cla.GetEndpoints() {
		found = append(found, grouping.Where(g.GetLbEndpoints(), func(e *endpointv3.LbEndpoint) bool { return named[addressOf(e)] })...)
	}
	return found
}
