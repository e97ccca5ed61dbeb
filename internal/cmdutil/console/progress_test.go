package console

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressInLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		step := NewProgress(NewProcess(&Env{Stderr: &out}), "simulating").Counter(4)
		step()
		time.Sleep(logInterval)
		step()
		step()
		if got, want := out.String(), "simulating: 50.0% done\n"; got != want {
			t.Errorf("wrote %q, want %q", got, want)
		}
	})
}

func TestProgressOnTerminal(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	p := &Progress{w: &out, Terminal: true, activity: "simulating"}
	p.Set(0.25)
	if got := out.String(); !strings.Contains(got, "simulating  25%") {
		t.Errorf("wrote %q, want a bar at 25%%", got)
	}
	p.Finish()
	if got := out.String(); !strings.HasSuffix(got, "     \r") {
		t.Errorf("wrote %q, want the bar erased", got)
	}
}
