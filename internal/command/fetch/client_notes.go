package fetch

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/pkg/diag"
)

// stateNotes words the facts about an Envoy that may be intended or over, and the faults beside the names. Other faults are warnings.
func stateNotes(c *source.Client, s *source.Snapshot) (notes diag.Notes) {
	var rejected, clusters []string
	for _, f := range s.Facts() {
		switch {
		case f.IsCounted() && f.Kind == admindump.OfCluster:
			clusters = append(clusters, f.Name)
		case f.IsCounted():
			rejected = append(rejected, f.String())
		case f.Code == admindump.StreamsReset:
			notes.Add(diag.Note{Code: f.Code.Names().Cause, Text: f.Explained()})
		}
	}
	if f := s.State.Find(admindump.Subject{}, admindump.SomeListenersStopped); f != nil { // whichever names were given
		notes.Add(diag.Note{Code: admindump.SomeDrained, Text: f.Message})
	}

	if len(clusters) > 0 {
		rejected = slices.Insert(rejected, 0, "the endpoints of "+phrase.QuotedList(grouping.Distinct(clusters), phrase.Few))
	}
	if len(rejected) > 0 {
		notes.Add(diag.Notef(admindump.RejectionsCounted, "since it started, the proxy has rejected updates of %s, and may still hold an older version; run '%s'",
			phrase.List(grouping.Distinct(rejected), phrase.Few), whyCommand(c)))
	}
	return slices.Concat(notes, s.State.Notes(""), admindump.NotesOnLeftOut("", s.LeftOutFacts()))
}

func whyCommand(c *source.Client) string {
	address := source.RedactURL(c.Name)
	if !strings.Contains(address, "://") {
		address = string(source.Admin) + address
	}
	return cmdline.Join([]string{"edsctl", "why", address})
}

// watchNotes keeps a note about a watched client from being repeated while it applies.
type watchNotes struct {
	hasReading bool
	previous   diag.Notes
}

// fresh returns the notes that the previous reading did not have. Rejections after the first reading are events instead.
func (n *watchNotes) fresh(c *source.Client, s *source.Snapshot) diag.Notes {
	current := append(s.Notes(""), stateNotes(c, s)...)
	fresh := slices.DeleteFunc(slices.Clone(current), func(note diag.Note) bool {
		isEvent := n.hasReading && note.Code == admindump.RejectionsCounted
		return isEvent || slices.Contains(n.previous, note)
	})

	n.hasReading, n.previous = true, current
	return fresh
}
