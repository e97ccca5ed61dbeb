package routes

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/internal/task/impact/match"
	"github.com/edsctl/edsctl/pkg/internal/task/impact/result"
)

// listenerEdit is a change to a listener that can affect Envoy's requests.
type listenerEdit struct {
	was, now *listener
	result   *result.Result // of the first such change
}

// recordEdit keeps a listener for ReviewDoubtfulListeners if it was edited. results are those of its comparison.
func (c *Comparer) recordEdit(p match.ProxyPair, was, now *listener, results []*result.Result) {
	isEdit := func(r *result.Result) bool {
		return r.MayAffectRequests() && r.Changes[0].Field != fieldChangedClusters
	}
	i := slices.IndexFunc(results, isEdit)
	if i >= 0 && match.IncludesEnvoy(p.New.Clients) && !proto.Equal(was.message, now.message) {
		c.editedListeners = append(c.editedListeners, listenerEdit{was, now, results[i]})
	}
}

// ReviewDoubtfulListeners asks for a review of each edited listener of which Envoy may reject both versions, because a route
// names a missing cluster. The kind is not "rejected", whose approval would cover every later error of the file.
func (c *Comparer) ReviewDoubtfulListeners() error {
	for _, edit := range c.editedListeners {
		doubt := c.New.DoubtAbout(edit.now.at)
		if doubt == nil || c.Old.DoubtAbout(edit.was.at) == nil {
			continue
		}

		const format = "the edit of listener %s may never apply: Envoy may not accept either version, because cluster %q is not defined"
		message := fmt.Sprintf(format, edit.now.name, doubt.MissingCluster)
		edit.result.Advise(result.ReasonUnknownCluster, edit.result.Changes[0], message, "the proxies have that cluster, and accept the listener")
	}
	return nil
}
