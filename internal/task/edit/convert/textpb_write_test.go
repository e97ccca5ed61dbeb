package convert_test

import (
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/text/textpb"
)

func TestTextWriter(t *testing.T) {
	node := &corev3.Node{Id: "é'\t", Locality: &corev3.Locality{Zone: "a"}}
	for asEnvoy, want := range map[bool]string{
		false: `id: "é'\011"` + "\nlocality {\n  zone: \"a\"\n}\n",
		true:  `id: "\303\251\'\t"` + "\nlocality {\n  zone: \"a\"\n}\n",
	} {
		w := textpb.Writer{AsEnvoy: asEnvoy}
		w.Message(node.ProtoReflect())
		if got := string(w.Bytes()); got != want {
			t.Errorf("as Envoy %t: got %q, want %q", asEnvoy, got, want)
		}
	}
}

func TestTextWriterOrder(t *testing.T) {
	source := &corev3.ApiConfigSource{TransportApiVersion: 7, ClusterNames: []string{"a", "b"}}
	const version, names = "transport_api_version: 7\n", "cluster_names: \"a\"\ncluster_names: \"b\"\n"
	for asEnvoy, want := range map[bool]string{false: version + names, true: names + version} {
		w := textpb.Writer{AsEnvoy: asEnvoy}
		w.Message(source.ProtoReflect())
		if got := string(w.Bytes()); got != want {
			t.Errorf("as Envoy %t: got %q, want %q", asEnvoy, got, want)
		}
	}
}
