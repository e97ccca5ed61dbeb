package cli

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestLocalAddressReplacesTheServerOfABootstrap(t *testing.T) {
	t.Parallel()
	bootstrap := bootstrapFor(t, resourceSet(edsCluster("web", "192.0.2.1")).asServer(t, ordinaryADS), "")
	forwarded := strings.TrimPrefix(resourceSet(edsCluster("web", "192.0.2.9")).asServer(t, ordinaryADS), "xds://")

	expectRun(t, exit.OK, "192.0.2.9", "fetch", forwarded, "web", bootstrap, "--plaintext")
	expectRun(t, exit.OK, "", "watch", forwarded, "web", bootstrap, "--plaintext", `--until=healthy("192.0.2.9") == 1`, "--timeout=50s")
}
