package fetch

import (
	"cmp"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/task/monitor"
	"github.com/edsctl/edsctl/pkg/xds"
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

func (h *watchHints) explainSilence(ev monitor.Event) {
	if ev.Code == monitor.CodeNoResponse {
		h.give(h.server.NodeHint())
	}
}

func (h *watchHints) give(hints ...string) {
	for _, text := range hints {
		if !slices.Contains(h.given, text) {
			h.given = append(h.given, text)
			h.say.Hints(text)
		}
	}
}
