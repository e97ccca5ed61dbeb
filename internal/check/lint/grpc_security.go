package lint

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// grpcTransport reports what gRPC rejects about transport security: any transport_socket_matches, a transport_socket that
// it cannot use, or a certificate provider that its bootstrap lacks.
func (b *build) grpcTransport() {
	refuse := func(when diag.Stage, at diag.Path, message, says string) {
		b.grpc(diag.Reject, when, "cluster-constraint", at, message, says)
	}
	if len(b.m.GetTransportSocketMatches()) > 0 && !b.c.grpc().Has(grpclib.SkipsSocketMatches) {
		refuse(grpcStageMatches, inCluster("transport_socket_matches"), "gRPC does not support transport_socket_matches", "unsupported transport_socket_matches field is non-empty: <dump>")
		return
	}
	security := eds.ReadGRPCSecurity(b.c.Cluster, b.c.grpc())
	if security.Says != "" {
		first, _, _ := strings.Cut(security.Says, "\n")
		refuse(grpcStageMatches, security.Path, "gRPC rejects this transport_socket: "+first, security.Says)
		return
	}
	if security.Identity == "" && security.Root == "" {
		return
	}
	providers, known := b.c.certificateProviders()
	if !known {
		return
	}
	for _, p := range []struct{ kind, name string }{{"identity", security.Identity}, {"root", security.Root}} {
		if p.name != "" && !providers[p.name] {
			says := fmt.Sprintf("%s certificate provider instance name %q missing in bootstrap configuration", p.kind, p.name)
			refuse(grpcStageSecurity, security.Path, fmt.Sprintf("the gRPC bootstrap has no certificate provider %q", p.name), says)
			return
		}
	}
}

// certificateProviders are those in the bootstrap of gRPC; known is false when no bootstrap is at hand. grpc-go passes over
// plugins that it does not have.
func (c *Context) certificateProviders() (providers map[string]bool, known bool) {
	var bootstrap struct {
		Providers map[string]struct {
			Plugin string `json:"plugin_name"`
		} `json:"certificate_providers"`
	}
	if c.Getenv == nil || json.Unmarshal([]byte(c.Getenv("GRPC_XDS_BOOTSTRAP_CONFIG")), &bootstrap) != nil {
		return nil, false
	}
	providers = map[string]bool{}
	for name, p := range bootstrap.Providers {
		providers[name] = p.Plugin == "file_watcher"
	}
	return providers, true
}
