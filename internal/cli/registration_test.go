package cli

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// dumpWithNode saves the config dump of a proxy that asks for clusters over ADS, and has none yet.
func dumpWithNode(t *testing.T, node string) string {
	t.Helper()
	const usesADS = "dynamic_resources: {cds_config: {ads: {}}, ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: local}}]}}"
	cluster := strings.TrimPrefix(inlineCluster("local", "STATIC", "192.0.2.50"), "cds ")
	listener := strings.Replace(socketListener, rdsSource, "route_config: {}", 1)
	return dumpOf(t, "{node: "+node+", "+usesADS+"}", cluster, listener, "EndpointsConfigDump")
}

func TestNoCommandRegistersAVM(t *testing.T) {
	t.Parallel()
	const node = `{id: edsctl, cluster: edge, user_agent_build_version: {}, metadata: ` +
		`{AUTO_REGISTER_GROUP: vm-group, workload_entry: vm-entry, LABELS: {WORKLOAD_ENTRY: a-label}}}`
	dump := dumpWithNode(t, node)

	for line, code := range map[string]int{
		"fetch SERVER BOOTSTRAP":                 exit.OK,
		"watch SERVER BOOTSTRAP --max-updates=1": exit.OK,
		"validate SERVER BOOTSTRAP":              exit.OK,
		"simulate SERVER BOOTSTRAP":              exit.OK,
		"diff SERVER SERVER BOOTSTRAP":           exit.OK,
		"why SERVER BOOTSTRAP":                   exit.OK,

		// The dump does not name the server, so an unknown key needs a value.
		"status DUMP --against SERVER --node-metadata=workload_entry=vm-entry": exit.Findings,
		"why DUMP SERVER --node-metadata=workload_entry=vm-entry":              exit.Findings,

		"fetch SERVER BOOTSTRAP --node-metadata=Auto_Register_Group=vm-group": exit.OK,
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			seen := new(traffic)
			server := serveSnapshot(t, shopResources(socketListener).asSnapshot(t), ordinaryADS, seen.ofMessages())
			bootstrap := editBootstrap(t, bootstrapFor(t, server, ""), "{id: edsctl, cluster: edge}", node)
			args := strings.NewReplacer("SERVER", server, "BOOTSTRAP", bootstrap, "DUMP", dump).Replace(line)

			expectRun(t, code, "AUTO_REGISTER_GROUP is not sent.* workload_entry is not sent", append(strings.Fields(args), "--plaintext")...)
			if seen.count("vm-group") > 0 || seen.count("vm-entry") > 0 || seen.count("a-label") == 0 {
				t.Errorf("want only the node's labels: %q", seen.lines)
			}
		})
	}
}
