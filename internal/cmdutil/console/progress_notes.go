package console

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/report/layout"
)

// HintAtSilence tells a person at a terminal what a server has not answered, so that they need not wait for the timeout.
func (p *Progress) HintAtSilence(text string) {
	if p.Terminal {
		p.Note(text)
	}
}

// Note prints a note at once. It is safe for concurrent use.
func (p *Progress) Note(text string) {
	p.Finish()
	p.mu.Lock()
	defer p.mu.Unlock()
	_, _ = fmt.Fprintf(p.w, "note: %s\n", layout.OneLine(text))
}
