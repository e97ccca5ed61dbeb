package cli

import (
	"io"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

type panickingWriter struct{}

func (panickingWriter) Write([]byte) (int, error) { panic("broken") }

func TestPanicIsReportedBriefly(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, debug, flag string
		wantStack         bool
	}{
		{name: "default", flag: "--color=never"},
		{name: "variable", debug: "1", flag: "--color=never", wantStack: true},
		{name: "verbose", flag: "-v", wantStack: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var stderr strings.Builder
			env := console.Env{
				Stdin:         strings.NewReader("cluster_name: web\nendpoints: []\n"),
				Stdout:        panickingWriter{},
				Stderr:        &stderr,
				Getenv:        func(name string) string { return map[string]string{debugVariable: c.debug}[name] },
				UserConfigDir: func() (string, error) { return "", io.EOF },
			}
			if code := Main(t.Context(), env, []string{"validate", "-", "-o", "json", c.flag}); code != exit.Failure {
				t.Errorf("exit code %d, want %d", code, exit.Failure)
			}
			got := stderr.String()
			if !strings.Contains(got, "edsctl: internal error: broken\n      this is a bug") {
				t.Errorf("the panic is not reported:\n%s", got)
			}
			hasStack := strings.Contains(got, "panickingWriter.Write")
			if hasStack != c.wantStack || !hasStack && strings.Count(got, "\n") != 2 {
				t.Errorf("want a stack trace: %v; got:\n%s", c.wantStack, got)
			}
		})
	}
}
