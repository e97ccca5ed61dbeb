package connect

import (
	"fmt"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/xds"
)

// ProxyNode is the node of the Envoy that a run reads beside a server.
type ProxyNode struct {
	*corev3.Node
	Source string // the address or file that it comes from
}

// NamesClient reports whether a flag says as whom a server is asked.
func (f *Flags) NamesClient() bool {
	id, _ := f.FlagSet.GetString("node-id")
	return id != "" || f.bootstrap != "" || f.as != ""
}

// baseNode returns the node to which the flags apply, which may be nil, and says so if a proxy has a part in that.
func (c Connector) baseNode(say *Remarks, b *xds.Bootstrap) *corev3.Node {
	proxy := c.Proxy
	switch {
	case proxy == nil, b.GRPC, b.Node != nil: // a variable can name a bootstrap too
		return b.Node
	case proxy.GetId() == "":
		say.Note(fmt.Sprintf("the control plane is asked as %q, because %s has no node id; --node-id gives one", c.defaultNodeID(), proxy.Source))
		return nil
	case source.IsKuma("", proxy.Node): // before secrets are left out, because its token may be the only sign
		say.Note(fmt.Sprintf("the control plane is not asked as %q, because Kuma could lock that proxy out", proxy.GetId()))
		return nil
	}

	// The server may not be the proxy's own, so it gets no secret. Its log can tell edsctl from the proxy by the user agent.
	node, secrets := redact.WithoutSecretMetadata(proxy.Node)
	node.UserAgentName, node.UserAgentVersionType = "", nil
	say.Note(fmt.Sprintf("the control plane is asked as %q, the node of %s%s", node.GetId(), proxy.Source, c.withoutMetadata(secrets)))
	return node
}

// withoutMetadata returns the clause that names the keys which were left out and which no flag supplies, or "".
func (f *Flags) withoutMetadata(paths [][]string) string {
	var keys []string
	for _, path := range paths {
		if !slices.ContainsFunc(f.nodeMetadata, func(given nodeField) bool { return given.key == path[0] }) {
			keys = append(keys, strings.Join(path, "."))
		}
	}
	if len(keys) == 0 {
		return ""
	}
	return ", without its metadata " + phrase.QuotedList(keys, phrase.Many) + "; --node-metadata adds it"
}
