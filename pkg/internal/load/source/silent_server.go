package source

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/read/delivery"
	"github.com/edsctl/edsctl/pkg/xds"
)

// isSilent reports whether the server has accepted a stream, and has neither answered on it nor closed it.
func (s *Server) isSilent(t *xds.Tracker) bool {
	isStream := s.Transport == xds.SotW || s.Transport == xds.Delta
	return isStream && !s.hasAnswered.Load() && t.Ignored == 0 && t.LastClose == nil
}

// totalSilence explains a server that answers no request for the names, or for clusters if there are none.
func (s *Server) totalSilence(names []string) xds.Silence {
	silences := xds.NewTracker(names).Explain(s.Options, s.Preset)
	if len(silences) == 0 { // none of the names can be requested
		return xds.Silence{}
	}
	return silences[0]
}

func suggests(silence xds.Silence, flag string) bool {
	return slices.ContainsFunc(silence.Try, func(a xds.Attempt) bool { return a.Flag == flag })
}

// silenceNote is the short line for a server that has not answered yet. The causes are left to the error.
func (s *Server) silenceNote() string {
	if !suggests(s.totalSilence(nil), "node-id") {
		return "no answer yet from " + s.Dial.Target
	}

	note := fmt.Sprintf("no answer yet for the node %q", s.Node.GetId())
	if s.HasDefaultNode {
		note += "; the server may need --node-id or --bootstrap"
	}
	return note
}

// silenceError is the error for a server that was silent until the timeout. what begins its text.
func (s *Server) silenceError(what string, names []string, timeout time.Duration) error {
	text := s.silentNode()
	if len(names) > 0 {
		text = fmt.Sprintf("%s accepted the stream, but sent nothing for %s", s.Dial.Target, phrase.QuotedList(names, phrase.Many))
	}
	return hint.With(Unanswered("%s: %s within %s", what, text, timeout), s.silenceHints()...)
}

// silenceHints gives each likely cause of a silent server with its remedy, the likeliest first.
func (s *Server) silenceHints() []string {
	hints := []string{s.ignoredNodeHint()}
	names := s.givenNames()
	switch kind := s.presetKind(); {
	case kind == xds.Istiod: // it answers any name
	case len(names) > 0:
		hints = append(hints, "the server may have no assignment named "+phrase.QuotedList(names, phrase.Few))
	case kind == xds.UnknownServer:
		hints = append(hints, delivery.NameAssignments)
	}

	if suggests(s.totalSilence(names), "transport") {
		hints = append(hints, "a snapshot cache in ADS mode answers only requests for all its assignments; try --transport delta")
	}
	return hints
}

func (s *Server) presetKind() xds.Server { return xds.NewTracker(nil).Kind(s.Preset) }

func (s *Server) ignoredNodeHint() string {
	if s.presetKind() != xds.UnknownServer {
		silence := s.totalSilence(nil)
		if len(silence.Try) == 0 {
			return silence.Cause
		}
		return fmt.Sprintf("%s; try %s", silence.Cause, silence.Try[0])
	}

	const cause = "many servers ignore unknown nodes; "
	if s.Proxy.config != nil || s.ProxyCommand == "" {
		return cause + fmt.Sprintf("if the proxy does not run as %q, pass its --node-id", s.Node.GetId())
	}
	return cause + "pass the proxy's --node-id, or its bootstrap:\n      " + s.ProxyCommand
}

// IgnoredRequest returns a routine note with what a silent server was asked for.
func (s *Server) IgnoredRequest(f *Fetched) diag.Notes {
	if !s.WasAsked() || !s.isSilent(f.Tracker) {
		return nil
	}
	silences := f.Tracker.Explain(s.Options, s.Preset)
	if len(silences) == 0 {
		return nil
	}
	return diag.Notes{{Code: codeNotRead, Text: "requested " + silences[0].Asked, Routine: true}}
}

func (s *Server) silentNode() string {
	return fmt.Sprintf("%s accepted the stream, but sent nothing for the node %q", s.Dial.Target, s.Node.GetId())
}

// nothingServed is the error for a server that has sent neither clusters nor, in answer to b, an assignment.
func (s *Server) nothingServed(b *standby) error {
	target, node := s.Dial.Target, s.Node.GetId()
	nodeHint := s.withProxyCommand(delivery.RefusedNode)
	switch names := b.list.Names(b.list.Assignments); {
	case !b.isEmpty():
		return hint.With(errors.New(s.silentNode()), s.silenceHints()...)
	case len(names) > 0:
		return hint.With(Unanswered("%s has no assignment named %s for the node %q", target, phrase.QuotedList(names, phrase.Few), node), nodeHint)
	}
	return hint.With(fmt.Errorf("%s lists no assignments for the node %q", target, node), delivery.NameAssignments, nodeHint)
}
