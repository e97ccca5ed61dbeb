package cli

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/task/simulate/simulateview"
)

// flagset imports no view, so it has a list of its own.
func TestAllFormatsHasThoseOfTheViews(t *testing.T) {
	t.Parallel()
	want := slices.Concat(findings.Formats(), simulateview.Formats(), []string{"ndjson", "pb", "textpb"})
	want = slices.Compact(slices.Sorted(slices.Values(want)))
	if got := slices.Sorted(slices.Values(flagset.AllFormats())); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
