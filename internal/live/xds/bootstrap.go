package xds

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	credentialv3 "github.com/envoyproxy/go-control-plane/envoy/config/grpc_credential/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/live/certname"
	subs "github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Bootstrap is what an xDS client needs from a bootstrap file: its identity, the server and the credentials.
type Bootstrap struct {
	Node      *corev3.Node
	NodeOnce  bool
	Target    string // empty if the file names no server
	Plaintext bool
	CACert    string // of a gRPC client; that of an Envoy is in TLS
	Cert, Key string
	SNI       string
	Authority string
	Headers   []Header
	TokenFile string
	Transport Transport // empty if not specified
	Service   Service   // empty if not specified
	// StaticClusters are the names of the clusters that CDS cannot redefine. StaticEDS are the assignments that the
	// static EDS clusters subscribe to.
	StaticClusters []string
	StaticEDS      []string
	HasCDS         bool // clusters come from CDS
	// Notes describe settings that could not be used.
	Notes []string
	GRPC  bool // it is a gRPC bootstrap
	// HasListenerTemplate is set if a gRPC client asks for a listener under another name than that of its target.
	HasListenerTemplate bool

	// TLS, Names, Unchecked and RawToken are the values for the Dial fields of the same names.
	TLS       *tlsv3.CommonTlsContext
	Names     []string
	Unchecked string
	RawToken  bool
	// ServerCluster is the cluster of the management server. Envoy sends its name as the host unless Authority is set.
	ServerCluster string
	// Version is V2 if only an Envoy that speaks v2 can read the server's cluster, and otherwise empty.
	Version Version
	// Keepalive and MaxMsgSize are the values for the Dial fields of the same names, or 0 if the client sets none.
	Keepalive  time.Duration
	MaxMsgSize int
}

// VerifiesServer reports whether the client checks the certificate of its server. gRPC always does, whether it is the client
// itself or Envoy's google_grpc. Envoy's own TLS checks nothing unless it is told to.
func (b *Bootstrap) VerifiesServer() bool {
	if b.ServerCluster == "" {
		return b.Target != "" && !b.Plaintext
	}
	validation, secret := validationOf(b.TLS)
	return proto.Size(validation) > 0 || secret != nil || len(b.Names) > 0 || b.Unchecked != ""
}

func (b *Bootstrap) notef(format string, args ...any) {
	b.Notes = append(b.Notes, fmt.Sprintf(format, args...))
}

// ReadBootstrap reads an Envoy bootstrap (YAML or JSON) or a gRPC bootstrap (JSON). Mistakes in parts that a client does
// not need, such as listeners, are ignored.
func ReadBootstrap(data []byte) (*Bootstrap, error) {
	untyped, err := envoyjson.Untyped(data)
	if err != nil {
		return nil, fmt.Errorf("invalid YAML or JSON: %w", err)
	}
	root, ok := untyped.(map[string]any)
	if !ok {
		return nil, errors.New("not a bootstrap: it is not a mapping")
	}
	config := &bootstrapv3.Bootstrap{}
	problems, err := eds.NewLoader(eds.Options{}).UnmarshalStrictly(data, config)
	if err != nil {
		return nil, err
	}
	b := &Bootstrap{Node: config.GetNode()}
	switch {
	case root["xds_servers"] != nil:
		err = b.readGRPC(root["xds_servers"])
		b.readListenerTemplate(root)
	case config.GetStaticResources() == nil && config.GetDynamicResources() == nil && b.Node == nil:
		err = errors.New("not a bootstrap: expected node, static_resources, dynamic_resources or xds_servers")
	default:
		b.readEnvoy(config, root, problems)
	}
	if err != nil {
		return nil, err
	}
	server := fmt.Sprintf("static_resources.clusters[%d].", slices.Index(b.StaticClusters, b.ServerCluster))
	for _, p := range problems {
		switch path := p.Path.String(); {
		case !decode.IsFatal(p.Rule):
		case strings.HasPrefix(path, "node"):
			return nil, fmt.Errorf("line %d: node: %s", p.Span.Start.Line, p.Message)
		case strings.HasPrefix(path, "dynamic_resources"), strings.HasPrefix(path, server):
			// The problem's message may quote the value, which may be a credential.
			b.notef("line %d of the bootstrap: ignoring the invalid value of %s", p.Span.Start.Line, path)
		}
	}
	return b, nil
}

