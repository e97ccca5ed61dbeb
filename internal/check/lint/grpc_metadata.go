package lint

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	addressType  = "type.googleapis.com/envoy.config.core.v3.Address"
	audienceType = "type.googleapis.com/envoy.extensions.filters.http.gcp_authn.v3.Audience"

	httpConnect = "GRPC_EXPERIMENTAL_XDS_HTTP_CONNECT"
	gcpAuthn    = "GRPC_EXPERIMENTAL_XDS_GCP_AUTHENTICATION_FILTER"
)

// grpcMetadata reports typed_filter_metadata that grpc-go converts and refuses when an environment variable switches the
// conversion on (metadata.go). Keys are looked at in ascending order; grpc-go takes them in any.
func grpcMetadata(c *Context, report func(diag.Problem)) {
	client := c.grpc()
	proxy, audience := client.Has(grpclib.ChecksProxyAddresses) || client.Env.Enables(httpConnect), client.Env.Enables(gcpAuthn)
	if !proxy && !audience {
		return
	}
	check := func(m *corev3.Metadata, at diag.Path) {
		for _, key := range slices.Sorted(maps.Keys(m.GetTypedFilterMetadata())) {
			value := m.GetTypedFilterMetadata()[key]
			reason := ""
			switch url := value.GetTypeUrl(); {
			case url == addressType && proxy:
				reason = proxyReason(client, value)
			case url == audienceType && audience && len(audienceURL(value)) == 0:
				reason = "empty url field in audience metadata"
			}
			if reason != "" {
				p := diag.Problem{Rule: "grpc-typed-metadata-invalid", Path: at.Field("typed_filter_metadata").Key(key), Message: "gRPC rejects this metadata: " + reason}
				p.GRPC = diag.Override{Effect: new(diag.Reject), Message: fmt.Sprintf("metadata conversion for key %q and type %q failed: %s", key, value.GetTypeUrl(), reason)}
				report(p)
			}
		}
	}
	for i, group := range c.Resource.Assignment.GetEndpoints() {
		if !client.ReadsLocality(group) {
			continue
		}
		for j, end := range group.GetLbEndpoints() {
			check(end.GetMetadata(), endpointPath(i, j).Field("metadata"))
		}
		if proxy {
			check(group.GetMetadata(), groupPath(i).Field("metadata"))
		}
	}
}

// proxyReason is why gRPC refuses the address of a proxy, which must be an IP address with a port; empty when it takes it.
func proxyReason(client grpclib.Client, value *anypb.Any) string {
	var a corev3.Address
	decodeErr := proto.Unmarshal(value.GetValue(), &a)
	s := a.GetSocketAddress()
	_, ipErr := netip.ParseAddr(s.GetAddress())
	for _, fault := range []struct {
		present bool
		reason  string
	}{
		{decodeErr != nil, "failed to unmarshal resource from Any proto: <dump>"},
		{s == nil, "no socket_address field in metadata"},
		{ipErr != nil, fmt.Sprintf("address field is not a valid IPv4 or IPv6 address: %q", s.GetAddress())},
		{s.GetPortValue() == 0 && !client.Has(grpclib.ChecksProxyAddresses), "port value not set in socket_address"},
	} {
		if fault.present {
			return fault.reason
		}
	}
	return ""
}

// audienceURL is the field url, number 1, of an Audience: the last one on the wire.
func audienceURL(value *anypb.Any) []byte {
	var url []byte
	decode.EachField(value.GetValue(), func(number protowire.Number, kind protowire.Type, field []byte) bool {
		if number == 1 && kind == protowire.BytesType {
			url, _ = protowire.ConsumeBytes(field)
		}
		return true
	})
	return url
}
