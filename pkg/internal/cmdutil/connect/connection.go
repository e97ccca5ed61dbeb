package connect

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/xds"
)

// Connector applies the connection flags in the circumstances of one run.
type Connector struct {
	*Flags
	// BesideControlPlane is set when a command reads a control plane as well as proxies. The TLS flags, headers and token
	// are then for the control plane alone.
	BesideControlPlane bool
	// WaitsForServer is set if a server that is not up yet is no error.
	WaitsForServer bool
}

// connection says how a management server is asked.
type connection struct {
	xds.Options
	server         Server
	notes          []string // what the user should know
	open           source.OpenChoices
	envoyBootstrap []byte // see bootstrapFile
	hasDefaultNode bool   // nothing has given it an id
	hasFallenBack  bool   // to plaintext
}

// Resolver returns the resolver for a command's arguments.
func (c Connector) Resolver(env *console.Process) source.Resolver {
	dial := func(ref source.Ref) (xds.Dial, error) {
		flags := c.Flags
		if c.BesideControlPlane {
			flags = &Flags{FlagSet: c.FlagSet, maxMsgSize: c.maxMsgSize, connectTimeout: c.connectTimeout}
		}
		return flags.dial(Server{}, &xds.Bootstrap{Target: ref.Arg}, env)
	}
	return source.Resolver{Dial: dial, Cluster: c.Kube.Session(env)}
}

// Subscription resolves the flags and prints their notes. withRouting says whether listeners and routes are wanted.
func (c Connector) Subscription(
	ctx context.Context, env *console.Process, say *Remarks, server Server, names []string, withRouting bool,
) (*source.Server, error) {
	conn, err := c.connection(ctx, env, say, server)
	if err != nil {
		return nil, err
	}
	say.notes(conn.notes)

	s := &source.Server{Options: conn.Options, Names: names, Preset: c.as, Proxy: source.NewProxy(conn.Node, conn.envoyBootstrap), SkipRouting: !withRouting}
	s.Focus, _ = c.FlagSet.GetString("name") // in fetch and watch it is a list, and among the names
	s.Open = conn.open
	s.LacksAdminPages = server.lacksAdminPages
	s.HasDefaultNode = conn.hasDefaultNode
	s.ProxyCommand = c.proxyCommand(conn)
	s.IsFirstAttempt = server.found != nil
	s.GivesUpOnNames = server.found != nil && !c.WaitsForServer && !c.FlagSet.Changed("timeout")
	s.SkipClusters = c.clusterWait == 0
	s.OnSlowPoll = say.warn
	s.OnFound = func(p source.Protocol) {
		verbosity, _ := c.FlagSet.GetCount("verbose")
		if text := c.foundNote(conn, s, p, verbosity > 0); text != "" {
			say.Note(text)
		}
	}
	s.Proxy.Subscriptions.Overrides = c.overrides()
	s.Proxy.Subscriptions.SelectServer(conn.Dial.Target)
	say.notes(s.Prepare())
	return s, nil
}

// overrides returns what --service and --transport impose on every subscription.
func (f *Flags) overrides() subscription.Overrides {
	return subscription.Overrides{OneStream: xds.Service(f.service) == xds.ServiceADS, OneTransport: f.FlagSet.Changed("transport")}
}