// readEnvoy finds the main management server.
func (b *Bootstrap) readEnvoy(config *bootstrapv3.Bootstrap, root map[string]any, problems []diag.Problem) {
	static, dynamic := config.GetStaticResources(), config.GetDynamicResources()
	list := subs.FromBootstrap(config, static.GetClusters())
	for _, c := range static.GetClusters() {
		b.StaticClusters = append(b.StaticClusters, c.GetName())
	}
	for _, e := range list.Assignments {
		b.StaticEDS = append(b.StaticEDS, e.Name)
	}
	b.HasCDS = dynamic.GetCdsConfig() != nil
	source := list.MainServer()
	if source == nil {
		return
	}
	b.Service = ServiceEDS
	if dynamic.GetAdsConfig() != nil {
		b.Service = ServiceADS
	}
	if b.readSource(source); b.Target != "" {
		b.Unchecked = lostSetting(problems, ".channel_credentials.")
		return
	}
	i := slices.Index(b.StaticClusters, b.ServerCluster)
	if i < 0 {
		b.notef("the management server's cluster %q is not among the static clusters", b.ServerCluster)
		return
	}

	b.Unchecked = cmp.Or(
		lostSetting(problems, fmt.Sprintf("static_resources.clusters[%d].transport_socket", i)),
		lostSetting(problems, "static_resources.secrets", ".validation_context."),
	)
	b.readServerCluster(static.GetClusters()[i], untypedCluster(root, i), static.GetSecrets())
}

// lostSetting describes the first unknown or invalid field whose path has all the parts, or returns "". It may be a misspelt pin.
func lostSetting(problems []diag.Problem, parts ...string) string {
	for _, p := range problems {
		path := p.Path.String()
		isOldContext := p.Rule == "any-type-unknown" && !strings.Contains(path, "tls_context") // readServerCluster decodes it again
		if !isOldContext && !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(path, part) }) {
			return "the unknown or invalid field " + path // the message may quote a key
		}
	}
	return ""
}

func (b *Bootstrap) readSource(source *corev3.ApiConfigSource) {
	switch source.GetApiType() {
	case corev3.ApiConfigSource_GRPC, corev3.ApiConfigSource_AGGREGATED_GRPC:
		b.Transport = SotW
	case corev3.ApiConfigSource_DELTA_GRPC, corev3.ApiConfigSource_AGGREGATED_DELTA_GRPC:
		b.Transport = Delta
	case corev3.ApiConfigSource_REST:
		b.Transport = REST
	}
	b.NodeOnce = source.GetSetNodeOnFirstMessageOnly()
	service := firstOf(source.GetGrpcServices())
	for _, h := range service.GetInitialMetadata() {
		b.Headers = append(b.Headers, Header{h.GetKey(), cmp.Or(h.GetValue(), string(h.GetRawValue()))})
	}
	b.ServerCluster = cmp.Or(service.GetEnvoyGrpc().GetClusterName(), firstOf(source.GetClusterNames()))
	b.Authority = service.GetEnvoyGrpc().GetAuthority()
	b.readLimits(service)
	if google := service.GetGoogleGrpc(); google != nil {
		b.readGoogleGRPC(google)
	}
}

