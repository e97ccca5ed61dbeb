package fetch

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/live/source"
)

func TestStallAfterAWrongTypeAddsOnlyTheRemedy(t *testing.T) {
	t.Parallel()
	cause := delivery.Cause{Kind: delivery.WrongType, Text: "another type", Remedy: "try --resource-version v2"}
	for hasWarned, want := range map[bool]string{false: "; likely cause: another type", true: ""} {
		out := watchOutput{server: &source.Server{Proxy: source.NewProxy(nil, nil)}, explained: map[delivery.Cause]bool{}, hasWrongType: hasWarned}
		clause, hints := out.explainSilence([]delivery.Cause{cause})
		if clause != want || !slices.Equal(hints, []string{cause.Remedy}) {
			t.Errorf("got %q with the hints %q, want %q with the remedy", clause, hints, want)
		}
	}
}
