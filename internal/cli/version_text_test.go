package cli

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

func TestVersionNamesTheCommit(t *testing.T) {
	const commit = "0123456789abcdef0123456789abcdef01234567"
	for _, tt := range []struct{ format, commit, want string }{
		{"text", commit, "edsctl 1.2.3 (commit 01234567, Envoy 1."},
		{"text", "0123", "edsctl 1.2.3 (commit 0123, Envoy 1."},
		{"text", "", "edsctl 1.2.3 (Envoy 1."},
		{"json", commit, `"commit": "` + commit + `"`},
	} {
		var out strings.Builder
		err := printVersion(&out, tt.format, console.Version{Number: "1.2.3", Commit: tt.commit})
		if err != nil || !strings.Contains(out.String(), tt.want) {
			t.Errorf("%s with the commit %q: got %q, %v; want %q", tt.format, tt.commit, &out, err, tt.want)
		}
	}
}
