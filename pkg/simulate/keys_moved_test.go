package simulate

import (
	"fmt"
	"math"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/prototext"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestKeysMoved(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for i := range 8 {
		fmt.Fprintf(&text, `endpoints {priority: %d lb_endpoints {endpoint {address {socket_address {address: "10.0.0.%d" port_value: 80}}}}}`, i/5, i)
	}
	cla := &endpointv3.ClusterLoadAssignment{}
	if err := prototext.Unmarshal([]byte(`cluster_name: "web" `+text.String()), cla); err != nil {
		t.Fatal(err)
	}
	failing := func(n int) *Result {
		r, err := FromResource(eds.FromProto(cla, nil), diag.Envoy, &Options{Policy: "ring_hash", Changes: []Change{{Kind: Fail, Count: &n}}})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	before := failing(0)
	// With two failures the traffic is split over two rings; with five, all of it moves to priority 1.
	for failed, exact := range map[int]bool{0: true, 1: true, 2: false, 5: true} {
		after := failing(failed)
		if got := after.ring != nil; got != exact {
			t.Errorf("%d failed: exact is %v, want %v", failed, got, exact)
		}
		if got, want := before.KeysMoved(after), sampleKeysMoved(before.movesTo(after)); math.Abs(got-want) > 0.0005 {
			t.Errorf("%d failed: %v of the keys move, but %v of a sample", failed, got, want)
		}
	}
}
