package cli_test

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

func TestProgressInLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		step := console.NewProgress(console.NewProcess(&console.Env{Stderr: &out}), "simulating").Counter(4)
		step()
		time.Sleep(15 * time.Second)
		step()
		step()
		if got, want := out.String(), "simulating: 50.0% done\n"; got != want {
			t.Errorf("wrote %q, want %q", got, want)
		}
	})
}

func TestProgressOnTerminal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		p := console.NewProgress(console.NewProcess(&console.Env{Stderr: &out}), "simulating")
		p.Terminal = true
		time.Sleep(15 * time.Second)
		p.Set(0.25)
		if got := out.String(); !strings.Contains(got, "simulating  25%") {
			t.Errorf("wrote %q, want a bar at 25%%", got)
		}
		p.Finish()
		if got := out.String(); !strings.HasSuffix(got, "     \r") {
			t.Errorf("wrote %q, want the bar erased", got)
		}
	})
}
