package source

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// isSilent reports whether the server has accepted a stream, and has neither answered on it nor closed it.
func (s *Server) isSilent(t *xds.Tracker) bool {
	isStream := s.Transport == xds.SotW || s.Transport == xds.Delta
	return isStream && !s.hasAnswered.Load() && t.Ignored == 0 && t.LastClose == nil
}

// causesOf returns the causes of all that a tracker still waits for.
func (s *Server) causesOf(t *xds.Tracker) (causes []delivery.Cause) {
	for _, silence := range t.Explain(s.Options, s.Preset) {
		causes = append(causes, silence.Causes...)
	}
	return causes
}

// PossibleCauses corrects the causes that one stream shows by what the run has asked and received on others.
func (s *Server) PossibleCauses(causes []delivery.Cause) (possible []delivery.Cause) {
	mayWantAll := slices.ContainsFunc(causes, func(c delivery.Cause) bool { return c.Kind == delivery.WantsAllNames })
	if others := s.withheldFor.Load(); mayWantAll && others != nil {
		if fault := s.rejectedClusterOf(*others); fault != nil {
			return []delivery.Cause{withheldByRejection(fault)}
		}
	}

	for _, c := range causes {
		switch {
		case c.IsAboutNode() && (s.HasAnswered() || s.AwaitsClusters()):
		case c.Kind == delivery.OnlyByName && s.Focus != "":
			possible = append(possible, delivery.Cause{Kind: delivery.MayLackName, Name: s.Focus})
		default:
			possible = append(possible, c)
		}
	}
	return possible
}

// Asker describes the run for the remedies of a silence.
func (s *Server) Asker() delivery.Asker {
	asker := delivery.Asker{NodeID: s.Node.GetId()}
	if s.Proxy.config == nil {
		asker.ProxyCommand = s.ProxyCommand
	}
	return asker
}

// silenceNote is the short line for a server that has not answered yet. The causes are left to the error.
func (s *Server) silenceNote(causes []delivery.Cause) string {
	if s.mayNeedName.Load() || !slices.ContainsFunc(causes, delivery.Cause.IsAboutNode) {
		return "no answer yet from " + s.Dial.Target
	}

	note := fmt.Sprintf("no answer yet for the node %q", s.Node.GetId())
	if s.HasDefaultNode {
		note += "; the server may need --node-id or --bootstrap"
	}
	return note
}

// silences returns what a fetch has requested in vain, with the causes that remain after all its requests.
func (s *Server) silences(f *Fetched) (silences []xds.Silence) {
	for _, silence := range f.Tracker.Explain(s.Options, s.Preset) {
		if cause, isKnown := f.knownCauses[silence.Name]; isKnown {
			silence.Causes = []delivery.Cause{cause}
		}
		if silence.Name == "" || f.Absent[silence.Name].Why != nil {
			silences = append(silences, silence)
		}
	}
	return silences
}

// silenceError returns one error for each group of names with the same cause. what begins their texts.
func (s *Server) silenceError(what string, f *Fetched, silences []xds.Silence, timeout time.Duration) error {
	if s.HasListenerTemplate && len(f.NotTargets) > 0 {
		err := Unanswered("%s: cannot look up %s as a target without the bootstrap's listener template", what, silentSubjects(silences))
		return hint.With(err, "read the client itself with csds://HOST:PORT, or give the listener's full name if that does not begin with xdstp:")
	}

	hasFindings := s.ReportsMissing && f.Served != nil && silences[0].Name != ""
	if hasFindings && !s.isSilent(f.Tracker) {
		return Unanswered("%s: no answer for %s within %s", what, silentSubjects(silences), timeout)
	}

	type key struct {
		kind    delivery.CauseKind
		service string
	}
	asker := s.Asker()
	asker.HasTimedOut = true

	var errs []error
	for _, same := range grouping.By(silences, func(x xds.Silence) key { return key{x.Causes[0].Kind, f.serviceNames[x.Name]} }) {
		if same[0].Causes[0].Kind == delivery.LacksName {
			errs = append(errs, s.unknownNameError(what, f, silentNames(same)))
			continue
		}
		causes := slices.Concat(grouping.Map(same, func(x xds.Silence) []delivery.Cause { return x.Causes })...)
		err := Unanswered("%s: %s", what, s.describeSilence(f, same, timeout))
		name := same[0].Name
		hints := slices.Concat(s.addressAsNameHints(name), f.targetHints(name), s.silenceHints(causes, asker))
		if s.isSilent(f.Tracker) {
			hints = append(hints, s.AdminHints()...)
		}
		errs = append(errs, hint.With(err, hints...))
	}
	return errors.Join(errs...)
}

