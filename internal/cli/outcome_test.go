package cli

import (
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
)

// outcomeInputs are files and servers with which a run can fail in each way.
type outcomeInputs struct {
	sound, moved, rejected, missing string
	listener, rejectedListener      string
	proxy, server, partial          string
}

func bareAssignment(hosts ...string) string {
	text := "cluster_name: web\nendpoints:\n- lb_endpoints:\n"
	for _, host := range hosts {
		address, port, _ := strings.Cut(host, ":")
		text += "  - endpoint: {address: {socket_address: {address: " + address + ", port_value: " + port + "}}}\n"
	}
	return text
}

func newOutcomeInputs(t *testing.T) outcomeInputs {
	dir := t.TempDir()
	resources := shopResources(socketListener)
	return outcomeInputs{
		sound:    saveIn(t, dir, "a.yaml", bareAssignment("192.0.2.1:80")),
		moved:    saveIn(t, dir, "b.yaml", bareAssignment("192.0.2.1:80", "192.0.2.2:80")),
		rejected: saveIn(t, dir, "c.yaml", bareAssignment("192.0.2.1:70000")),
		missing:  filepath.Join(dir, "absent.yaml"),

		listener:         resources.asFiles(t),
		rejectedListener: resources.with("port_value: 80}", "port_value: 70000}").asFiles(t),

		proxy:   saveIn(t, t.TempDir(), "config_dump.json", dumpOfNewEnvoy),
		server:  resources.asServer(t, ordinaryADS),
		partial: resources.plus("cds name: spare, "+edsOverADS).asServer(t, withholdsSpare),
	}
}

func outputFormatsOf(t *testing.T, command string) []string {
	cmd, _, err := NewRoot(&console.Env{}).Find([]string{command})
	if err != nil {
		t.Fatal(err)
	}
	formats := cmd.Flags().Lookup("output").Annotations[flagset.ValuesAnnotation]
	if len(formats) < 2 {
		t.Fatalf("%s has the formats %q", command, formats)
	}
	return formats
}

func TestEveryFormatShowsAFailure(t *testing.T) {
	t.Parallel()
	in := newOutcomeInputs(t)
	allClear := regexp.MustCompile(`no problems found|PASS|No changes|"(passed|same|executionSuccessful)": true|"verdict": "pass"`)

	for _, tt := range []struct {
		name  string
		args  []string
		code  int
		cause string // a regular expression
	}{
		{"unread", []string{"validate", in.sound, in.missing}, exit.Failure, "absent"},
		{"unanswered", []string{"validate", in.partial}, exit.Unanswered, "incomplete.*spare"},
		{"error", []string{"validate", in.rejected}, exit.Findings, "65535"},
		{"unread", []string{"simulate", in.sound, in.missing}, exit.Failure, "absent"},
		{"unread sweep", []string{"simulate", "--sweep=all", in.sound, in.missing}, exit.Failure, "absent"},
		{"unanswered", []string{"simulate", in.partial}, exit.Unanswered, "(incomplete|edsctl: ).*spare"},
		{"refusal", []string{"simulate", in.rejected}, exit.Findings, "reject"},
		{"assertion", []string{"simulate", in.sound, "--assert=size(endpoints) == 4711"}, exit.Findings, "== 4711"},
		{"overload", []string{"simulate", in.sound, "--rps=10", "--capacity=5"}, exit.Findings, "(over|exceeds|above)[a-z -]*capacity"},
		{"losses", []string{"simulate", in.sound, "--unreachable=all", "--max-failed=7%"}, exit.Findings, `max-failed|\b7% of`},
		{"unanswered", []string{"diff", in.partial, in.partial}, exit.Unanswered, "incomplete.*spare"},
		{"unanswered gate", []string{"diff", "--gate=harm", in.partial, in.partial}, exit.Unanswered, "incomplete.*spare"},
		{"refusal", []string{"diff", in.sound, in.rejected}, exit.Findings, "reject"},
		{"listener", []string{"diff", in.listener, in.rejectedListener}, exit.Findings, "Envoy rejects"},
		{"limit", []string{"diff", "--max-shift=7%", in.moved, in.sound}, exit.Findings, "--accept shift|\"shift\""},
		{"unread", []string{"status", in.proxy, in.missing}, exit.Failure, "absent"},
		{"drift", []string{"status", in.proxy, "--against", in.server}, exit.Findings, ` stale|"state": "stale"`},
		{"unread", []string{"why", in.sound, in.missing}, exit.Failure, "absent"},
	} {
		for _, format := range outputFormatsOf(t, tt.args[0]) {
			t.Run(tt.args[0]+"/"+tt.name+"/"+format, func(t *testing.T) {
				t.Parallel()
				report, stderr, code := runMain(t, slices.Concat(tt.args, []string{"-o", format})...)
				if format == "csv" {
					report = stderr
				}

				hasCause := regexp.MustCompile("(?is)" + tt.cause).MatchString(report)
				if code != tt.code || !hasCause || allClear.MatchString(report) {
					t.Errorf("exit code %d, want %d, %q and no all-clear in:\n%s%s", code, tt.code, tt.cause, report, stderr)
				}
			})
		}
	}
}