// readLimits takes the message size limit and the keepalive of a service, with the reader of config dumps.
func (b *Bootstrap) readLimits(service *corev3.GrpcService) {
	limits := &corev3.GrpcService{} // without the credentials, whose types may be unknown
	if google := service.GetGoogleGrpc(); google != nil {
		limits.TargetSpecifier = &corev3.GrpcService_GoogleGrpc_{GoogleGrpc: &corev3.GrpcService_GoogleGrpc{ChannelArgs: google.GetChannelArgs()}}
	} else {
		limits.TargetSpecifier = service.GetTargetSpecifier()
	}
	var dumped admindump.GRPCService
	data, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(limits)
	if err == nil && json.Unmarshal(data, &dumped) == nil {
		b.MaxMsgSize = dumped.MessageLimit()
		b.Keepalive = dumped.PingInterval()
	}
}

func (b *Bootstrap) readGoogleGRPC(g *corev3.GrpcService_GoogleGrpc) {
	ssl := g.GetChannelCredentials().GetSslCredentials()
	b.Target = g.GetTargetUri()
	b.Plaintext = ssl == nil && g.GetChannelCredentials().GetGoogleDefault() == nil && len(g.GetCallCredentials()) == 0
	if ssl != nil {
		b.readTLS(&tlsv3.CommonTlsContext{
			TlsCertificates: []*tlsv3.TlsCertificate{{CertificateChain: ssl.GetCertChain(), PrivateKey: ssl.GetPrivateKey()}},
			ValidationContextType: &tlsv3.CommonTlsContext_ValidationContext{
				ValidationContext: &tlsv3.CertificateValidationContext{TrustedCa: ssl.GetRootCerts()},
			},
		}, nil)
	}
	for _, c := range g.GetCallCredentials() {
		file := &credentialv3.FileBasedMetadataConfig{}
		switch {
		case c.GetAccessToken() != "":
			b.Headers = append(b.Headers, Header{"authorization", bearerPrefix + c.GetAccessToken()})
		case c.GetFromPlugin().GetTypedConfig().UnmarshalTo(file) == nil && isTokenFile(file):
			b.TokenFile, b.RawToken = file.GetSecretData().GetFilename(), file.GetHeaderPrefix() == ""
		default:
			b.notef("the bootstrap's call_credentials are not supported: give a token with --bearer-token-file or -H")
		}
	}
}

// isTokenFile reports whether Dial.TokenFile can express the credentials.
func isTokenFile(c *credentialv3.FileBasedMetadataConfig) bool {
	return c.GetSecretData().GetFilename() != "" && (c.GetHeaderKey() == "" || c.GetHeaderKey() == "authorization") &&
		(c.GetHeaderPrefix() == "" || c.GetHeaderPrefix() == bearerPrefix)
}

// readServerCluster takes the address and TLS settings of the management server's cluster. untyped is the same cluster,
// for the v2 fields hosts and tls_context, which older releases of Consul write.
func (b *Bootstrap) readServerCluster(c *clusterv3.Cluster, untyped map[string]any, secrets []*tlsv3.Secret) {
	if data, err := json.Marshal(untyped); err == nil {
		b.Keepalive = admindump.ReadCluster(data).PingInterval()
	}
	host := firstOf(subs.Hosts(c))
	oldHosts, _ := untyped["hosts"].([]any)
	if address := new(corev3.Address); host.Target == "" && b.decodeOld(firstOf(oldHosts), address) {
		host = subs.Host{Target: subs.Target(address), Socket: subs.Socket(c, nil, nil)}
		b.Version = V2
	}
	if b.Target = host.Target; b.Target == "" {
		b.notef("the management server's cluster %q has no address", c.GetName())
		return
	}

	upstream, config := &tlsv3.UpstreamTlsContext{}, host.Socket.GetTypedConfig()
	switch {
	case config.UnmarshalTo(upstream) == nil, b.decodeOld(untyped["tls_context"], upstream):
	case host.Socket == nil:
		b.Plaintext = true
		return
	case strings.HasSuffix(config.GetTypeUrl(), ".UpstreamTlsContext") || strings.HasSuffix(host.Socket.GetName(), "tls"):
		// The decoder skips types of older API versions, whose fields have the same names.
		fields, _ := untyped["transport_socket"].(map[string]any)
		settings, _ := fields["typed_config"].(map[string]any)
		delete(settings, "@type")
		if config != nil && (settings == nil || !b.decodeOld(settings, upstream)) {
			b.Unchecked = "the type " + config.GetTypeUrl()
		}
	default:
		b.Unchecked = fmt.Sprintf("the transport socket %q", host.Socket.GetName())
	}
	b.SNI = upstream.GetSni()
	b.readTLS(upstream.GetCommonTlsContext(), secrets)

	if sni := sentSNI(upstream, host); upstream.GetAutoSniSanValidation() && sni != "" {
		b.SNI = sni
		b.Names = []string{sni}
	}
}