// connection puts flags, preset and bootstrap together, in this order of precedence.
func (c Connector) connection(ctx context.Context, env *console.Process, say *Remarks, server Server) (*connection, error) {
	b, file, err := server.ReadBootstrap(ctx, env)
	if err != nil {
		return nil, err
	}
	asksForTLS := c.asksForTLS(server, b)
	b = withoutForeignSettings(b, file.EnvoyText, server.Address)

	o := xds.Options{
		Transport: xds.Transport(c.transport), Service: xds.Service(c.service), Ack: xds.AckMode(c.ack), RefreshDelay: c.Refresh,
		TransportVersion: xds.Version(c.transportVersion), ResourceVersion: xds.Version(c.resourceVersion),
		NodeOnce: b.NodeOnce, StaticClusters: b.StaticClusters, ClusterWait: c.clusterWait,
	}
	if b.GRPC {
		o.Client = diag.GRPC
	}
	var preset xds.Preset
	if c.as != "" {
		if preset, err = xds.FindPreset(c.as); err != nil {
			return nil, exit.UsageError(err)
		}
		o.Client, o.NodeOnce = preset.Client, o.NodeOnce || preset.NodeOnce
	}
	if c.as == "kuma" && b.Transport != "" {
		preset.Transport = b.Transport // older releases have no delta, and their bootstrap says so
	}

	node, hasDefaultNode, err := c.node(b.Node, &preset, env)
	if err != nil {
		return nil, err
	}
	o.Node = node
	if o.Dial, err = c.dial(server, b, env); err != nil {
		return nil, err
	}
	open, err := c.chooseProtocol(&o, server, preset, b)
	if err != nil {
		return nil, err
	}

	if source.IsKubernetes(server.Address) {
		if err := c.Kube.Session(env).Forward(ctx, server.Address, &o.Dial); err != nil {
			return nil, err
		}
	}
	hasFallenBack, err := c.fallBackToPlaintext(ctx, say, &o, server.found, asksForTLS)
	if err != nil {
		return nil, err
	}

	c.acceptPresetCertificate(&o.Dial)
	o.Dial.RawToken, o.Dial.TokenHeader = o.Dial.RawToken || preset.RawToken, preset.TokenHeader
	if c.as == "envoy" && o.Dial.Authority == "" && b.ServerCluster != "" {
		host, _, _ := net.SplitHostPort(o.Dial.Target) // the certificate is still checked against the real host
		o.Dial.Authority, o.Dial.ServerName = b.ServerCluster, cmp.Or(o.Dial.ServerName, host)
	}
	if source.IsKuma(c.as, o.Node) {
		b.Notes = append(b.Notes, fmt.Sprintf("Kuma allows one stream per node id: while edsctl is connected as %q, that proxy cannot reconnect", o.Node.GetId()))
	}
	return &connection{
		Options: o, server: server, notes: b.Notes, open: open, envoyBootstrap: file.EnvoyText,
		hasDefaultNode: hasDefaultNode, hasFallenBack: hasFallenBack,
	}, nil
}

// withoutForeignSettings drops the connection settings of a bootstrap, including its credentials, if the user has named another
// of its servers than the one that they are for.
func withoutForeignSettings(b *xds.Bootstrap, envoyText []byte, server string) *xds.Bootstrap {
	target, _, err := xds.ParseServer(server)
	if server == "" || err != nil || source.NewProxy(b.Node, envoyText).Subscriptions.SelectServer(target) {
		return b
	}
	note := fmt.Sprintf("the bootstrap's TLS settings and credentials for %s are not used for %s", b.Target, target)
	return &xds.Bootstrap{Node: b.Node, StaticClusters: b.StaticClusters, Service: xds.ServiceEDS, Notes: []string{note}}
}

func (f *Flags) node(base *corev3.Node, preset *xds.Preset, env *console.Process) (n *corev3.Node, hasDefaultID bool, err error) {
	// The command may have declared these flags itself.
	id, _ := f.FlagSet.GetString("node-id")
	cluster, _ := f.FlagSet.GetString("node-cluster")
	locality, _ := f.FlagSet.GetString("node-locality")

	n = &corev3.Node{}
	if base != nil {
		n = proto.Clone(base).(*corev3.Node)
	}
	for _, field := range f.nodeMetadata {
		if n.GetMetadata().GetFields() == nil {
			n.Metadata = &structpb.Struct{Fields: map[string]*structpb.Value{}}
		}
		n.Metadata.Fields[field.key] = field.value
	}
	if id != "" {
		n.Id = id
	}
	if cluster != "" {
		n.Cluster = cluster
	}
	if locality != "" {
		if strings.Count(locality, "/") > 2 {
			return nil, false, exit.Usagef("--node-locality: value %q: must have the form REGION/ZONE/SUB_ZONE", locality)
		}
		n.Locality = canonical.ParseLocality(locality)
	}
	preset.Apply(n)
	if n.Id == "" {
		n.Id = f.defaultNodeID()
		hasDefaultID = true
	}
	if n.Cluster == "" {
		n.Cluster = "edsctl"
	}
	if n.UserAgentName == "" {
		n.UserAgentName = "edsctl"
		n.UserAgentVersionType = &corev3.Node_UserAgentVersion{UserAgentVersion: env.Version.Number}
	}
	if len(n.ClientFeatures) == 0 && f.as != "envoy" {
		n.ClientFeatures = []string{"xds.config.resource-in-sotw", "xds.config.supports-resource-ttl"}
	}
	return n, hasDefaultID, nil
}

