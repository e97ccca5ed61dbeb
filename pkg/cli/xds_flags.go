package cli

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/xds"
)

// xdsFlags say which management server to ask, as whom and how: the flags that fetch and watch share.
type xdsFlags struct {
	server, bootstrap, as              string
	transport, service                 string
	transportVersion, resourceVersion  string
	nodeID, nodeCluster, nodeLocality  string
	nodeMetadata                       []nodeField
	plaintext, insecure                bool
	caCert, cert, key                  string
	serverName, authority              string
	headers                            []xds.Header
	tokenFile                          string
	connectTimeout, keepalive, refresh time.Duration
	clusterWait                        time.Duration
	maxMsgSize                         int
	ack                                string

	flags *pflag.FlagSet
	kube  *kubeFlags
	// besideControlPlane is set when a command reads a control plane as well as proxies. The TLS flags, headers and token
	// are then for the control plane alone.
	besideControlPlane bool
	// waitsForServer is set if a server that is not up yet is no error.
	waitsForServer bool
	// found is what is at the address of the server, if that was given without a scheme.
	found *source.Found
	// lacksAdminPages is set if the server is a URL that was first read as an Envoy.
	lacksAdminPages bool

	// The remaining fields are set by options.

	open            source.OpenChoices
	hasDefaultNode  bool // nothing has given it an id
	hasFallenBack   bool // to plaintext
	bootstrapHasTLS bool // for its server
	// bootstrapText is kept because --bootstrap may be a pipe.
	bootstrapText []byte
	// envoyBootstrap is the text of --bootstrap, unless that is a gRPC bootstrap.
	envoyBootstrap []byte
}

// nodeField is one --node-metadata.
type nodeField struct {
	key   string
	value *structpb.Value
}

func (f *xdsFlags) bind(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.flags, f.kube = fs, bindKubeFlags(fs)
	fs.StringVar(&f.server, "server", "", "management server: HOST:PORT, a URL, unix:PATH or k8s://NAMESPACE/service/NAME:PORT")
	fs.StringVar(&f.bootstrap, "bootstrap", "", "Envoy or gRPC bootstrap that supplies the server, node, credentials, keepalive and size limit (default: $GRPC_XDS_BOOTSTRAP)")
	var presets []string
	for _, p := range xds.Presets() {
		presets = append(presets, p.Name)
	}
	enumVar(cmd, &f.as, "as", "", presets, "preset for a kind of client or control plane")
	enumVar(cmd, &f.transport, "transport", string(xds.SotW), texts(xds.Transports), "xDS protocol variant, found by trying if not given")
	fs.Lookup("transport").Value = guessingEnum{fs.Lookup("transport").Value, transportGuesses}
	enumVar(cmd, &f.service, "service", string(xds.ServiceAuto), texts(xds.Services), "discovery service; auto tries the other if one is unimplemented")
	enumVar(cmd, &f.transportVersion, "transport-version", string(xds.V3), texts(xds.TransportVersions), "API version of services and requests, found by trying if not given")
	enumVar(cmd, &f.resourceVersion, "resource-version", string(xds.V3), texts(xds.ResourceVersions), "API version of the requested resources")
	fs.StringVar(&f.nodeID, "node-id", "", `node id to send (default "edsctl")`)
	fs.StringVar(&f.nodeCluster, "node-cluster", "", `node cluster to send (default "edsctl")`)
	fs.StringVar(&f.nodeLocality, "node-locality", "", "node locality to send, as REGION/ZONE/SUB_ZONE")
	listVar(fs, &f.nodeMetadata, "node-metadata", "KEY=VALUE", "node metadata to send; a value in {} or [] is JSON (repeatable)", parseNodeField)
	fs.BoolVar(&f.plaintext, "plaintext", false, "do not use TLS")
	fs.BoolVar(&f.insecure, "insecure", false, "use TLS without verifying the server's certificate")
	fs.StringVar(&f.caCert, "cacert", "", "file with the CA certificates that verify the server")
	fs.StringVar(&f.cert, "cert", "", "file with the client certificate")
	fs.StringVar(&f.key, "key", "", "file with the key of the client certificate")
	fs.StringVar(&f.serverName, "servername", "", "name that the server's certificate must have")
	fs.StringVar(&f.authority, "authority", "", "value of the :authority header")
	fs.VarP(&list[xds.Header]{items: &f.headers, parse: parseHeader, kind: "'NAME: VALUE'"}, "header", "H", "header to send with every request (repeatable); its value is never printed")
	hasCommas(fs, "node-metadata")
	fs.StringVar(&f.tokenFile, "bearer-token-file", "", "file with a token, read for every stream and sent as authorization: Bearer")
	fs.DurationVar(&f.connectTimeout, "connect-timeout", 10*time.Second, "maximum time to wait for a connection")
	fs.DurationVar(&f.keepalive, "keepalive", xds.DefaultKeepalive, "idle time before a keepalive ping; negative: never")
	fs.DurationVar(&f.refresh, "refresh-delay", xds.DefaultRefreshDelay, "polling interval for rest, unary, --admin and --csds; at least 100ms; by default a slow proxy is polled less often")
	fs.IntVar(&f.maxMsgSize, "max-msg-size", 256<<20, "maximum response size in bytes")
	limitFlag(fs, "connect-timeout", "a duration like 10s, or 0 for the default of 10s", func() bool { return f.connectTimeout >= 0 })
	limitFlag(fs, "refresh-delay", "a duration from 100ms to 24h, or 0 for the default of 1s", func() bool {
		return f.refresh == 0 || f.refresh >= 100*time.Millisecond && f.refresh <= 24*time.Hour
	})
	limitFlag(fs, "max-msg-size", "a number of bytes, at least 1", func() bool { return f.maxMsgSize > 0 })
	enumVar(cmd, &f.ack, "ack", string(xds.AckAlways), texts(xds.AckModes), "which responses to acknowledge: all, those that the client would accept, or none")
	noProject(fs, "server", "bootstrap", "as", "transport", "service", "transport-version", "resource-version", "node-id", "node-cluster", "node-locality",
		"node-metadata", "plaintext", "insecure", "cacert", "cert", "key", "servername", "authority", "header", "bearer-token-file", "connect-timeout",
		"keepalive", "refresh-delay", "max-msg-size", "ack")
}

