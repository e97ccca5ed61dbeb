package admindump

import (
	"testing"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/encoding/protojson"
)

func TestRuntimeIsKnown(t *testing.T) {
	t.Parallel()
	unchanged, changed := Stat{AdminOverrides, "0"}, Stat{AdminOverrides, "1"}
	for layers, shown := range map[string]bool{
		``: true,
		`{"static_layer": {}}, {"admin_layer": {}}`: true,
		`{"static_layer": {}}, {"disk_layer": {}}`:  false,
		`{"rtds_layer": {}}`:                        false,
	} {
		var b bootstrapv3.Bootstrap
		if err := protojson.Unmarshal([]byte(`{"layered_runtime": {"layers": [`+layers+`]}}`), &b); err != nil {
			t.Fatal(err)
		}
		if ShowsRuntime(&b) != shown || RuntimeMayDiffer(unchanged, &b) == shown {
			t.Errorf("layers [%s]: want the runtime to be known: %t", layers, shown)
		}
		if !RuntimeMayDiffer(changed, &b) || !RuntimeMayDiffer(Stat{}, &b) {
			t.Errorf("layers [%s]: the runtime is known although /runtime_modify may have changed it", layers)
		}
	}
	if ShowsRuntime(nil) || !RuntimeMayDiffer(unchanged, nil) {
		t.Error("the runtime is known without a bootstrap")
	}
}

func TestMaintenanceKey(t *testing.T) {
	t.Parallel()
	if got := MaintenanceKey("web"); got != "upstream.maintenance_mode.web" {
		t.Errorf("got %q", got)
	}
}

func TestDrained(t *testing.T) {
	t.Parallel()
	const twoActive = ListenersActive + ": 2"
	for _, tt := range []struct {
		name, page string
		some, all  bool
	}{
		{"serving", lines(ListenersStopped+": 0", twoActive), false, false},
		{"no listeners", lines(ListenersStopped+": 0", ListenersActive+": 0"), false, false},
		{"one of two", lines(ListenersStopped+": 1", twoActive), true, false},
		{"both", lines(ListenersStopped+": 2", twoActive, "server.hot_restart_epoch: 0"), true, true},
		{"total unknown", ListenersStopped + ": 2", true, false},
		{
			"stopped by the previous process", lines(ListenersStopped+": 2", twoActive, "server.hot_restart_epoch: 1"),
			false, false,
		},
	} {
		if some, all := ParseStats([]byte(tt.page)).Drained(); some != tt.some || all != tt.all {
			t.Errorf("%s: got %t and %t, want %t and %t", tt.name, some, all, tt.some, tt.all)
		}
	}
}
