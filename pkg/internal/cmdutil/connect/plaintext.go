package connect

import (
	"fmt"
	"io"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
)

// WarnOfPlaintext warns if headers or a token go without TLS to addresses that have no scheme, unless the user has asked for that.
// Scripts rely on their being sent.
func (f *Flags) WarnOfPlaintext(w io.Writer, sources []*source.Source) {
	var addresses []string
	for _, s := range sources {
		if !s.Bare || s.Err != nil || s.Client == nil {
			continue
		}
		if dial := s.Client.Dial; dial.Plaintext && hasCredentials(dial) {
			addresses = append(addresses, source.RedactURL(s.Arg))
		}
	}
	if f.plaintext || len(addresses) == 0 {
		return
	}

	slices.Sort(addresses)
	fmt.Fprintf(w, "warning: the headers or token go to %s in plaintext; write https://HOST:PORT to use TLS, or add --plaintext if that is intended\n",
		layout.OneLine(phrase.List(addresses, phrase.Few)))
}
