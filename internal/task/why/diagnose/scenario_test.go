package diagnose_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

type files map[string]string

// scenario is a question about some files, with its answer. The causes and gaps are complete and in order, but only parts
// of their text are given, so that messages can be reworded.
type scenario struct {
	name  string
	files files
	// before has the "stats.txt" and "clusters.txt" of two seconds earlier, if the proxy was read twice.
	before files
	// observed replaces that, and is of the proxy whose only page is "stats.txt".
	observed *diagnose.Observation

	route, listener, cluster, endpoint string
	clients                            []diag.Client // Envoy by default
	versionKnown                       bool
	container                          string
	mesh                               *istio.Options

	// causes have the form "EFFECT CODE SUBJECT | TEXT | ...". Each text is a part of the message, evidence or fix; one that
	// begins with "!" must be absent.
	causes  []string
	gaps    []string // without the two that only say that there is no proxy and no access log
	notes   []string // parts of any note, with "!" as in causes
	checked diagnose.Checked
	err     string
	usage   bool // the error is a QuestionError
}

func (s *scenario) ask(t *testing.T) (*diagnose.Report, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range s.files {
		must(t, os.WriteFile(name, []byte(text), 0o600))
	}
	q := diagnose.Question{Name: s.cluster, Listener: s.listener, VersionKnown: s.versionKnown, Container: s.container}
	if s.before != nil {
		observation, err := diagnose.ObservationOf(s.before, s.files)
		must(t, err)
		q.Observed = map[string]*diagnose.Observation{"config_dump.json": observation}
	}
	if s.observed != nil {
		q.Observed = map[string]*diagnose.Observation{"stats.txt": s.observed}
	}
	if s.route != "" {
		request, err := route.ParseRequest(s.route)
		must(t, err)
		request.Method = "GET"
		q.Request = &request
	}
	if s.endpoint != "" {
		endpoints, err := selector.Parse(s.endpoint)
		must(t, err)
		q.Endpoints = &endpoints
	}
	config := s.config()
	config.Subject = q.Name
	return diagnose.RunForClients(t.Context(), config, slices.Sorted(maps.Keys(s.files)), q)
}

func (s *scenario) config() workspace.Config {
	config := workspace.Config{Istio: s.mesh}
	config.Profile.Validation.Clients = []diag.Client{diag.Envoy}
	if s.clients != nil {
		config.Profile.Validation.Clients = s.clients
	}
	return config
}

func runScenarios(t *testing.T, scenarios []scenario) {
	t.Helper()
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			report, err := s.ask(t)
			if (err != nil) != (s.err != "") || err != nil && !strings.Contains(err.Error(), s.err) {
				t.Fatalf("got the error %v, want %q", err, s.err)
			}
			if got := errors.As(err, new(diagnose.QuestionError)); got != s.usage {
				t.Errorf("is a QuestionError: got %v, want %v", got, s.usage)
			}
			if report == nil {
				report = &diagnose.Report{}
			}
			s.checkCauses(t, report)
			s.checkGaps(t, report)
			s.checkAgreement(t, report)
			checkText(t, strings.Join(report.Notes.Format(nil), "\n"), s.notes)
			if s.checked != (diagnose.Checked{}) && report.Checked != s.checked {
				t.Errorf("checked %+v, want %+v", report.Checked, s.checked)
			}
		})
	}
}

func (s *scenario) checkCauses(t *testing.T, report *diagnose.Report) {
	t.Helper()
	var got, want, texts []string
	for _, c := range report.Causes {
		got = append(got, strings.TrimSpace(fmt.Sprint(c.Effect, " ", c.Code, " ", c.Subject)))
		text := c.Message + "\n"
		for _, e := range c.Evidence {
			text += fmt.Sprintf("%s:%d: %s=%s\n", e.File, e.Line, e.Name, e.Value)
		}
		texts = append(texts, text+"fix: "+c.Fix)
		if c.Fix == "" {
			t.Errorf("%s has no fix", c.Code)
		}
	}
	fails := false
	for _, c := range s.causes {
		head, _, _ := strings.Cut(c, " | ")
		want = append(want, head)
		fails = fails || !strings.HasPrefix(head, "warning ") && !strings.HasPrefix(head, "share ")
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("causes (-want +got):\n%s\n%s", diff, strings.Join(texts, "\n\n"))
		return
	}
	for i, c := range s.causes {
		checkText(t, texts[i], strings.Split(c, " | ")[1:])
	}
	if report.Failed() != fails {
		t.Errorf("Failed() = %v, want %v", report.Failed(), fails)
	}
}

func (s *scenario) checkGaps(t *testing.T, report *diagnose.Report) {
	t.Helper()
	var got []string
	for _, g := range report.Unchecked {
		if !strings.HasPrefix(g.What, "what a running ") && !strings.HasPrefix(g.What, "the responses to real requests") {
			got = append(got, g.What+": "+g.Command)
		}
	}
	if !slices.EqualFunc(got, s.gaps, strings.Contains) {
		t.Errorf("got the gaps %q, want %q", got, s.gaps)
	}
}

func checkText(t *testing.T, text string, parts []string) {
	t.Helper()
	for _, part := range parts {
		if needle, absent := strings.CutPrefix(part, "!"); strings.Contains(text, needle) == absent {
			t.Errorf("want %q, got:\n%s", part, text)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
