package eds

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	proxyv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/http_11_proxy/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// GRPCSecurity is what grpc-go makes of the transport_socket of a cluster.
type GRPCSecurity struct {
	// Says is why it refuses the cluster, and Path where; empty when it does not.
	Says string
	Path diag.Path
	// Root and Identity are the names of the certificate providers, which its bootstrap must have.
	Root, Identity string
}

const (
	upstreamTLSContext = envoyapi.URLPrefix + "envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext"
	http11Proxy        = envoyapi.URLPrefix + "envoy.extensions.transport_sockets.http_11_proxy.v3.Http11ProxyUpstreamTransport"
	inCommonContext    = " in CommonTlsContext message: <dump>"
	maxSNI             = 255
)

// ReadGRPCSecurity reads the transport_socket of a cluster as a client does.
func ReadGRPCSecurity(c *Cluster, client grpclib.Client) GRPCSecurity {
	on := client.Env.Enables
	socket, at := c.Message.GetTransportSocket(), diag.Path{}.Field("cluster.transport_socket")
	if socket.GetTypedConfig().GetTypeUrl() == http11Proxy && on("GRPC_EXPERIMENTAL_XDS_HTTP_CONNECT") {
		var proxy proxyv3.Http11ProxyUpstreamTransport
		if err := socket.GetTypedConfig().UnmarshalTo(&proxy); err != nil {
			return GRPCSecurity{Path: at.Field("typed_config"), Says: "failed to unmarshal Http11ProxyUpstreamTransport in CDS response: " + policy.GRPCError(err)}
		}
		socket, at = proxy.GetTransportSocket(), at.Field("typed_config.transport_socket")
	}
	if socket == nil {
		return GRPCSecurity{}
	}
	var tls tlsv3.UpstreamTlsContext
	url, err := socket.GetTypedConfig().GetTypeUrl(), socket.GetTypedConfig().UnmarshalTo(&tls)
	common := tls.GetCommonTlsContext()
	certs := certificatesOf(common, client)
	isMisnamed := socket.GetName() != "envoy.transport_sockets.tls" && !client.Has(grpclib.FindsTypesByMessage)

	const inCommon = "typed_config.common_tls_context"
	var unreadable string
	if err != nil {
		unreadable = policy.GRPCError(err)
	}
	fault := firstFault(
		tlsFault{isMisnamed, "name", "transport_socket field has unexpected name: " + socket.GetName()},
		tlsFault{url != upstreamTLSContext, "typed_config", fmt.Sprintf("transport_socket missing typed_config or wrong type_url: %q", url)},
		tlsFault{err != nil, "typed_config", "failed to unmarshal UpstreamTlsContext in CDS response: " + unreadable},
		tlsFault{common == nil, "typed_config", "UpstreamTlsContext in CDS response does not contain a CommonTlsContext"},
		unsupportedField(common.GetTlsParams() != nil, "tls_params").below(inCommon),
		unsupportedField(common.GetCustomHandshaker() != nil, "custom_handshaker").below(inCommon),
		certs.fault.below(inCommon),
		tlsFault{certs.root == "" && !certs.systemRoots, inCommon, "security configuration on the client-side does not contain root certificate provider instance name"},
		tlsFault{len(tls.GetSni()) > maxSNI && on("GRPC_EXPERIMENTAL_XDS_SNI"), "typed_config.sni",
			fmt.Sprintf("SNI value %q in UpstreamTlsContext in CDS response exceeds max length of %d", tls.GetSni(), maxSNI)},
	)
	if fault.found {
		return GRPCSecurity{Path: at.Field(fault.field), Says: fault.says}
	}
	return GRPCSecurity{Path: at.Field(inCommon), Root: certs.root, Identity: certs.identity}
}

// tlsFault is a condition under which grpc-go rejects a TLS context, with the field to point at and its error text.
type tlsFault struct {
	found       bool
	field, says string
}

func (f tlsFault) below(parent string) tlsFault {
	f.field = strings.Trim(parent+"."+f.field, ".")
	return f
}

func firstFault(faults ...tlsFault) tlsFault {
	if i := slices.IndexFunc(faults, func(f tlsFault) bool { return f.found }); i >= 0 {
		return faults[i]
	}
	return tlsFault{}
}

func unsupportedField(set bool, name string) tlsFault {
	return tlsFault{set, name, "unsupported " + name + " field" + inCommonContext}
}

// certificates says where a gRPC client gets its certificates from, or why it cannot tell.
type certificates struct {
	root, identity string // names of provider instances
	systemRoots    bool
	fault          tlsFault
}

