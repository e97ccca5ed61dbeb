package cli

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// recordResponses saves a recording that has one response for each set.
func recordResponses(t *testing.T, responses []resourceSet) string {
	t.Helper()
	lines := []any{xds.RecordHeader{Recording: "1", Server: "server", Transport: xds.SotW, Service: xds.ServiceADS, Resource: xds.V3}}
	for i, set := range responses {
		var messages []proto.Message
		for _, r := range set.decoded(t) {
			messages = append(messages, r.Message)
		}
		typeURL := "type.googleapis.com/" + string(proto.MessageName(messages[0]))
		body, err := proto.Marshal(sotw(typeURL, fmt.Sprint(i), fmt.Sprint(i), messages...))
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, map[string]any{"event": xds.Received, "method": "/StreamAggregatedResources", "message": body})
	}

	var text strings.Builder
	for _, line := range lines {
		if err := json.NewEncoder(&text).Encode(line); err != nil {
			t.Fatal(err)
		}
	}
	return saveIn(t, t.TempDir(), "x.rec", text.String())
}

func TestClosingLineOfReplay(t *testing.T) {
	t.Parallel()
	hosts := func(group string) resourceSet {
		return resourceSet("eds cluster_name: web, endpoints: [{" + group + "}]")
	}
	const host = "{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}"
	var (
		good  = hosts("lb_endpoints: [" + host + "]")
		twice = hosts("lb_endpoints: [" + host + ", " + host + "]")
		bad   = good.with("192.0.2.1", "web.example")
		web   = resourceSet("cds name: web, " + edsOverADS)
		db    = web.with("web", "db")
	)
	const provided = ", lb_policy: CLUSTER_PROVIDED"
	const rejectedCluster = "Checked 1 cluster and 1 assignment: 1 error at the end. Envoy rejects the cluster, and validation failed."

	for name, c := range map[string]struct {
		later []resourceSet
		flags string
		code  int
		want  string
	}{
		"calm":                {nil, "", 0, "Checked 1 assignment: no problems found. Envoy accepts it."},
		"mended":              {[]resourceSet{bad, good}, "", 0, "Checked 1 assignment: 1 earlier error, and no problems at the end. Envoy accepts it."},
		"no events printed":   {[]resourceSet{bad, good}, "-o yaml", 0, ": no problems found."},
		"not mended":          {[]resourceSet{bad}, "", 1, ": 1 error at the end. Envoy rejects it, and validation failed."},
		"a warning is over":   {[]resourceSet{twice, good}, "--fail-on warning -o ndjson", 0, ": 1 earlier warning, and no problems at the end."},
		"a warning stays":     {[]resourceSet{bad, twice}, "", 0, ": 1 earlier error, and 1 warning at the end."},
		"removed":             {[]resourceSet{bad, db, good.with("web", "db")}, "", 0, ": 1 earlier error, and no problems at the end."},
		"rejected response":   {[]resourceSet{web + ", connect_timeout: 0s"}, "", 1, rejectedCluster},
		"rejected cluster":    {[]resourceSet{web + provided}, "", 1, rejectedCluster},
		"mended cluster":      {[]resourceSet{web + provided, web}, "", 0, ": 1 earlier error, and no problems at the end."},
		"unrelated cluster":   {[]resourceSet{web.plus(string(db + provided))}, "--name web", 0, ": no problems found."},
		"left empty":          {[]resourceSet{web + ", connect_timeout: 2s", bad}, "", 1, `: 1 error and no endpoints for "web" at the end.`},
		"weights now missing": {[]resourceSet{web + ", common_lb_config: {locality_weighted_lb_config: {}}"}, "--fail-on warning", 1, "at the end."},
	} {
		file := recordResponses(t, append([]resourceSet{web, good}, c.later...))
		stdout, stderr, code := runMain(t, append([]string{"replay", file}, strings.Fields(c.flags)...)...)
		if code != c.code || !strings.Contains(stderr, c.want) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s%s", name, code, c.code, c.want, stdout, stderr)
		}
	}
}
