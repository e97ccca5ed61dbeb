package admindump

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Rule returns the rule under which validate reports the fact, or "". For a gRPC client, that is an error only if calls fail.
func (f *Fact) Rule() string {
	switch {
	case !f.IsGRPC():
		return f.Code.Names().Rule
	case f.Unusable:
		return ResourceNotReceived
	case f.Code == Rejected:
		return RejectionsCounted
	}
	return UpdateWarming
}

// IsCounted reports whether the fact is a failed update at some time since the proxy started, from which it may have recovered.
func (f *Fact) IsCounted() bool { return f.Code.Names().Rule == RejectionsCounted }

// IsCurrentFault reports whether the fact is something that is wrong now.
func (f *Fact) IsCurrentFault() bool {
	return f.Rule() != "" && f.Code != SomeListenersStopped && !f.IsCounted()
}

// IsAbout reports whether a name is that of the fact's cluster or, for a gRPC client, of its resource of any type.
func (f *Fact) IsAbout(name string) bool {
	if f.Kind != OfCluster && !f.IsGRPC() {
		return false
	}
	return f.Name == name || f.ResourceName() == name
}

// ResourceName returns the name under which the client has asked for what the fact is about.
func (f *Fact) ResourceName() string { return cmp.Or(f.Assignment, f.Name) }

// Concerns reports whether the fact belongs in a report on some clusters and assignments: it is about one of them, about CDS or
// about the connection, or no request can reach them for lack of a listener or its routes.
func (f *Fact) Concerns(names []string) bool {
	switch {
	case f.Subject == allCDS, f.Code == NoListeners, f.stopsAllCalls:
		return true
	case f.Subject == wholeProxy:
		return slices.Contains([]Code{Disconnected, ConnectionPending, StreamsReset}, f.Code)
	}
	return slices.ContainsFunc(names, f.IsAbout)
}

// NotesOnLeftOut takes the facts that a report on some names leaves out. A name hides only those about other clusters, so it
// returns a note for each other kind of fault that applies now. A note has no counter, and so stays the same while its fault lasts.
func NotesOnLeftOut(file string, facts []*Fact) (notes diag.Notes) {
	faults := slices.DeleteFunc(slices.Clone(facts), func(f *Fact) bool { return f.Kind == OfCluster || !f.IsCurrentFault() })

	type kind struct {
		code       Code
		of         SubjectKind
		isUnusable bool
	}
	for _, same := range grouping.By(faults, func(f *Fact) kind { return kind{f.Code, f.Kind, f.Unusable} }) {
		text := same[0].WithoutDetail() // that may quote secrets
		if others := grouping.Distinct(grouping.Map(same, (*Fact).ResourceName))[1:]; len(others) > 0 {
			text += "; likewise for " + phrase.QuotedList(others, phrase.Few)
		}
		if same[0].Detail != "" {
			text += "; leave out the name to see the reason"
		}
		notes.Add(diag.Note{Code: FaultBesideName, File: file, Text: text})
	}
	return notes
}

// EndsAllClear reports whether a note says that a client may not serve requests, although no finding does.
func EndsAllClear(n diag.Note) bool { return n.Code == FaultBesideName || n.Code == ListenersAbsent }

// Explained returns the message with the reason, if the pages of an Envoy show one.
func (f *Fact) Explained() string {
	if f.Why == nil || f.IsGRPC() {
		return f.Message
	}
	return f.Message + "; " + f.Why.Message
}

// Notes returns the facts that are no fault, because they may be intended, and that belong to no resource. s may be nil.
func (s *State) Notes(file string) diag.Notes {
	if s == nil {
		return nil
	}
	f := s.Find(allLDS, NoListeners)
	if f == nil || f.Evidence[0].Page != pageStats { // a dump may have been filtered
		return nil
	}
	return diag.Notes{{Code: ListenersAbsent, File: file, Text: f.Message}}
}
