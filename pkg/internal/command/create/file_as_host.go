package create

import (
	"fmt"
	"os"

	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
)

// fileHints returns the advice for a refused host that is really a file or standard input, and none for any other.
func fileHints(host string) []string {
	info, err := os.Stat(host)
	isFile := err == nil && !info.IsDir()
	if !isFile && host != "-" {
		return nil
	}

	const advice = "to read a list of hosts, use --csv %[1]s; for Kubernetes EndpointSlices, use --endpoint-slice %[1]s"
	return []string{fmt.Sprintf(advice, flagset.ShellQuoted(host))}
}

// parseHost reads a HOST argument or a value of --endpoint.
func parseHost(spec string) (*hostlist.Host, error) {
	host, err := hostlist.ParseSpec(spec)
	if err != nil {
		return nil, hint.With(err, fileHints(spec)...)
	}
	return host, nil
}

// explainMissingPort replaces the advice about ports if a host that lacks one is a file.
func explainMissingPort(err error, hosts []*hostlist.Host) error {
	for _, h := range hosts {
		if hints := fileHints(h.Socket().GetAddress()); h.NeedsPort && hints != nil {
			return hint.With(err, hints...)
		}
	}
	return err
}