// sentSNI returns the server name that Envoy sends to a host, or "".
func sentSNI(upstream *tlsv3.UpstreamTlsContext, host subs.Host) string {
	if !upstream.GetAutoHostSni() {
		return upstream.GetSni()
	}

	dnsName := certname.Host(host.Target)
	if net.ParseIP(dnsName) != nil || strings.HasPrefix(host.Target, "unix:") {
		dnsName = ""
	}
	return cmp.Or(host.Name, dnsName, upstream.GetSni())
}

// readTLS resolves references to static secrets. SDS files are read later, for every connection.
func (b *Bootstrap) readTLS(common *tlsv3.CommonTlsContext, secrets []*tlsv3.Secret) {
	static := func(ref *tlsv3.SdsSecretConfig) *tlsv3.Secret {
		for _, s := range secrets {
			if ref != nil && ref.GetSdsConfig() == nil && s.GetName() == ref.GetName() {
				return s
			}
		}
		return nil
	}

	switch ref := firstOf(common.GetTlsCertificateSdsSecretConfigs()); {
	case static(ref) != nil:
		common.TlsCertificates = []*tlsv3.TlsCertificate{static(ref).GetTlsCertificate()}
	case ref != nil && sdsPath(ref) == "":
		b.notef("the client certificate comes from an SDS server, which edsctl does not query: give it with --cert and --key")
	}

	if hasCAProvider(common) {
		b.Unchecked = "a certificate provider"
	}
	if validation, ref := validationOf(common); static(ref).GetValidationContext() != nil {
		proto.Merge(validation, static(ref).GetValidationContext())
		common.ValidationContextType = &tlsv3.CommonTlsContext_ValidationContext{ValidationContext: validation}
	}

	b.TLS = common
	pair := firstOf(common.GetTlsCertificates())
	b.Cert, b.Key = pair.GetCertificateChain().GetFilename(), pair.GetPrivateKey().GetFilename()
}

//nolint:staticcheck // the fields are deprecated, but a bootstrap can still have them
func hasCAProvider(c *tlsv3.CommonTlsContext) bool {
	combined := c.GetCombinedValidationContext()
	return cmp.Or(c.GetValidationContextCertificateProvider(), combined.GetValidationContextCertificateProvider()) != nil ||
		cmp.Or(c.GetValidationContextCertificateProviderInstance(), combined.GetValidationContextCertificateProviderInstance()) != nil
}

// untypedCluster returns the fields of the static cluster with index i as they are written, or nil.
func untypedCluster(root map[string]any, i int) map[string]any {
	static, _ := root["static_resources"].(map[string]any)
	clusters, _ := static["clusters"].([]any)
	if i >= len(clusters) {
		return nil
	}
	cluster, _ := clusters[i].(map[string]any)
	return cluster
}

// decodeOld decodes a value of eds.Untyped that is written for an older API into m, and reports whether there was one.
func (b *Bootstrap) decodeOld(value any, m proto.Message) bool {
	data, err := json.Marshal(value)
	if value == nil || err != nil {
		return false
	}
	problems, err := eds.NewLoader(eds.Options{}).UnmarshalStrictly(data, m)
	b.Unchecked = cmp.Or(b.Unchecked, lostSetting(problems))
	return err == nil
}

// firstOf returns the first element, or the zero value for an empty list.
func firstOf[T any](list []T) (first T) {
	if len(list) > 0 {
		first = list[0]
	}
	return first
}
