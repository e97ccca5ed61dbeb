package rendering

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/files/input"
)

func TestParse(t *testing.T) {
	for _, tt := range []struct {
		text, name string
		words      []string // nil for an error
	}{
		{"prod=helm template . --set a=b", "prod", []string{"helm", "template", ".", "--set", "a=b"}},
		{`helm --set 'a=b c' "$HOME" '' *`, "", []string{"helm", "--set", "a=b c", "$HOME", "", "*"}},
		{"sh -c 'a | b'", "", []string{"sh", "-c", "a | b"}},
		{"echo `id`", "", []string{"echo", "`id`"}},
		{"a | b", "", nil},
		{"a > b", "", nil},
		{"a 'b", "", nil},
		{"prod=", "prod", nil},
	} {
		got, err := Parse(tt.text)
		if got.Name != tt.name || !slices.Equal(got.Words, tt.words) || (err != nil) != (tt.words == nil) {
			t.Errorf("Parse(%q) = %+v, %v", tt.text, got, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`prod=helm template "a b" --set 'x=$(y)'`)
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := Parse(text); err == nil && slices.Contains(c.Paths(), "") {
			t.Errorf("%q has an empty path", text)
		}
	})
}

func TestAssignNames(t *testing.T) {
	var commands []Command
	for _, text := range []string{"/bin/helm", "helm-2=a", "helm", "prod=a", "prod=b"} {
		c, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		commands = append(commands, c)
	}
	AssignNames(commands)
	got := ""
	for _, c := range commands {
		got += c.Name + ":" + c.Environment + " "
	}
	if want := "helm: helm-2:helm-2 helm-3: prod:prod prod-2:prod "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLimits(t *testing.T) {
	for _, tt := range []struct {
		words   []string
		timeout time.Duration
		want    string
	}{
		{[]string{"sleep", "60"}, time.Millisecond, "sleep did not finish within 1ms"},
		{[]string{"yes"}, time.Minute, "yes printed more than 100 bytes"},
		{[]string{"sh", "-c", "echo Error: no >&2; echo Use --debug >&2; exit 2"}, time.Minute, "sh failed (exit status 2): Error: no"},
	} {
		if _, err := exec.LookPath(tt.words[0]); err != nil {
			t.Skip(err)
		}
		_, err := Site{MaxBytes: 100, Catalog: NewCatalog(input.Disk(nil), t.TempDir(), nil)}.run(t.Context(), Command{Words: tt.words}, tt.timeout)
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%q: got %v, want %q", tt.words, err, tt.want)
		}
	}
}

func TestRelocate(t *testing.T) {
	s := Site{Roots: []string{"/no/src", "/no/my src"}, Copy: "/copy", Dir: "/copy/sub"}
	for word, want := range map[string]string{
		"/no/src":                       "/copy",
		"--values=/no/src/a,/no/src/b":  "--values=/copy/a,/copy/b",
		"/no/src2/a":                    "/no/src2/a",
		"chart/no/src/a":                "chart/no/src/a",
		"//no//src/a":                   "/copy/a",
		"/no/./other/../src/a":          "/copy/a",
		"/no/src/../src/a":              "/copy/a",
		"/no/src/../other":              "/no/src/../other",
		"../../src/a":                   "/copy/a",
		"../a":                          "../a",
		"../../other":                   "../../other",
		`cat "/no/my src/a" </no/src/b`: `cat "/copy/a" </copy/b`,
		"cd /no/src/$CHART/..\n":        "cd /copy/$CHART/..\n",
	} {
		if got := s.relocate([]string{word})[0]; got != want {
			t.Errorf("%q: got %q, want %q", word, got, want)
		}
	}
}

func TestNamespaceOfACommand(t *testing.T) {
	for text, want := range map[string]string{
		"helm template a b -n shop": "shop", "/bin/helm --namespace=shop template a": "shop", "helm template a -n": "", "head -n 3 a": "",
	} {
		if got := (Command{Words: strings.Fields(text)}).namespace(); got != want {
			t.Errorf("%s: got %q", text, got)
		}
	}
}