// bindClusterWait declares --cluster-wait for a command that needs the clusters of named assignments.
func (f *xdsFlags) bindClusterWait(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.DurationVar(&f.clusterWait, "cluster-wait", 500*time.Millisecond, "how long to wait for the clusters of named assignments (0: do not request them), and for listeners if there is no bootstrap")
	limitFlag(fs, "cluster-wait", "a duration like 5s, or 0", func() bool { return f.clusterWait >= 0 })
	noProject(fs, "cluster-wait")
}

// subscription resolves the flags and prints their notes. withRouting says whether listeners and routes are wanted.
func (f *xdsFlags) subscription(ctx context.Context, env *Env, say *remarks, names []string, withRouting bool) (*source.Server, error) {
	options, notes, err := f.options(ctx, env, say)
	if err != nil {
		return nil, err
	}
	say.notes(notes)
	s := &source.Server{Options: options, Names: names, Preset: f.as, Proxy: source.NewProxy(options.Node, f.envoyBootstrap), SkipRouting: !withRouting}
	s.Focus, _ = f.flags.GetString("name") // in fetch and watch it is a list, and among the names
	s.Open = f.open
	s.LacksAdminPages = f.lacksAdminPages
	s.HasDefaultNode = f.hasDefaultNode
	s.ProxyCommand = f.proxyCommand(options.Dial)
	s.IsFirstAttempt = f.found != nil
	s.GivesUpOnNames = f.found != nil && !f.waitsForServer && !f.flags.Changed("timeout")
	s.SkipClusters = f.clusterWait == 0
	s.OnSlowPoll = say.warn
	s.OnFound = func(p source.Protocol) {
		verbosity, _ := f.flags.GetCount("verbose")
		if text := f.foundNote(options, s, p, verbosity > 0); text != "" {
			say.note(text)
		}
	}
	s.Proxy.Subscriptions.Overrides = f.overrides()
	s.Proxy.Subscriptions.SelectServer(options.Dial.Target)
	say.notes(s.Prepare())
	return s, nil
}

