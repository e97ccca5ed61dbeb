package cli

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/view/layout"
)

// hintAtSilence tells a person at a terminal what a server has not answered, so that they need not wait for the timeout.
func (p *progress) hintAtSilence(text string) {
	if p.terminal {
		p.note(text)
	}
}

// note prints a note at once. It is safe for concurrent use.
func (p *progress) note(text string) {
	p.finish()
	p.mu.Lock()
	defer p.mu.Unlock()
	_, _ = fmt.Fprintf(p.w, "note: %s\n", layout.OneLine(text))
}