func (f *Flags) dial(server Server, b *xds.Bootstrap, env *console.Process) (xds.Dial, error) {
	d := xds.Dial{
		Target: b.Target, Plaintext: b.Plaintext, CACert: b.CACert, Cert: b.Cert, Key: b.Key, ServerName: b.SNI, Authority: b.Authority,
		Headers: append(append([]xds.Header(nil), b.Headers...), f.headers...), TokenFile: b.TokenFile, Insecure: f.insecure,
		MaxMsgSize: f.maxMsgSize, ConnectTimeout: f.connectTimeout, Keepalive: f.keepalive, UserAgent: "edsctl/" + env.Version.Number,
		ReadFile: flagset.NewFlagFiles(flagset.MaxCredentials).Read, TLS: b.TLS, RawToken: b.RawToken,
	}
	if b.MaxMsgSize > 0 && !f.FlagSet.Changed("max-msg-size") {
		d.MaxMsgSize = b.MaxMsgSize
	}
	if b.Keepalive > 0 && !f.FlagSet.Changed("keepalive") {
		d.Keepalive = b.Keepalive
	}
	for _, name := range []string{"HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy"} {
		d.Secrets = append(d.Secrets, proxySecrets(env.Getenv(name))...)
	}
	hasTLSFlags := f.hasTLSFlags()
	if source.IsKubernetes(server.Address) {
		d.Target, d.Plaintext = server.Address, false
	} else if server.Address != "" {
		target, plaintext, err := xds.ParseServer(server.Address)
		if err != nil {
			return d, exit.Usagef("--server: value %q: %w", source.RedactURL(server.Address), err)
		}
		d.Target = target
		d.Plaintext = b.Plaintext && subscription.Address(target) == subscription.Address(b.Target) && !hasTLSFlags
		if plaintext != nil && server.found == nil { // a socket without a scheme may have TLS too
			d.Plaintext = *plaintext
		}
	}
	if d.Target == "" {
		return d, exit.UsageError(f.noServerError(b.Notes))
	}
	if f.FlagSet.Changed("plaintext") {
		d.Plaintext = f.plaintext
	}
	for value, field := range map[*string]*string{&f.caCert: &d.CACert, &f.cert: &d.Cert, &f.key: &d.Key, &f.serverName: &d.ServerName, &f.authority: &d.Authority, &f.tokenFile: &d.TokenFile} {
		if *value != "" {
			*field = *value
		}
	}
	if (f.cert != "" || f.key != "") && (d.Cert == "" || d.Key == "") {
		return d, exit.Usagef("--cert and --key must be given together")
	}
	if d.Plaintext && hasTLSFlags {
		return d, exit.Usagef("--plaintext cannot be combined with TLS flags")
	}
	return d, nil
}

// proxySecrets are the password in the URL of a proxy, and the form in which the proxy is told it.
func proxySecrets(proxy string) []string {
	u, err := url.Parse(proxy)
	if err != nil || u.User == nil {
		return nil
	}
	password, _ := u.User.Password()
	return []string{password, base64.StdEncoding.EncodeToString([]byte(u.User.Username() + ":" + password))}
}

// noServerError says how to name a server. notes are those about the bootstrap.
func (f *Flags) noServerError(notes []string) error {
	how := "name it in the argument: xds://HOST:PORT"
	if f.bootstrap != "" {
		return hint.With(fmt.Errorf("no management server found in %s", f.bootstrap), append(notes, how)...)
	}
	return hint.With(errors.New("no server given"), how+", or give an Envoy or gRPC bootstrap with --bootstrap FILE")
}
