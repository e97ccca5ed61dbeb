package connect

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"net/url"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/certname"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Connector applies the connection flags in the circumstances of one run.
type Connector struct {
	*Flags
	// BesideControlPlane is set when a command reads a control plane as well as proxies. The TLS flags, headers and token
	// are then for the control plane alone.
	BesideControlPlane bool
	// WaitsForServer is set if a server that is not up yet is no error.
	WaitsForServer bool
	// HoldsNodeID is set if the run stays connected or asks as a running proxy, so that the proxy may need its id meanwhile.
	HoldsNodeID bool
	// Proxy, if set, is the client as which a server is asked without a bootstrap. It has no say in the address or in TLS.
	Proxy *ProxyNode
}

// connection says how a management server is asked.
type connection struct {
	xds.Options
	server         Server
	notes          []string // what the user should know
	open           source.OpenChoices
	envoyBootstrap []byte // see bootstrapFile
	given          givenBootstrap
	hasDefaultNode bool // nothing has given it an id
	security       security
	hasFallenBack  bool // to plaintext

	hasListenerTemplate bool
	lacksLDS            bool // see loan
}

// Resolver returns the resolver for a command's arguments.
func (c Connector) Resolver(env *console.Process) source.Resolver {
	newClient := func(address string) (source.Client, error) {
		d, sec, err := c.proxyDial(env, peer{address: address, isProxy: true})
		return source.Client{Dial: d, TLSAdvice: sec.advice()}, err
	}
	return source.Resolver{NewClient: newClient, Cluster: c.Kube.Session(env)}
}

// proxyDial says how to reach an address that is, or may be, that of a proxy.
func (c Connector) proxyDial(env *console.Process, p peer) (xds.Dial, security, error) {
	flags, asked := c.Flags, c.securityFlags()
	if c.BesideControlPlane {
		flags = &Flags{FlagSet: c.FlagSet, maxMsgSize: c.maxMsgSize, connectTimeout: c.connectTimeout}
		asked = securityFlags{}
	}

	p.isTyped = c.isTyped(p.address)
	sec, err := decideSecurity(p, asked)
	if err != nil {
		return xds.Dial{}, sec, err
	}
	d, err := flags.dial(p.address, sec, &xds.Bootstrap{}, env)
	if err != nil {
		return d, sec, err
	}
	if target, _, err := xds.ParseServer(p.address); err == nil { // the resolver reports a bad address, and looks up pods
		d.Target = target
		return d, sec, flags.checkExposure(sec, d, payload{fromFlags: hasHeaders(d)})
	}
	return d, sec, nil
}

// Subscription resolves the flags and prints their notes. withRouting says whether listeners and routes are wanted.
func (c Connector) Subscription(
	ctx context.Context, env *console.Process, say *Remarks, server Server, names []string, withRouting bool,
) (*source.Server, error) {
	conn, err := c.connection(ctx, env, say, server, names)
	if err != nil {
		return nil, err
	}
	options, nodeNotes := source.AsReader(c.as, conn.Options)
	say.notes(conn.notes)
	say.notes(nodeNotes)

	s := &source.Server{Options: options, Names: names, Preset: c.as, Proxy: source.NewProxy(options.Node, conn.envoyBootstrap), SkipRouting: !withRouting}
	s.Focus, _ = c.FlagSet.GetString("name") // in fetch and watch it is a list, and among the names
	s.Open = conn.open
	s.TLSAdvice = conn.security.advice()
	s.LacksAdminPages = server.lacksAdminPages
	s.HasDefaultNode = conn.hasDefaultNode
	s.HasListenerTemplate = conn.hasListenerTemplate
	s.ProxyCommand = c.proxyCommand(conn, names)
	s.IsFromBootstrap = server.Address == ""
	s.MayBeAdmin = conn.mayBeAdmin()
	s.IsFirstAttempt = server.found != nil
	s.GivesUpOnNames = server.found != nil && !c.WaitsForServer && !c.FlagSet.Changed("timeout")
	s.SkipClusters = c.clusterWait == 0
	s.HasDefaultWait = c.hasDefaultWait()
	s.OnSlowPoll = say.warn
	s.OnNamedCluster = say.Note
	s.OnFound = func(p source.Protocol) {
		verbosity, _ := c.FlagSet.GetCount("verbose")
		if text := c.foundNote(conn, s, p, verbosity > 0); text != "" {
			say.Note(text)
		}
	}
	s.Proxy.IsKuma = source.IsKuma(c.as, conn.Node)
	s.Proxy.Subscriptions.Overrides = c.overrides()
	s.Proxy.Subscriptions.SelectServer(conn.Dial.Target)
	if conn.lacksLDS {
		s.Proxy.Subscriptions.Listeners = subscription.Entry{}
	}
	say.notes(s.Prepare())
	return s, nil
}

// mayBeAdmin reports whether the user has given a host and port that no probe has told from an admin interface.
func (c *connection) mayBeAdmin() bool {
	if found := c.server.found; found != nil {
		return found.IsUnknown
	}
	isPort := c.server.Address == c.Dial.Target && c.Dial.Connect == nil && !strings.HasPrefix(c.Dial.Target, "unix:")
	return isPort && !c.hasFallenBack
}

// overrides returns what --service and --transport impose on every subscription.
func (f *Flags) overrides() subscription.Overrides {
	return subscription.Overrides{OneStream: xds.Service(f.service) == xds.ServiceADS, OneTransport: f.FlagSet.Changed("transport")}
}

