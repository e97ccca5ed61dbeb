package fetch

import (
	"cmp"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

// watchHints gives the hints of fetch, each once, while a watch has never had an answer.
type watchHints struct {
	server    *source.Server
	say       *connect.Remarks
	hasAnswer bool
	given     []string
}

// explainClose covers the failures that are retried, and a connection that --timeout cuts short. Any other ends the watch with
// an error that has the hints.
func (h *watchHints) explainClose(ev *xds.Event) {
	h.hasAnswer = h.hasAnswer || ev.Kind == xds.Received
	if h.hasAnswer || ev.Kind != xds.Closed {
		return
	}

	failed, ok := errors.AsType[*xds.StreamError](cmp.Or[error](ev.Err, &xds.StreamError{Code: codes.OK}))
	if !ok {
		return
	}
	isCutShort := failed.Code == codes.DeadlineExceeded && !h.server.WasAsked()
	if ev.Retry < 0 && !isCutShort {
		return
	}

	cause, hints := h.server.Advise(failed)
	if cause != "" && len(hints) > 0 {
		hints[0] = cause + "; " + hints[0]
	}
	h.give(hints...)
}

func (h *watchHints) give(hints ...string) {
	for _, text := range hints {
		if !slices.Contains(h.given, text) {
			h.given = append(h.given, text)
			h.say.Hints(text)
		}
	}
}

// explainSilence words the causes that no earlier event has had. The likeliest continues the text of the event. Its remedy and the
// other causes are hints, unless the events come from a recording.
func (o *watchOutput) explainSilence(causes []delivery.Cause) (clause string, hints []string) {
	var asker delivery.Asker
	if o.server != nil {
		causes, asker = o.server.PossibleCauses(causes), o.server.Asker()
	}

	fresh := slices.DeleteFunc(slices.Clone(causes), func(c delivery.Cause) bool { return o.explained[c] })
	if len(fresh) == 0 {
		return "", nil
	}
	for _, c := range fresh {
		o.explained[c] = true
	}

	advice := delivery.Advise(fresh, asker)
	if isKnown := o.hasWrongType && fresh[0].Kind == delivery.WrongType; !isKnown {
		clause = "; likely cause: " + advice[0].Cause
	}
	if o.server == nil {
		return clause, nil
	}
	if advice[0].Remedy != "" {
		hints = append(hints, advice[0].Remedy)
	}
	return clause, append(hints, grouping.Map(advice[1:], delivery.Advice.String)...)
}

// serverHints names the explanations of a warning that the watcher cannot know of.
func (o *watchOutput) serverHints(code monitor.Code) []string {
	switch {
	case o.server == nil:
	case code == monitor.CodeNoResponse:
		return o.server.AdminHints()
	case code == monitor.CodeUnknownName && o.clusterRequest() == source.ClustersTimedOut:
		return []string{"no clusters have come so far, so the name may still be that of a cluster"}
	}
	return nil
}
