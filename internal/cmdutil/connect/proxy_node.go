package connect

import (
	"fmt"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// ProxyNode is the node of the proxy that a run reads beside a server.
type ProxyNode struct {
	*corev3.Node
	Bootstrap []byte // the JSON in its config dump; nil for a gRPC client
	Source    string // the address or file that it comes from
}

// NamesClient reports whether a flag says as whom a server is asked.
func (f *Flags) NamesClient() bool {
	id, _ := f.FlagSet.GetString("node-id")
	return id != "" || f.bootstrap != "" || f.as != ""
}

// loan is what a server gets of a proxy's node.
type loan struct {
	node    *corev3.Node
	leftOut []string // the keys that it lacks, and that no flag supplies
	payload payload
	// lacksLDS is set if the proxy requests no listeners, so that the server does not expect that of its node.
	lacksLDS bool
}

// givenBootstrap is what --bootstrap contributes to a loan.
type givenBootstrap struct {
	servers []string     // they count only if the proxy shows none
	node    *corev3.Node // the server may get all of it, so the connection has checked its exposure
}

// lend is the one place that decides what the server at target gets of a proxy's node.
func (f *Flags) lend(proxy ProxyNode, target string, given givenBootstrap) (loan, error) {
	public, private := redact.PublicNode(proxy.Node)
	if len(private) == 0 { // which spares a fleet the decoding of its bootstraps
		return loan{node: public}, nil
	}

	list := source.NewProxy(proxy.Node, proxy.Bootstrap).Subscriptions
	own := list.Servers()
	whole := loan{node: proto.CloneOf(proxy.Node), payload: payload{fromBootstrap: redact.HasCredential(proxy.Node)}}
	if slices.Contains(own, subscription.Address(target)) && !list.Encrypts(target) {
		whole.payload.bootstrap = plaintextHere
	}
	if len(own) == 0 {
		own = given.servers
	}
	if slices.Contains(own, subscription.Address(target)) || slices.Contains(own, subscription.Address(f.typedValue("authority"))) {
		return whole, nil
	}

	var leftOut, doubtful []string
	for _, key := range private {
		parent, last := key.Path[:len(key.Path)-1], key.Path[len(key.Path)-1]
		value := metadataAt(proxy.Node, parent)[last]
		switch name := strings.Join(key.Path, "."); {
		case slices.ContainsFunc(f.nodeMetadata, func(field nodeField) bool { return field.key == key.Path[0] }):
		case proto.Equal(value, metadataAt(given.node, parent)[last]):
			metadataAt(public, parent)[last] = proto.CloneOf(value)
		case key.Privacy == redact.Doubtful:
			doubtful = append(doubtful, name)
		default:
			leftOut = append(leftOut, name)
		}
	}
	if len(doubtful) > 0 {
		return loan{}, f.doubtfulMetadataError(proxy, target, own, doubtful)
	}
	return loan{node: public, leftOut: leftOut}, nil
}

// metadataAt returns the mapping at a path in a node's metadata, or nil.
func metadataAt(node *corev3.Node, path []string) map[string]*structpb.Value {
	fields := node.GetMetadata().GetFields()
	for _, key := range path {
		fields = fields[key].GetStructValue().GetFields()
	}
	return fields
}

// typedValue returns the value that a flag has on the command line, or "". A variable is for many runs, and so for many servers.
func (f *Flags) typedValue(name string) string {
	if flag := f.FlagSet.Lookup(name); flag != nil && flagset.IsOnCommandLine(flag) {
		return flag.Value.String()
	}
	return ""
}

// doubtfulMetadataError refuses to ask, because the answer without those keys could differ from the proxy's.
func (f *Flags) doubtfulMetadataError(proxy ProxyNode, target string, own, keys []string) error {
	const format = "%s is not known to be the control plane of %s, whose metadata %s may be secret, but may also decide the answer"
	err := fmt.Errorf(format, target, proxy.Source, phrase.QuotedList(keys, phrase.Many))

	var declare string
	switch {
	case len(own) == 0:
		declare = "if it is that control plane, pass the client's bootstrap with --bootstrap"
	case f.typedValue("authority") == "":
		declare = fmt.Sprintf("if it leads to %s, as a forwarded port does, add --authority %s", own[0], cmdline.Quote(own[0]))
	default: // other proxies may need the address that is declared now
		const advice = "if it leads to %s, use --authority %s instead; only one counts, so if the proxies have different addresses for it, " +
			"check each group in a run of its own"
		declare = fmt.Sprintf(advice, own[0], cmdline.Quote(own[0]))
	}
	const otherwise = "otherwise give the values with --node-metadata KEY=VALUE (a mapping as a whole, in JSON), " +
		"or ask as another node, with a --node-id other than %q"
	return outcome.ArgumentError{Err: hint.With(err, declare, fmt.Sprintf(otherwise, proxy.GetId()))}
}

// withoutMetadata returns the clause that names the keys which were left out, or "".
func (l loan) withoutMetadata() string {
	if len(l.leftOut) == 0 {
		return ""
	}
	return ", without its metadata " + phrase.QuotedList(l.leftOut, phrase.Many) + "; --node-metadata adds it"
}

// baseNode returns the node to which the flags apply, which may be nil, and a note if a proxy has a part in that.
func (c Connector) baseNode(b *xds.Bootstrap, target string) (_ loan, notes []string, err error) {
	proxy := c.Proxy
	switch {
	case proxy == nil, b.GRPC, b.Node != nil: // a variable can name a bootstrap too
		return loan{node: b.Node}, nil, nil
	case proxy.GetId() == "":
		return loan{}, []string{fmt.Sprintf("the control plane is asked as %q, because %s has no node id; --node-id gives one", c.defaultNodeID(), proxy.Source)}, nil
	case source.IsKuma("", proxy.Node): // before secrets are left out, because its token may be the only sign
		return loan{}, []string{fmt.Sprintf("the control plane is not asked as %q, because Kuma could lock that proxy out", proxy.GetId())}, nil
	}

	lent, err := c.lend(*proxy, target, givenBootstrap{})
	if err != nil {
		return loan{}, nil, err
	}
	lent.node.UserAgentName, lent.node.UserAgentVersionType = "", nil // by this, the server's log can tell edsctl from the proxy
	lent.lacksLDS = !source.NewProxy(proxy.Node, proxy.Bootstrap).Subscriptions.Listeners.IsRemote()
	return lent, []string{fmt.Sprintf("the control plane is asked as %q, the node of %s%s", proxy.GetId(), proxy.Source, lent.withoutMetadata())}, nil
}