// overrides returns what --service and --transport impose on every subscription.
func (f *xdsFlags) overrides() subscription.Overrides {
	return subscription.Overrides{OneStream: xds.Service(f.service) == xds.ServiceADS, OneTransport: f.flags.Changed("transport")}
}

// withoutForeignSettings drops the connection settings of a bootstrap, including its credentials, if the user has named another
// of its servers than the one that they are for.
func (f *xdsFlags) withoutForeignSettings(b *xds.Bootstrap) *xds.Bootstrap {
	target, _, err := xds.ParseServer(f.server)
	if f.server == "" || err != nil || source.NewProxy(b.Node, f.envoyBootstrap).Subscriptions.SelectServer(target) {
		return b
	}
	note := fmt.Sprintf("the bootstrap's TLS settings and credentials for %s are not used for %s", b.Target, target)
	return &xds.Bootstrap{Node: b.Node, StaticClusters: b.StaticClusters, Service: xds.ServiceEDS, Notes: []string{note}}
}

// forServer returns the flags with the server that an xds:// source names. If it names none, --server or the bootstrap does.
func (f xdsFlags) forServer(label string, ref source.Ref) (*xdsFlags, error) {
	if ref.Address == "" && (source.IsKubernetes(f.server) || isOnCommandLine(f.flags.Lookup("server"))) {
		return &f, nil
	}
	if f.server = ref.Address; f.server != "" && !source.IsKubernetes(f.server) {
		if _, _, err := xds.ParseServer(f.server); err != nil {
			return nil, usagef("%s: value %q: %w", label, source.RedactURL(f.server), err)
		}
	}
	return &f, nil
}

// resolver returns the resolver for a command's arguments.
func (f *xdsFlags) resolver(env *Env) source.Resolver {
	dial := func(ref source.Ref) (xds.Dial, error) {
		flags := *f
		if f.besideControlPlane {
			flags = xdsFlags{flags: f.flags, maxMsgSize: f.maxMsgSize, connectTimeout: f.connectTimeout}
		}
		flags.server = "" // that of a control plane
		return flags.dial(&xds.Bootstrap{Target: ref.Arg}, env)
	}
	return source.Resolver{Dial: dial, Cluster: f.kube.session(env)}
}

func texts[T ~string](values []T) []string {
	out := make([]string, len(values))
	for i, v := range values {
		out[i] = string(v)
	}
	return out
}

// errHeaderForm is about a value that is not printed.
var errHeaderForm = errors.New("must have the form 'name: value'")

func parseHeader(s string) (xds.Header, error) {
	name, value, ok := strings.Cut(s, ":")
	name = strings.ToLower(strings.TrimSpace(name))
	if !ok || name == "" || strings.ContainsAny(name, " \t") {
		return xds.Header{}, errHeaderForm
	}
	return xds.Header{Name: name, Value: strings.TrimSpace(value)}, nil
}

func parseNodeField(s string) (nodeField, error) {
	key, value, err := splitPair(s, "KEY=VALUE")
	if err != nil {
		return nodeField{}, err
	}
	field := nodeField{key: key, value: structpb.NewStringValue(value)}
	if strings.HasPrefix(value, "{") || strings.HasPrefix(value, "[") {
		var v any
		if err := json.Unmarshal([]byte(value), &v); err != nil {
			return nodeField{}, fmt.Errorf("invalid JSON: %w", err)
		}
		if field.value, err = structpb.NewValue(v); err != nil {
			return nodeField{}, err
		}
	}
	return field, nil
}