// connection puts flags, preset and bootstrap together, in this order of precedence.
func (c Connector) connection(ctx context.Context, env *console.Process, say *Remarks, server Server, names []string) (*connection, error) {
	b, file, err := server.ReadBootstrap(ctx, env)
	if err != nil {
		return nil, err
	}
	c.warnOfBootstrap(ctx, env, file)

	list := source.NewProxy(b.Node, file.EnvoyText).Subscriptions
	target, err := c.target(ctx, say, server, b, list.Replicas())
	if err != nil {
		return nil, err
	}
	if target == "" {
		return nil, exit.UsageError(c.noServerError(b.Notes, names))
	}

	p := peer{
		address: server.Address, isTyped: c.isTyped(server.Address), isProxy: server.lacksAdminPages, isProbed: server.found != nil,
		bootstrap: securityInBootstrap(b, list, target),
	}
	sec, err := decideSecurity(p, c.securityFlags())
	if err != nil {
		return nil, err
	}
	given := givenBootstrap{servers: list.Servers(), node: b.Node}
	if b.GRPC {
		given.servers = []string{subscription.Address(b.Target)}
	}
	b = withoutForeignSettings(b, file.EnvoyText, server.Address)

	o := xds.Options{
		Transport: xds.Transport(c.transport), Service: xds.Service(c.service), Ack: xds.AckMode(c.ack), RefreshDelay: c.Refresh,
		TransportVersion: xds.Version(c.transportVersion), ResourceVersion: xds.Version(c.resourceVersion),
		NodeOnce: b.NodeOnce, StaticClusters: b.StaticClusters, ClusterWait: c.leastClusterWait(),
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

	base, nodeNotes, err := c.baseNode(b, target)
	if err != nil {
		return nil, err
	}
	node, hasDefaultNode, err := c.node(base.node, &preset, env)
	if err != nil {
		return nil, err
	}
	o.Node = node
	if o.Dial, err = c.dial(target, sec, b, env); err != nil {
		return nil, err
	}
	if source.IsIstioAgent(o) && readsTargets(o.Client, names) {
		return nil, source.ErrTargetsOnAgent
	}
	if err := c.checkAgent(o); err != nil {
		return nil, err
	}
	if c.HoldsNodeID && source.IsKuma(c.as, o.Node) && !c.allowLockout {
		return nil, source.ErrKumaLockout
	}
	if c.insecure && !o.Dial.Insecure {
		say.Facts("the server's certificate is verified as the bootstrap asks", "only --insecure on the command line skips that")
	}
	if b.TokenFile != "" && o.Dial.TokenFile == "" {
		say.Note("the bootstrap's jwt_token_file is not sent, because gRPC sends it only over TLS")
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
	sent := c.payload(b, p.bootstrap)
	if base.payload.fromBootstrap {
		sent.fromBootstrap, sent.bootstrap = true, base.payload.bootstrap
	}
	if err := c.checkExposure(sec, o.Dial, sent); err != nil {
		return nil, err
	}
	hasFallenBack, err := c.mayFallBack(ctx, say, o.Dial, server.found, sec, sent)
	if err != nil {
		return nil, err
	}
	if hasFallenBack {
		o.Dial.Plaintext = true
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
		Options: o, server: server, notes: append(nodeNotes, b.Notes...), open: open, envoyBootstrap: file.EnvoyText, given: given,
		hasDefaultNode: hasDefaultNode, security: sec, hasFallenBack: hasFallenBack, hasListenerTemplate: b.HasListenerTemplate,
		lacksLDS: base.lacksLDS,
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
	f.addMetadata(n)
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

// addMetadata applies --node-metadata.
func (f *Flags) addMetadata(n *corev3.Node) {
	for _, field := range f.nodeMetadata {
		if n.GetMetadata().GetFields() == nil {
			n.Metadata = &structpb.Struct{Fields: map[string]*structpb.Value{}}
		}
		n.Metadata.Fields[field.key] = field.value
	}
}

func (f *Flags) dial(target string, sec security, b *xds.Bootstrap, env *console.Process) (xds.Dial, error) {
	d := xds.Dial{
		Target: target, Plaintext: sec.encryption == noTLS, CACert: b.CACert, Cert: b.Cert, Key: b.Key, ServerName: b.SNI, Authority: b.Authority,
		Headers: append(append([]xds.Header(nil), b.Headers...), f.headers...), TokenFile: b.TokenFile, Insecure: f.skipsVerification(b),
		MaxMsgSize: f.maxMsgSize, ConnectTimeout: f.connectTimeout, Keepalive: f.keepalive, UserAgent: "edsctl/" + env.Version.Number,
		ReadFile: f.credentialReader(b), TLS: b.TLS, Names: b.Names, Unchecked: b.Unchecked, RawToken: b.RawToken,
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
	if b.GRPC && d.Plaintext {
		d.TokenFile = ""
	}
	if f.serverName != "" {
		d.Names = []string{certname.Host(f.serverName)}
	}
	for value, field := range map[*string]*string{&f.caCert: &d.CACert, &f.cert: &d.Cert, &f.key: &d.Key, &f.serverName: &d.ServerName, &f.authority: &d.Authority, &f.tokenFile: &d.TokenFile} {
		if *value != "" {
			*field = *value
		}
	}
	if strings.HasPrefix(f.authority, "unix:") { // it declares a forwarded socket, and is no valid header
		d.Authority = b.Authority
	}
	if (f.cert != "" || f.key != "") && (d.Cert == "" || d.Key == "") {
		return d, exit.Usagef("--cert and --key must be given together")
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
