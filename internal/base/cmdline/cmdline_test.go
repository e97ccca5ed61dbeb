package cmdline

import (
	"slices"
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		goos, line string
		want       []string
	}{
		{"linux", `helm template my\ chart 'a\b'`, []string{"helm", "template", "my chart", `a\b`}},
		{"windows", `helm template .\charts\new\ -f 'a\b'`, []string{"helm", "template", `.\charts\new\`, "-f", `a\b`}},
		{"windows", `"C:\Program Files (x86)\tool.exe" \\host\share`, []string{`C:\Program Files (x86)\tool.exe`, `\\host\share`}},
		{"windows", `helm --set-json "a=\"b\""`, []string{"helm", "--set-json", `a="b"`}},
	} {
		if got, err := Split(tt.line, tt.goos); err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%s on %s: got %q, %v; want %q", tt.line, tt.goos, got, err, tt.want)
		}
	}
	for line, want := range map[string]string{`a "b`: "not closed", `a\ | b`: "without a shell"} {
		if _, err := Split(line, "windows"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", line, err, want)
		}
	}
}

// FuzzSplit checks that the systems differ only in backslashes.
func FuzzSplit(f *testing.F) {
	f.Add(`helm template "my chart" -f 'a b'`)
	f.Add(`"C:\dir\`)
	f.Fuzz(func(t *testing.T, line string) {
		onLinux, _ := Split(line, "linux")
		onWindows, _ := Split(line, "windows")
		if !strings.ContainsAny(line, "\\\x00") && !slices.Equal(onLinux, onWindows) {
			t.Errorf("%q: %q on Linux, but %q on Windows", line, onLinux, onWindows)
		}
	})
}

func TestQuote(t *testing.T) {
	for word, want := range map[string]string{
		"prod/a.yaml": "prod/a.yaml", "": "''", "my dir": "'my dir'",
		"helm template 'my dir'": `"helm template 'my dir'"`, "it's $HOME": `'it'\''s $HOME'`,
	} {
		if got := Quote(word); got != want {
			t.Errorf("Quote(%q) = %s, want %s", word, got, want)
		}
	}
}