// options puts flags, preset and bootstrap together, in this order of precedence. notes are what the user should know.
func (f *xdsFlags) options(ctx context.Context, env *Env, say *remarks) (o xds.Options, notes []string, err error) {
	b, err := f.readBootstrap(ctx, env)
	if err != nil {
		return o, nil, err
	}
	f.bootstrapHasTLS = b.Target != "" && !b.Plaintext
	b = f.withoutForeignSettings(b)
	o = xds.Options{
		Transport: xds.Transport(f.transport), Service: xds.Service(f.service), Ack: xds.AckMode(f.ack), RefreshDelay: f.refresh,
		TransportVersion: xds.Version(f.transportVersion), ResourceVersion: xds.Version(f.resourceVersion),
		NodeOnce: b.NodeOnce, StaticClusters: b.StaticClusters, ClusterWait: f.clusterWait,
	}
	if b.GRPC {
		o.Client = diag.GRPC
	}
	var preset xds.Preset
	if f.as != "" {
		if preset, err = xds.FindPreset(f.as); err != nil {
			return o, nil, usageError(err)
		}
		o.Client, o.NodeOnce = preset.Client, o.NodeOnce || preset.NodeOnce
	}
	if f.as == "kuma" && b.Transport != "" {
		preset.Transport = b.Transport // older releases have no delta, and their bootstrap says so
	}
	if o.Node, err = f.node(b.Node, &preset, env); err != nil {
		return o, nil, err
	}
	if o.Dial, err = f.dial(b, env); err != nil {
		return o, nil, err
	}
	if err := f.chooseProtocol(&o, preset, b); err != nil {
		return o, nil, err
	}
	if source.IsKubernetes(f.server) {
		if err := f.kube.session(env).Forward(ctx, f.server, &o.Dial); err != nil {
			return o, nil, err
		}
	}
	if f.hasFallenBack, err = f.fallBackToPlaintext(ctx, say, &o); err != nil {
		return o, nil, err
	}
	f.acceptPresetCertificate(&o.Dial)
	o.Dial.RawToken, o.Dial.TokenHeader = o.Dial.RawToken || preset.RawToken, preset.TokenHeader
	if f.as == "envoy" && o.Dial.Authority == "" && b.ServerCluster != "" {
		host, _, _ := net.SplitHostPort(o.Dial.Target) // the certificate is still checked against the real host
		o.Dial.Authority, o.Dial.ServerName = b.ServerCluster, cmp.Or(o.Dial.ServerName, host)
	}
	if source.IsKuma(f.as, o.Node) {
		b.Notes = append(b.Notes, fmt.Sprintf("Kuma allows one stream per node id: while edsctl is connected as %q, that proxy cannot reconnect", o.Node.GetId()))
	}
	return o, b.Notes, nil
}

// choose takes a value from the preset or the bootstrap when the user gave the flag none.
func (f *xdsFlags) choose(flag, preset, bootstrap string, set func(string)) {
	switch {
	case f.flags.Changed(flag):
	case preset != "":
		set(preset)
	case bootstrap != "":
		set(bootstrap)
	}
}

