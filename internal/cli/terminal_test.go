//go:build unix

package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

const terminalColumns = 80

var colourSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

// onTerminal runs a command with both streams on a pseudo-terminal, and returns the lines that it wrote.
func onTerminal(t *testing.T, rows int, args ...string) []string {
	t.Helper()
	screen, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = screen.Close() }()
	if err := pty.Setsize(terminal, &pty.Winsize{Rows: uint16(rows), Cols: terminalColumns}); err != nil {
		t.Fatal(err)
	}

	written := make(chan []byte, 1)
	go func() {
		data, _ := io.ReadAll(screen) // Linux reports the end as an error
		written <- data
	}()
	Main(t.Context(), testEnv(terminal, terminal, map[string]string{"TERM": "xterm"}), args)
	if err := terminal.Close(); err != nil {
		t.Fatal(err)
	}

	text := colourSequence.ReplaceAllString(string(<-written), "")
	return strings.Split(strings.TrimSuffix(text, "\r\n"), "\r\n")
}

// lastScreen returns the words that stay visible above the prompt.
func lastScreen(t *testing.T, rows int, args ...string) string {
	t.Helper()
	var shown []string
	for _, line := range onTerminal(t, rows, args...) {
		if line == "" {
			shown = append(shown, "")
		}
		for row := range slices.Chunk([]rune(line), terminalColumns) {
			shown = append(shown, string(row))
		}
	}
	return joinWords(shown[max(0, len(shown)-rows+1):]...)
}

func joinWords(lines ...string) string {
	return strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

// writeThreeZones writes an assignment whose 18 hosts have different weights, so that no rows are folded.
func writeThreeZones(t *testing.T) string {
	t.Helper()
	text := "cluster_name: checkout\nendpoints:\n"
	for i, zone := range []string{"us-east-1a", "us-east-1b", "us-east-1c"} {
		text += fmt.Sprintf("- locality: {zone: %s}\n  lb_endpoints:\n", zone)
		for host := 1; host <= 6; host++ {
			text += fmt.Sprintf("  - endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}\n", 10*i+host)
			text += fmt.Sprintf("    load_balancing_weight: %d\n", host)
		}
	}

	file := filepath.Join(t.TempDir(), "eds.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestLastScreenHasTheAnswer(t *testing.T) {
	t.Parallel()
	file := writeThreeZones(t)
	for answer, args := range map[string][]string{
		"failing 33.3":               {"simulate", file, "--fail", "zone=us-east-1a"},
		"if 10 of 18 endpoints fail": {"simulate", file, "--sweep", "all"},
		"50.00%":                     {"edit", file, "drain", "zone=us-east-1a", "--dry-run"},
	} {
		if lines := onTerminal(t, 24, args...); len(lines) < 24 {
			t.Errorf("%q: the report has only %d lines", args, len(lines))
		}
		if got := lastScreen(t, 24, args...); !strings.Contains(got, answer) {
			t.Errorf("%q: the last screen lacks %q: %s", args, answer, got)
		}
	}
}

func TestLastScreenOfASweepWithoutAChart(t *testing.T) {
	t.Parallel()
	const rows = 10 // fewer than the report has
	got := lastScreen(t, rows, "simulate", writeThreeZones(t), "--sweep", "zone=us-east-1a")
	if !strings.Contains(got, "No step would") {
		t.Errorf("the last screen lacks the answer: %s", got)
	}
}

func TestReportThatFitsRepeatsNothing(t *testing.T) {
	t.Parallel()
	got := lastScreen(t, 60, "simulate", writeThreeZones(t), "--sweep", "all")
	if strings.Count(got, "what if") != 1 {
		t.Errorf("want the facts once: %s", got)
	}
}

func TestLongMessageBreaksBetweenWords(t *testing.T) {
	t.Parallel()
	file := writeThreeZones(t)
	args := []string{"edit", file, "shift", "zone=us-east-1a", "0.000000000000%"}
	want := []string{
		"edsctl: shift: a share of 0.000000000000% needs a weight of 0, which is",
		"      not valid",
		"      use drain or remove",
		"hint: to send them no traffic, run: edsctl edit " + file + " drain zone=us-east-1a",
	}
	if got := onTerminal(t, 24, args...); !slices.Equal(got, want) {
		t.Errorf("on a terminal:\n%s", strings.Join(got, "\n"))
	}

	_, piped, _ := runMainWithEnv(t, map[string]string{"COLUMNS": "80"}, args...)
	if piped != joinWords(want[:2]...)+"\n"+want[2]+"\n"+want[3]+"\n" {
		t.Errorf("in a pipe:\n%s", piped)
	}
}

func TestEndingsAboutProxies(t *testing.T) {
	t.Parallel()
	dir := testcache.Copy(t, "../../testdata/proxies")
	for _, c := range []struct{ command, proxy, ending string }{
		{"why", "rejected", `The first cause again: requests fail: [^[]+ \[rejected\] Also: not applied: [^[]+ \[rejected\]`},
		{"status", "unparsable", `--against .* 1 proxy: 1 rejected`},
		{"validate --name web", "drained", `but the client may not serve all requests\. Envoy accepts them\.`},
		{"validate --name web", "healthy", `Envoy accepts them\.`},
	} {
		base := filepath.Join(dir, c.proxy)
		args := append(strings.Fields(c.command), base+".dump.json", base+".clusters.txt", base+".stats.txt")
		if got := lastScreen(t, 24, args...); !regexp.MustCompile(c.ending + "$").MatchString(got) {
			t.Errorf("%s on the %s proxy: %s", c.command, c.proxy, got)
		}
	}
}

func TestScreenStatesAnOverloadOnce(t *testing.T) {
	t.Parallel()
	args := []string{"simulate", writeThreeZones(t), "--rps", "1000", "--capacity", "50"}
	const repeated = "an endpoint exceeds the capacity"

	if got := joinWords(onTerminal(t, 60, args...)...); !strings.Contains(got, "Over capacity") || strings.Contains(got, repeated) {
		t.Errorf("the screen has: %s", got)
	}
	if _, stderr, _ := runMain(t, args...); !strings.Contains(stderr, repeated) {
		t.Errorf("standard error of a pipeline has: %s", stderr)
	}
}