func TestFailureBesideReportFiles(t *testing.T) {
	t.Parallel()
	in := newOutcomeInputs(t)
	for _, tt := range []struct {
		args   []string
		lines  int // that begin with "edsctl: "
		isKept bool
	}{
		{[]string{"validate", in.sound}, 0, false},
		{[]string{"validate", in.rejected}, 1, false},
		{[]string{"validate", in.rejected, "-q"}, 0, false},
		{[]string{"validate", in.rejected, "-o=text"}, 0, false},
		{[]string{"validate", in.sound, in.missing}, 1, false},
		{[]string{"simulate", in.rejected}, 1, false},
		{[]string{"simulate", in.sound, "--rps=10", "--capacity=5"}, 1, false},
		{[]string{"simulate", in.missing}, 1, true},
		{[]string{"diff", in.sound, in.moved}, 0, false},
		{[]string{"diff", in.sound, in.rejected}, 1, false},
		{[]string{"diff", in.moved, in.sound, "--max-shift=1%"}, 1, false},
		{[]string{"diff", in.sound, in.missing}, 1, true},
		{[]string{"status", in.proxy, "--against", in.server}, 1, false},
		{[]string{"why", in.rejected}, 1, false},
	} {
		file := saveIn(t, t.TempDir(), "report", "earlier")
		_, stderr, _ := runMain(t, append(tt.args, "-o", "json="+file)...)
		report, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		if lines := strings.Count("\n"+stderr, "\nedsctl: "); lines != tt.lines {
			t.Errorf("%q: want %d errors, got:\n%s", tt.args, tt.lines, stderr)
		}
		isKept := string(report) == "earlier"
		if isKept != tt.isKept || strings.Contains(stderr, "note: "+file) != tt.isKept {
			t.Errorf("%q: kept is %t, want %t and a note to match:\n%s", tt.args, isKept, tt.isKept, stderr)
		}
	}
}

func TestIncompleteValidationWritesItsReports(t *testing.T) {
	t.Parallel()
	in := newOutcomeInputs(t)
	for _, inputs := range [][]string{{in.sound, in.missing}, {in.missing}, {in.sound, "--name=absent"}} {
		for _, format := range []string{"junit", "sarif", "github", "gitlab", "markdown"} {
			fresh := filepath.Join(t.TempDir(), "report")
			old := saveIn(t, t.TempDir(), "report", "earlier")
			args := append([]string{"validate", "-o", format + "=" + fresh, "-o", format + "=" + old}, inputs...)
			expectRun(t, exit.Failure, "absent", args...)

			for _, file := range []string{fresh, old} {
				if report, err := os.ReadFile(file); err != nil || !strings.Contains(string(report), "absent") {
					t.Errorf("%q: want the gap in %s, got %v:\n%s", args, file, err, report)
				}
			}
		}
	}

	if report := expectRun(t, exit.Failure, "absent", "validate", in.missing, "-o=json"); report != "" {
		t.Errorf("want no JSON without a result, got:\n%s", report)
	}
}

func TestRejectionIsAnnotatedAtItsCause(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	before := saveIn(t, dir, "before.yaml", bareAssignment("192.0.2.1:80"))
	after := saveIn(t, dir, "after.yaml", bareAssignment("192.0.2.2:80", "web.example.com:80"))
	expectRun(t, exit.Findings, `::error file=\S*after.yaml,line=5,`, "diff", before, after, "-o=github")
}

