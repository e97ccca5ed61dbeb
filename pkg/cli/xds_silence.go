package cli

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/render"
)

// hintAtSilence tells a person at a terminal why a server may not be answering, so that they need not wait for the timeout.
func (p *progress) hintAtSilence(cause string) {
	if p.terminal {
		p.finish()
		fmt.Fprintf(p.w, "note: no answer yet; likely cause: %s; --node-id or --bootstrap sets the node\n", render.OneLine(cause))
	}
}
