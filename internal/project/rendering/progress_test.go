package rendering

import (
	"bytes"
	"testing"
)

func TestWithoutProgress(t *testing.T) {
	const progress = "Getting updates...\n...Unable to get an update:\n\tGet \"https://a.example\": refused\nPulled: a.example/b\n"
	for _, tt := range []struct{ program, output, want string }{
		{"sh", progress + "---\n# Source: a/b\n", "\n\n\n\n---\n# Source: a/b\n"},
		{"sh", "Saving 1 charts\r\napiVersion: v1\r\n", "\napiVersion: v1\r\n"},
		{"/bin/helm", progress, "\n\n\n\n"},
		{"sh", progress, progress},
		{"helm", "kind: [a}\n---\n", "kind: [a}\n---\n"},
		{"cat", "%YAML 1.2\n---\n", "%YAML 1.2\n---\n"},
		{"cat", "Oops\ncluster_name: a\n", "Oops\ncluster_name: a\n"},
	} {
		if got := string(withoutProgress(tt.program, []byte(tt.output))); got != tt.want {
			t.Errorf("%s printed %q: got %q, want %q", tt.program, tt.output, got, tt.want)
		}
	}
}

func FuzzWithoutProgress(f *testing.F) {
	f.Add([]byte("Saving 1 charts\n---\na: b\n"))
	f.Fuzz(func(t *testing.T, output []byte) {
		got := withoutProgress("helm", output)
		if !bytes.HasSuffix(output, bytes.TrimLeft(got, "\n")) || bytes.Count(got, []byte("\n")) != bytes.Count(output, []byte("\n")) {
			t.Errorf("%q became %q", output, got)
		}
	})
}