// certificatesOf finds the certificate providers. The API has a current and a deprecated set of fields for them; the
// deprecated set counts if the current one is empty or faulty.
//
//nolint:staticcheck // grpc-go reads deprecated fields
func certificatesOf(common *tlsv3.CommonTlsContext, client grpclib.Client) certificates {
	allowSystemRoots := client.Has(grpclib.HasSystemRoots) || client.Env.Enables("GRPC_EXPERIMENTAL_XDS_SYSTEM_ROOT_CERTS")
	combined := common.GetCombinedValidationContext()
	validation := cmp.Or(common.GetValidationContext(), combined.GetDefaultValidationContext())
	root, identity := validation.GetCaCertificateProviderInstance(), common.GetTlsCertificateProviderInstance()
	oldRoot := combined.GetValidationContextCertificateProviderInstance()
	if !client.Has(grpclib.LacksOldestCAField) {
		oldRoot = cmp.Or(common.GetValidationContextCertificateProviderInstance(), oldRoot)
	}
	systemRoots := root == nil && allowSystemRoots && validation.GetSystemRootCerts() != nil

	var field string // the member of the oneof that is set
	m := common.ProtoReflect()
	if fd := m.WhichOneof(m.Descriptor().Oneofs().ByName("validation_context_type")); fd != nil {
		field = string(fd.Name())
	}
	if combined != nil {
		field += ".default_validation_context"
	}
	wrongType := func(accepted bool) tlsFault {
		return tlsFault{field != "" && combined == nil && !accepted, "", fmt.Sprintf("validation context contains unexpected type: %T", common.GetValidationContextType())}
	}
	withoutProvider := func(count int, name string) tlsFault {
		return tlsFault{identity == nil && count > 0, name,
			"expected field tls_certificate_provider_instance is not set, while unsupported field " + name + " is set" + inCommonContext}
	}
	noRoot := "expected field ca_certificate_provider_instance is missing"
	if allowSystemRoots {
		noRoot = "expected fields ca_certificate_provider_instance and system_root_certs are missing"
	}
	badName := matcherFault(validation.GetMatchSubjectAltNames())
	unsupported := firstFault(
		unsupportedField(len(validation.GetVerifyCertificateSpki()) > 0, "verify_certificate_spki"),
		unsupportedField(len(validation.GetVerifyCertificateHash()) > 0, "verify_certificate_hash"),
		unsupportedField(validation.GetRequireSignedCertificateTimestamp().GetValue(), "require_signed_certificate_timestamp"),
		unsupportedField(validation.GetCrl() != nil, "crl"),
		unsupportedField(validation.GetCustomValidatorConfig() != nil, "custom_validator_config"),
	)
	if unsupported.found && client.Has(grpclib.ChecksValidationContext) {
		return certificates{fault: unsupported.below(field)}
	}

	fault := firstFault(
		withoutProvider(len(common.GetTlsCertificates()), "tls_certificates"),
		withoutProvider(len(common.GetTlsCertificateSdsSecretConfigs()), "tls_certificate_sds_secret_configs"),
		firstFault(
			wrongType(validation != nil),
			unsupported,
			tlsFault{field != "" && root == nil && !systemRoots, "", noRoot + inCommonContext},
			badName,
		).below(field),
	)
	if !fault.found && (systemRoots || proto.Size(root)+proto.Size(identity)+len(validation.GetMatchSubjectAltNames()) > 0) {
		return certificates{root: root.GetInstanceName(), identity: identity.GetInstanceName(), systemRoots: systemRoots}
	}
	if old := firstFault(wrongType(oldRoot != nil), badName); old.found {
		says := strings.TrimPrefix(fault.says+"\nfailed to parse config using deprecated fields: "+old.says, "\n")
		return certificates{fault: tlsFault{true, fault.field, says}}
	}
	return certificates{root: oldRoot.GetInstanceName(), identity: common.GetTlsCertificateCertificateProviderInstance().GetInstanceName()}
}

// matcherFault returns the fault of the first matcher for subject alternative names that grpc-go rejects.
func matcherFault(matchers []*matcherv3.StringMatcher) tlsFault {
	const field = "match_subject_alt_names"
	for _, matcher := range matchers {
		m := matcher.ProtoReflect()
		kind := m.WhichOneof(m.Descriptor().Oneofs().ByName("match_pattern"))
		regex := matcher.GetSafeRegex().GetRegex()
		switch _, err := regexp.Compile(regex); {
		case kind == nil || matcher.GetCustom() != nil:
			return tlsFault{true, field, "unrecognized string matcher: <dump>"}
		case err != nil:
			return tlsFault{true, field, fmt.Sprintf("safe_regex matcher %q is invalid", regex)}
		case kind.Message() == nil && kind.Name() != "exact" && m.Get(kind).String() == "":
			return tlsFault{true, field, fmt.Sprintf("empty %s is not allowed in StringMatcher", kind.Name())}
		}
	}
	return tlsFault{}
}