func TestUnknownVerdictFailsThroughItsCause(t *testing.T) {
	t.Parallel()
	const (
		assignment = "- {'@type': type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment, cluster_name: "
		cluster    = "- {'@type': type.googleapis.com/envoy.config.cluster.v3.Cluster, " + edsOverADS + ", name: "
		hostName   = "endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: web.example.com, port_value: 80}}}}]}]"
	)
	dir := t.TempDir()
	response := saveIn(t, dir, "eds.yaml", "resources:\n"+assignment+"api}\n"+assignment+"web, "+hostName+"}\n")
	clusters := saveIn(t, dir, "cds.yaml", "resources:\n"+cluster+"api}\n"+cluster+"web}\n")

	args := []string{"validate", response, "--source=sotw", "--cluster", clusters, "--name=api", "-o=json"}
	expectRun(t, exit.Findings, `"verdict": "unknown"`, args...)
	expectRun(t, exit.OK, `"verdict": "unknown"`, append(args, "--rule=endpoint-not-ip=off")...)
}

func TestJUnitHasUniqueTestsWithOneFailure(t *testing.T) {
	t.Parallel()
	twoErrors := bareAssignment("192.0.2.1:70001", "192.0.2.2:70002")
	file := saveIn(t, t.TempDir(), "eds.yaml", twoErrors+"---\n"+twoErrors)
	var report struct {
		Cases []struct {
			Name     string   `xml:"name,attr"`
			Failures []string `xml:"failure"`
		} `xml:"testsuite>testcase"`
	}
	if err := xml.Unmarshal([]byte(expectRun(t, exit.Findings, "", "validate", file, "-o=junit")), &report); err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, c := range report.Cases {
		names = append(names, c.Name)
		if len(c.Failures) != 1 || strings.Count(c.Failures[0], ": error: ") != 2 {
			t.Errorf("%s has the failures %q, want one with two errors", c.Name, c.Failures)
		}
	}
	if want := []string{"web", "web (2)"}; !slices.Equal(names, want) {
		t.Errorf("got the tests %q, want %q", names, want)
	}
}

func TestGitLabFingerprintFollowsItsHost(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	issuesOf := func(hosts ...string) (issues []struct{ Fingerprint string }) {
		report, _, _ := runMain(t, "validate", "-o=gitlab", saveIn(t, dir, "eds.yaml", bareAssignment(hosts...)))
		if err := json.Unmarshal([]byte(report), &issues); err != nil || len(issues) != len(hosts) {
			t.Fatalf("want one issue for each host, got %v:\n%s", err, report)
		}
		return issues
	}

	before := issuesOf("192.0.2.1:0", "192.0.2.2:0")
	if after := issuesOf("192.0.2.2:0"); after[0] != before[1] {
		t.Errorf("got %v, want the last of %v", after, before)
	}
}

func TestSimulateExplainsOnStandardError(t *testing.T) {
	t.Parallel()
	file := saveIn(t, t.TempDir(), "eds.yaml", bareAssignment("192.0.2.1:80"))
	expectRun(t, exit.OK, "note: .* 15% .*dropped", "simulate", file, "--set-drop=throttle=15%", "-o=csv")
	expectRun(t, exit.OK, "warning: --max-failed", "simulate", file, "--max-failed=")
}

// cancelAtUpdate is the output of a watch, which it ends at the first update.
type cancelAtUpdate func()

func (cancel cancelAtUpdate) Write(line []byte) (int, error) {
	if strings.Contains(string(line), `"update"`) {
		cancel()
	}
	return len(line), nil
}

func TestWatchThatEndsBeforeItsCondition(t *testing.T) {
	t.Parallel()
	watch := []string{"watch", shopResources(socketListener).asServer(t, ordinaryADS), "-o=ndjson"}
	const never = "--until=size(endpoints) > 7"
	for _, limit := range []string{"--max-updates=1", "--for=1ms", "--timeout=1ms"} {
		expectRun(t, exit.Unanswered, `"event":"timeout"[^{]* edsctl: watch: .*--until[^{]*$`, append(watch, never, limit)...)
	}

	for condition, want := range map[string]int{never: exit.Interrupted, "--until=": exit.OK} {
		ctx, cancel := context.WithCancel(t.Context())
		var stderr strings.Builder
		env := console.Env{
			Stdout: cancelAtUpdate(cancel), Stderr: &stderr, Getenv: func(string) string { return "" },
			UserConfigDir: func() (string, error) { return "", errors.New("none") },
		}
		code := Main(ctx, env, append(watch, condition))
		if isExplained := strings.Contains(stderr.String(), "--until"); code != want || isExplained != (want != exit.OK) {
			t.Errorf("%s: exit code %d, want %d, and a line about --until unless that is 0:\n%s", condition, code, want, &stderr)
		}
	}
}
