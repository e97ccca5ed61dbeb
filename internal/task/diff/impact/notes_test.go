package impact

import (
	"strings"
	"testing"
)

func TestUncheckedNotes(t *testing.T) {
	t.Parallel()
	const log = `stat_prefix: web
          access_log: [{name: l, typed_config: {"@type": type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog, path: /missing/log}}]`
	base := bootstrapText(t)
	for _, c := range []struct{ old, new, want string }{
		{"stat_prefix: web", log, "FileAccessLog"},
		{"9901", "9902", ""},
		{"admin: {", "admin: {access_log_path: /missing/log, ", "Admin"},
		{"stat_prefix: web", "stat_prefix: edge", ""},
		{"# last", "- {match: {prefix: /new}, route: {cluster: canary, timeout: 3s}}", ""},
		{"# last", "- {match: {prefix: /new}, route: {cluster: canary, retry_policy: {retry_on: 5xx}}}", "retry_policy"},
	} {
		note := strings.Join(UncheckedNotes(compareFiles(t, fileSet{"e.yaml": base}, fileSet{"e.yaml": strings.Replace(base, c.old, c.new, 1)})).Format(nil), "")
		if got, _, _ := strings.Cut(strings.TrimPrefix(note, "Envoy may still reject the new settings of "), ", because"); got != c.want {
			t.Errorf("%s: got %q, want a note about %q", c.new, note, c.want)
		}
	}
}
