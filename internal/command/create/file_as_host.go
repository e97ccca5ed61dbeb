package create

import (
	"fmt"
	"os"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/hostlist"
)

// isFile reports whether a word that was given as a host names a file or standard input.
func isFile(word string) bool {
	info, err := os.Stat(word)
	return word == "-" || err == nil && !info.IsDir()
}

func fileHint(name string) string {
	const advice = "to read a list of hosts, use --csv %[1]s; for Kubernetes EndpointSlices, use --endpoint-slice %[1]s"
	return fmt.Sprintf(advice, cmdline.Quote(name))
}

// parseHost reads a HOST argument or a value of --endpoint.
func parseHost(spec string) (*hostlist.Host, error) {
	host, err := hostlist.ParseSpec(spec)
	if err != nil && isFile(spec) {
		return nil, hint.With(err, fileHint(spec))
	}
	return host, err
}

// findFile returns the first host that was typed without a port and names a file, or "".
func findFile(hosts []*hostlist.Host) string {
	for _, h := range hosts {
		if address := h.Socket().GetAddress(); h.NeedsPort && isFile(address) {
			return address
		}
	}
	return ""
}

// portHint returns the advice for a host of the command line that gets no port.
func (c *gathered) portHint() string {
	if c.fileAsHost != "" {
		return fileHint(c.fileAsHost)
	}
	return "write it as HOST:PORT, or give --port NUMBER"
}
