package drift

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"
)

func TestDropLimitOfTheRuntime(t *testing.T) {
	t.Parallel()
	dropping := func(percent int) string {
		policy := fmt.Sprintf(`"drop_overloads": [{"category": "c", "drop_percentage": {"numerator": %d}}]`, percent)
		return webAssignment(policy, zoneWith("a", "", lbEndpoint(1, "")))
	}
	for _, tt := range []struct {
		limit, held, sent int
		want              State
	}{
		{limit: 0, held: 0, sent: 50, want: InSync},
		{limit: 30, held: 30, sent: 50, want: InSync},
		{limit: 30, held: 50, sent: 50, want: InSync}, // another layer has raised the limit
		{limit: 30, held: 10, sent: 50, want: Stale},
		{limit: 30, held: 30, sent: 10, want: Stale},
		{limit: 30, held: 30, sent: 0, want: Stale},
	} {
		s := dumpWith("", dropping(tt.held)).snapshot(t)
		s.runtime = []*structpb.Struct{{Fields: map[string]*structpb.Value{
			"load_balancing_policy.drop_overload_limit": structpb.NewNumberValue(float64(tt.limit)),
		}}}
		if err := against(t, dropping(tt.sent)).Reference.expect(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		if got := s.verdict((&problemSet{}).add(s), true).State; got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}
