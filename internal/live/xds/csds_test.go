package xds

import (
	"bytes"
	"fmt"
	"testing"

	statusv3 "github.com/envoyproxy/go-control-plane/envoy/service/status/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
)

// TestParseCSDS reads the recorded answers of grpc-go.
func TestParseCSDS(t *testing.T) {
	t.Parallel()
	for file, want := range map[string][]string{
		"lifecycle.csds-1.json": {"a ACKED c1 ", "a ACKED e1 ", "svc ACKED l1 "},
		"lifecycle.csds-2.json": {"a ACKED c1 ", "a NACKED e2 priority 1 missing (with different priorities map[0", "svc ACKED l1 "},
	} {
		m := &statusv3.ClientStatusResponse{}
		data := readFile(t, "../../../testdata/vectors/envoy-xds/grpc/"+file)
		if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(data, m); err != nil {
			t.Fatal(err)
		}
		configs, err := clientConfigs(m)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range configs[0].Resources {
			reason, _, _ := bytes.Cut([]byte(r.Error), []byte(":"))
			got = append(got, fmt.Sprintf("%s %s %s %s", r.Name, r.Status, r.Version, reason))
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", file, diff)
		}
		if configs[0].Node.GetId() != "n1" || configs[0].Resources[1].Resource.Cluster == nil || configs[0].Resources[1].LastUpdated.IsZero() {
			t.Errorf("%s: node %v, assignment %v", file, configs[0].Node, configs[0].Resources[1])
		}
	}
}
