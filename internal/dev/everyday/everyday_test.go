package everyday

import (
	"slices"
	"testing"
)

func TestJudge(t *testing.T) {
	const (
		warning = "warning: the limit is low [outlier-ejection-limit]"
		failure = "web: 100% of new connections find no endpoint"
	)
	known := Exemption{Alarm: "outlier-ejection-limit", Reason: "it is true"}
	for _, tt := range []struct {
		name, output string
		code         int
		exemption    Exemption
		want         []string
	}{
		{name: "a clean answer", output: "no cause found\n  limit  1% of requests may fail\nnote: not compared: endpoint_stale_after\n"},
		{name: "no warnings", output: "no errors or warnings, 1 informational finding\n"},
		{name: "counted warnings", output: "2 warnings\n", want: []string{"false alarm: 2 warnings"}},
		{name: "an exit code", output: "1 change\n", code: 1, want: []string{"exit code 1"}},
		{name: "silence", want: []string{"no answer"}},
		{name: "a failure with exit code 0", output: failure + "\n", want: []string{"false alarm: " + failure}},
		{name: "a verdict after a note", output: "note: x\nREVIEW: 1 edit\n", want: []string{"false alarm: REVIEW: 1 edit"}},
		{name: "an excused alarm", output: warning + "\n", exemption: known},
		{name: "another alarm beside it", output: warning + "\n" + failure, exemption: known, want: []string{"false alarm: " + failure}},
		{name: "an outdated exemption", output: "no cause found\n", exemption: known, want: []string{"this exemption no longer applies: it is true"}},
	} {
		if got := judge(tt.output, tt.code, tt.exemption); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestRowsNeedTheirSources(t *testing.T) {
	want := []string{"validate DUMP", "simulate DUMP", "why DUMP --observe 0", "status DUMP"}
	if got := (System{Dump: "dump.json"}).rows(); !slices.Equal(got, want) {
		t.Errorf("a dump without listeners gets %q, want %q", got, want)
	}

	whole := System{Dump: "dump.json", Admin: "admin://a", Replica: "admin://b", Server: []string{"xds://c"}, Cluster: "web", Route: "shop/"}
	if got := whole.rows(); !slices.Equal(got, commands()) {
		t.Errorf("a system with every source gets only %q", got)
	}
}
