package envoyapi_test

import (
	"testing"

	upstream "github.com/envoyproxy/go-control-plane/envoy/api/v2"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// A second definition of the v2 messages would make this test binary panic during initialization.
func TestLinksWithGoControlPlaneV2(t *testing.T) {
	t.Parallel()
	got, _, err := envoyapi.Upgrade(&upstream.ClusterLoadAssignment{ClusterName: "web"})
	if err != nil || got.GetClusterName() != "web" {
		t.Errorf("Upgrade() = %v, %v; want the assignment web", got, err)
	}
}