// describeSilence says what came instead of an answer.
func (s *Server) describeSilence(f *Fetched, silences []xds.Silence, timeout time.Duration) string {
	t, subjects := f.Tracker, silentSubjects(silences)
	switch {
	case s.isSilent(t) && silences[0].Name == "":
		return fmt.Sprintf("%s within %s", s.silentNode(), timeout)
	case s.isSilent(t):
		return fmt.Sprintf("%s accepted the stream, but sent nothing for %s within %s", s.Dial.Target, subjects, timeout)
	case t.Ignored > 0 && t.EDSResponses == 0:
		return fmt.Sprintf("no answer for %s within %s: received type %q instead", subjects, timeout, strings.TrimPrefix(t.IgnoredType, "type.googleapis.com/"))
	case t.CDSResponses > 0 && t.EDSResponses == 0:
		return fmt.Sprintf("%s sent clusters, but no assignment for %s within %s", s.Dial.Target, subjects, timeout)
	}
	return fmt.Sprintf("no answer for %s within %s", subjects, timeout)
}

func silentSubjects(silences []xds.Silence) string {
	if silences[0].Name == "" {
		return "clusters"
	}
	return phrase.QuotedList(silentNames(silences), phrase.Many)
}

func silentNames(silences []xds.Silence) []string {
	return grouping.Map(silences, func(x xds.Silence) string { return x.Name })
}

func (s *Server) silenceHints(causes []delivery.Cause, asker delivery.Asker) []string {
	return grouping.Map(delivery.Advise(s.PossibleCauses(causes), asker), delivery.Advice.String)
}

// unknownNameError is for names that the server evidently lacks.
func (s *Server) unknownNameError(what string, f *Fetched, names []string) error {
	name := names[0]
	err := Unanswered("%s: the server has no assignment named %s for the node %q%s", what, phrase.QuotedList(names, phrase.Many), s.Node.GetId(), f.insteadOf(name))
	switch {
	case !f.isNamed:
		return hint.With(err, fmt.Sprintf("a cluster asks for %q; %s", name, f.Absent[name].Why.Fix))
	case !s.IsGRPCNode && hostPortOrSocket().MatchString(name):
		return hint.With(err, append(s.addressAsNameHints(name), "if it is the target of a gRPC client, add --as grpc")...)
	}
	return hint.With(err, append(s.addressAsNameHints(name), f.targetHints(name)...)...)
}

// targetHints names the server's listeners, if a name was first tried as a gRPC target.
func (f *Fetched) targetHints(name string) []string {
	for _, m := range f.NotTargets {
		if m.Name == name && !m.Silent {
			return []string{"the name is not a gRPC target either: " + m.Problem().Message}
		}
	}
	return nil
}

// IgnoredRequest returns a routine note with what a server was asked for in vain.
func (s *Server) IgnoredRequest(f *Fetched) diag.Notes {
	silences := s.silences(f)
	if !s.WasAsked() || len(silences) == 0 {
		return nil
	}
	if silences[0].Name == "" && !s.isSilent(f.Tracker) { // the run may not have needed clusters
		return nil
	}
	return diag.Notes{{Code: codeNotRead, Text: "requested " + silences[0].Asked, Routine: true}}
}

func (s *Server) silentNode() string {
	if s.mayNeedName.Load() {
		return fmt.Sprintf("%s does not list its clusters, and sent the node %q nothing without a name", s.Dial.Target, s.Node.GetId())
	}
	return fmt.Sprintf("%s accepted the stream, but sent nothing for the node %q", s.Dial.Target, s.Node.GetId())
}

// nothingServed is the error for a server that has sent neither clusters nor, in answer to b, an assignment.
func (s *Server) nothingServed(clusters *xds.Tracker, b *standby) error {
	target, node := s.Dial.Target, s.Node.GetId()
	nodeHint := s.withProxyCommand(delivery.RefusedNode)
	switch names := b.list.Names(b.list.Assignments); {
	case !b.isEmpty():
		byName := []delivery.Cause{{Kind: delivery.OnlyByName}}
		causes := slices.Concat(s.causesOf(clusters), byName)
		if s.mayNeedName.Load() {
			causes = slices.Concat(byName, causes)
		}
		return hint.With(errors.New(s.silentNode()), s.silenceHints(causes, s.Asker())...)
	case len(names) > 0:
		return hint.With(Unanswered("%s has no assignment named %s for the node %q", target, phrase.QuotedList(names, phrase.Few), node), nodeHint)
	}
	return hint.With(fmt.Errorf("%s lists no assignments for the node %q", target, node), delivery.NameAssignments, nodeHint)
}
