package routes

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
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

// ReviewDoubtfulListeners asks for a review of each edited listener of which Envoy rejects both versions, or may do so. Its
// subject is the edit and not the file, whose approval would cover every later error.
func (c *Comparer) ReviewDoubtfulListeners() error {
	for _, edit := range c.editedListeners {
		doubt := c.doubtAbout(c.New, edit.now)
		if doubt == nil || c.doubtAbout(c.Old, edit.was) == nil || c.hasRejection(doubt) {
			continue
		}

		kind, cause := result.ReasonRejected, fmt.Sprintf("it breaks the rule %s in line %d", doubt.Rule, doubt.Span.Start.Line)
		if doubt.MissingCluster != "" {
			kind, cause = result.ReasonUnknownCluster, fmt.Sprintf("cluster %q is not defined", doubt.MissingCluster)
		}
		message := fmt.Sprintf("the edit of listener %s may never apply: Envoy may not accept either version, because %s", edit.now.name, cause)
		edit.result.AskReview(kind, edit.result.Changes[0], message, "the proxies accept the listener")
	}
	return nil
}

// doubtAbout leaves out the errors of a bootstrap that lie outside the listener. The proxy runs, so it gets past them.
func (c *Comparer) doubtAbout(s *side.Index, l *listener) *diag.Finding {
	doubt := s.DoubtAbout(l.at)
	if doubt == nil || l.at.Resource.Shape == eds.ShapeBootstrap && !side.SpanHasLine(c.SpanOf(l.at), doubt.Span.Start.Line) {
		return nil
	}
	return doubt
}

func (c *Comparer) hasRejection(f *diag.Finding) bool {
	return c.Rejections[match.ReportedError{Client: diag.Envoy, File: f.File, At: f.Span.Start}]
}