func (f *xdsFlags) readBootstrap(ctx context.Context, env *Env) (*xds.Bootstrap, error) {
	name, data := f.bootstrap, f.bootstrapText
	if name == "" && f.server == "" {
		name = env.Getenv("GRPC_XDS_BOOTSTRAP")
		if text := env.Getenv("GRPC_XDS_BOOTSTRAP_CONFIG"); name == "" && text != "" {
			name, data = "GRPC_XDS_BOOTSTRAP_CONFIG", []byte(text)
		}
	}
	if name == "" {
		return &xds.Bootstrap{}, nil
	}
	if data == nil {
		var err error
		if data, err = newFlagFiles(maxBootstrap).read(ctx, name); err != nil {
			return nil, fmt.Errorf("read the bootstrap: %s: %w", name, err)
		}
	}
	if f.bootstrap != "" {
		f.bootstrapText = data
	}
	b, err := xds.ReadBootstrap(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if !b.GRPC {
		f.envoyBootstrap = data
	}
	return b, nil
}

func (f *xdsFlags) node(base *corev3.Node, preset *xds.Preset, env *Env) (*corev3.Node, error) {
	n := &corev3.Node{}
	if base != nil {
		n = proto.Clone(base).(*corev3.Node)
	}
	for _, field := range f.nodeMetadata {
		if n.GetMetadata().GetFields() == nil {
			n.Metadata = &structpb.Struct{Fields: map[string]*structpb.Value{}}
		}
		n.Metadata.Fields[field.key] = field.value
	}
	if f.nodeID != "" {
		n.Id = f.nodeID
	}
	if f.nodeCluster != "" {
		n.Cluster = f.nodeCluster
	}
	if f.nodeLocality != "" {
		if strings.Count(f.nodeLocality, "/") > 2 {
			return nil, usagef("--node-locality: value %q: must have the form REGION/ZONE/SUB_ZONE", f.nodeLocality)
		}
		n.Locality = canonical.ParseLocality(f.nodeLocality)
	}
	preset.Apply(n)
	if n.Id == "" {
		n.Id = f.defaultNodeID()
		f.hasDefaultNode = true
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
	return n, nil
}

func (f *xdsFlags) dial(b *xds.Bootstrap, env *Env) (xds.Dial, error) {
	d := xds.Dial{
		Target: b.Target, Plaintext: b.Plaintext, CACert: b.CACert, Cert: b.Cert, Key: b.Key, ServerName: b.SNI, Authority: b.Authority,
		Headers: append(append([]xds.Header(nil), b.Headers...), f.headers...), TokenFile: b.TokenFile, Insecure: f.insecure,
		MaxMsgSize: f.maxMsgSize, ConnectTimeout: f.connectTimeout, Keepalive: f.keepalive, UserAgent: "edsctl/" + env.Version.Number,
		ReadFile: newFlagFiles(maxCredentials).read, TLS: b.TLS, RawToken: b.RawToken,
	}
	if b.MaxMsgSize > 0 && !f.flags.Changed("max-msg-size") {
		d.MaxMsgSize = b.MaxMsgSize
	}
	if b.Keepalive > 0 && !f.flags.Changed("keepalive") {
		d.Keepalive = b.Keepalive
	}
	for _, name := range []string{"HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy"} {
		d.Secrets = append(d.Secrets, proxySecrets(env.Getenv(name))...)
	}
	hasTLSFlags := f.hasTLSFlags()
	if source.IsKubernetes(f.server) {
		d.Target, d.Plaintext = f.server, false
	} else if f.server != "" {
		target, plaintext, err := xds.ParseServer(f.server)
		if err != nil {
			return d, usagef("--server: value %q: %w", source.RedactURL(f.server), err)
		}
		d.Target = target
		d.Plaintext = b.Plaintext && subscription.Address(target) == subscription.Address(b.Target) && !hasTLSFlags
		if plaintext != nil && f.found == nil { // a socket without a scheme may have TLS too
			d.Plaintext = *plaintext
		}
	}
	if d.Target == "" {
		return d, usageError(f.noServerError(b.Notes))
	}
	if f.flags.Changed("plaintext") {
		d.Plaintext = f.plaintext
	}
	for value, field := range map[*string]*string{&f.caCert: &d.CACert, &f.cert: &d.Cert, &f.key: &d.Key, &f.serverName: &d.ServerName, &f.authority: &d.Authority, &f.tokenFile: &d.TokenFile} {
		if *value != "" {
			*field = *value
		}
	}
	if (f.cert != "" || f.key != "") && (d.Cert == "" || d.Key == "") {
		return d, usagef("--cert and --key must be given together")
	}
	if d.Plaintext && hasTLSFlags {
		return d, usagef("--plaintext cannot be combined with TLS flags")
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

func withoutQueries(args []string) []string {
	out := make([]string, len(args))
	for i, arg := range args {
		out[i] = source.WithoutQuery(arg)
	}
	return out
}

// noServerError says how to name a server. notes are those about the bootstrap.
func (f *xdsFlags) noServerError(notes []string) error {
	how := "name it in the argument: xds://HOST:PORT"
	if f.bootstrap != "" {
		return hint.With(fmt.Errorf("no management server found in %s", f.bootstrap), append(notes, how)...)
	}
	return hint.With(errors.New("no server given"), how+", or give an Envoy or gRPC bootstrap with --bootstrap FILE")
}
