package side

import (
	"bytes"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

// HasRouteConfig reports whether the file with a PairedName has a route configuration.
func (s *Index) HasRouteConfig(pairedFile, name string) bool {
	for message, at := range s.Places {
		if config, ok := message.(*routev3.RouteConfiguration); ok && config.GetName() == name && s.PairedName(at.File) == pairedFile {
			return true
		}
	}
	return false
}

// CountRouteConfigs counts those with a name, and the templates that may render one.
func (s *Index) CountRouteConfigs(name string) (count int) {
	for _, f := range s.Files {
		if f.Unevaluated() && bytes.Contains(f.Data, []byte(name)) && bytes.Contains(f.Data, []byte("domains")) {
			count++
		}
	}
	for message := range s.Places {
		if config, ok := message.(*routev3.RouteConfiguration); ok && config.GetName() == name {
			count++
		}
	}
	return count
}

// HasOwnListener reports whether a listener requests a route configuration, and is more than its last resort.
func (s *Index) HasOwnListener(config *routev3.RouteConfiguration) bool {
	return slices.ContainsFunc(s.Links().Requests, func(r deployment.Request) bool {
		return r.Routes.Message == config && r.Origin < deployment.LastResort
	})
}

// AsksForRoutes reports whether a listener requests a route configuration by a name.
func (s *Index) AsksForRoutes(name string) bool {
	asks := func(c *deployment.Chain) bool {
		return c.HTTP.GetRds() != nil && c.HTTP.GetRds().GetRouteConfigName() == name
	}
	return slices.ContainsFunc(s.Deployments, func(d *deployment.Deployment) bool { return slices.ContainsFunc(d.Chains(), asks) })
}

// AskAlike reports whether two versions of rds ask the same source for the same name, whatever their timeouts.
func AskAlike(a, b *hcmv3.Rds) bool {
	sourceOf := func(rds *hcmv3.Rds) *corev3.ConfigSource {
		return &corev3.ConfigSource{ConfigSourceSpecifier: rds.GetConfigSource().GetConfigSourceSpecifier()}
	}
	return a.GetRouteConfigName() == b.GetRouteConfigName() && proto.Equal(sourceOf(a), sourceOf(b))
}
