package e2e

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protojson"
	"istio.io/api/annotation"
	"istio.io/istio/pilot/pkg/autoregistration"
	"istio.io/istio/pilot/pkg/config/kube/crd"
	"istio.io/istio/pilot/pkg/features"
	"istio.io/istio/pilot/pkg/model"
	typeurl "istio.io/istio/pilot/pkg/xds/v3"
	"istio.io/istio/pkg/config/mesh"
	"istio.io/istio/pkg/config/schema/gvk"
	"istio.io/istio/pkg/kube"
	"istio.io/istio/pkg/test"

	"github.com/edsctl/edsctl/cmd/edsctl-istio/internal/istiod"
)

// virtualMachines has a group in which VMs can register, and an entry whose health another instance of istiod tracks.
const virtualMachines = `
apiVersion: networking.istio.io/v1
kind: WorkloadGroup
metadata: {name: billing, namespace: default}
spec:
  template: {serviceAccount: default}
---
apiVersion: networking.istio.io/v1
kind: WorkloadEntry
metadata:
  name: billing-1
  namespace: default
  annotations: {proxy.istio.io/health-checks-enabled: "true", istio.io/workloadController: another-istiod}
spec: {address: 10.2.0.1}
`

// startRegistrar starts an istiod that has its controller for the registration of VMs.
func startRegistrar(t *testing.T) (store model.ConfigStore, addr string) {
	t.Helper()
	test.SetForTest(t, &features.ValidateWorkloadEntryIdentity, false) // a plaintext stream has no identity
	objects, _, err := crd.ParseInputs(configs + "---" + virtualMachines)
	if err != nil {
		t.Fatal(err)
	}
	server := istiod.Start(t, istiod.Options{Mesh: mesh.DefaultMeshConfig(), Configs: objects, Client: kube.NewFakeClient()})
	server.Settle()

	server.WorkloadEntryController = autoregistration.NewController(server.Env.ConfigStore.(model.ConfigStoreController), "this-istiod", 0)
	go server.WorkloadEntryController.Run(test.NewStop(t))

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server.Serve(listener)
	return server.Env.ConfigStore, listener.Addr().String()
}

// entriesOf returns the names of the WorkloadEntries that this instance of istiod has created or taken over. It does that
// before it answers a stream.
func entriesOf(store model.ConfigStore) (names []string) {
	for _, entry := range store.List(gvk.WorkloadEntry, "default") {
		if entry.Annotations[annotation.IoIstioWorkloadController.Name] == "this-istiod" {
			names = append(names, entry.Name)
		}
	}
	return names
}

// connectAs opens a stream as the VM itself would, and waits for the first response.
func connectAs(t *testing.T, addr, nodeJSON string) {
	t.Helper()
	node := &corev3.Node{}
	if err := protojson.Unmarshal([]byte(nodeJSON), node); err != nil {
		t.Fatal(err)
	}
	conn, err := grpc.NewClient(addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })

	stream, err := discoveryv3.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&discoveryv3.DiscoveryRequest{Node: node, TypeUrl: typeurl.ClusterType}); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); err != nil {
		t.Fatal(err)
	}
}

// saveVM writes the bootstrap of a VM, and its config dump before it has any cluster.
func saveVM(t *testing.T, node string) (bootstrapFile, dumpFile string) {
	t.Helper()
	bootstrap := `{"node": ` + node + `, "dynamic_resources": {"cds_config": {"ads": {}}, "ads_config": {"api_type": "GRPC"}}}`
	dump := `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": ` + bootstrap + `},
		{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "static_clusters": [{"cluster": {"name": "agent"}}]},
		{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump"}]}`

	dir := t.TempDir()
	bootstrapFile, dumpFile = filepath.Join(dir, "envoy.json"), filepath.Join(dir, "dump.json")
	for name, text := range map[string]string{bootstrapFile: bootstrap, dumpFile: dump} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return bootstrapFile, dumpFile
}

func TestVMNodeRegistersNothing(t *testing.T) {
	const nodeFormat = `{"id": "sidecar~10.2.0.1~vm.default~default.svc.cluster.local", "cluster": "billing.default",
		"user_agent_build_version": {}, "metadata": {"NAMESPACE": "default", %q: %q}}`

	for key, value := range map[string]string{"AUTO_REGISTER_GROUP": "billing", "auto_register_group": "billing", "WORKLOAD_ENTRY": "billing-1"} {
		t.Run(key, func(t *testing.T) {
			store, addr := startRegistrar(t)
			node := fmt.Sprintf(nodeFormat, key, value)
			bootstrap, dump := saveVM(t, node)
			places := strings.NewReplacer("SERVER", "xds://"+addr, "BOOTSTRAP", "--bootstrap="+bootstrap, "DUMP", dump)

			for _, line := range []string{
				"fetch SERVER BOOTSTRAP",
				"watch SERVER BOOTSTRAP --max-updates=1 --timeout=30s",
				"status DUMP --against SERVER",
				"why DUMP SERVER",
				"diff DUMP SERVER",
				"validate DUMP SERVER",
				"simulate DUMP SERVER",
			} {
				r := run(t, "", strings.Fields(places.Replace(line)+" --plaintext")...)
				if names := entriesOf(store); len(names) > 0 {
					t.Fatalf("%s has registered %q", line, names)
				}
				if output := r.stdout + r.stderr; r.code > 1 || !strings.Contains(output, key) {
					t.Errorf("%s: exit code %d, want an answer and a note about %s:\n%s", line, r.code, key, output)
				}
			}

			connectAs(t, addr, node)
			if names := entriesOf(store); len(names) != 1 {
				t.Errorf("the VM itself has registered %q, want one entry", names)
			}
		})
	}
}
