package cli

import (
	"strings"
	"testing"
)

func TestValidatedRouteToAClusterThatCDSLacks(t *testing.T) {
	t.Parallel()
	plain := shopResources(socketListener).with("cluster: web", "cluster: gone")
	validated := plain.with("rds name: main, ", "rds name: main, validate_clusters: true, ")
	inline := plain.without("rds").with(rdsSource, "route_config: {"+strings.Replace(virtualHosts, "web", "gone", 1)+"}")

	const rejected = `warning: cluster "gone" is not defined by CDS, so Envoy rejects all these routes unless the bootstrap defines it`
	for _, source := range []string{validated.asServer(t, ordinaryADS), validated.asFiles(t), inline.asFiles(t)} {
		args := []string{"validate", source}
		if strings.HasPrefix(source, "xds:") {
			args = append(args, "--plaintext")
		}
		if text := expectRun(t, 0, rejected, args...); strings.Count(text, "[route-cluster-unknown]") != 1 {
			t.Errorf("the finding is repeated:\n%s", text)
		}
		expectRun(t, 0, `"verdict": "unknown", "rule": "route-cluster-unknown"`, append(args, "--output=json")...)
	}

	if text := expectRun(t, 0, "so traffic to it fails", "validate", plain.asFiles(t), "--output=json"); strings.Contains(text, `"unknown"`) {
		t.Errorf("Envoy accepts routes that it does not validate:\n%s", text)
	}
}
