package cli

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
)

func TestExpiredWaitDoesNotShowThatAClusterIsGone(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener).with("{eds_config", "{service_name: v2, eds_config").with("cluster_name: web", "cluster_name: v2")
	silent := resources.without("cds").atAddress(t, ordinaryADS)
	const wait = "--cluster-wait=100ms"

	expectRun(t, exit.OK, "PASS.*not checked: clusters", "diff", resources.asFiles(t), silent, "--name=web", "--gate=strict", wait)
	expectRun(t, exit.Failure, "--cluster-wait", "validate", silent, "--name=web", wait)
}
