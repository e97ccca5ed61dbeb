package impact

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

func profileFor(clients ...diag.Client) workspace.Profile {
	return workspace.Profile{Validation: validate.Options{Clients: clients}}
}

// directoryWith reads a new directory with the given files.
func directoryWith(t *testing.T, profile workspace.Profile, content fileSet) side.Side {
	t.Helper()
	dir := t.TempDir()
	for name, text := range content {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	ws, err := workspace.Open(t.Context(), workspace.Config{Profile: profile, Root: dir, Compared: true, Sample: func(string) bool { return true }})
	must(t, err)
	inv, _ := ws.Inventory(t.Context(), []string{dir}) // a broken file is a finding
	return side.Side{Inventory: inv, Workspace: ws, Tree: input.Disk(nil), Path: dir, Whole: true}
}

// invocation is what the arguments and flags of diff decide besides the files.
type invocation struct {
	match.Options
	old, new side.Side // only Live and Whole are used
}

// asSingleFiles compares the sides as files that were named one by one, so that each may be incomplete.
func asSingleFiles(in *invocation) {
	in.old.Whole = false
	in.new.Whole = false
}

// compareFiles compares two directories with the given files.
func compareFiles(t *testing.T, before, after fileSet, flags ...func(*invocation)) *result.Report {
	t.Helper()
	in := invocation{old: side.Side{Whole: true}, new: side.Side{Whole: true}, Options: match.Options{
		Profile: profileFor(diag.Envoy), Routing: &simulate.Options{},
		Progress: func(float64) {}, Shared: func(string) bool { return true },
		Simulation: func(a *workspace.Assignment) *simulate.Options { return a.SimulationOptions(nil) },
	}}
	for _, set := range flags {
		set(&in)
	}
	read := func(content fileSet, like side.Side) side.Side {
		s := directoryWith(t, in.Profile, content)
		s.Live = like.Live
		s.Whole = like.Whole
		return s
	}
	report, err := CompareAll(read(before, in.old), read(after, in.new), in.Options)
	must(t, err)
	return report
}

// edited returns a copy of the files with each old text replaced by the one that follows it.
func (f fileSet) edited(oldNew ...string) fileSet {
	out := fileSet{}
	for name, text := range f {
		out[name] = strings.NewReplacer(oldNew...).Replace(text)
	}
	return out
}

// response writes an xDS response with resources of one type, each given as a mapping on one line.
func response(typeName string, resources ...string) string {
	for i, r := range resources {
		resources[i] = `{"@type": type.googleapis.com/envoy.config.` + typeName + ", " + strings.TrimPrefix(r, "{")
	}
	return "resources: [\n  " + strings.Join(resources, ",\n  ") + "]\n"
}

// assignmentOf writes an assignment with each locality on its own line.
func assignmentOf(name string, groups ...string) string {
	return fmt.Sprintf("{cluster_name: %s, endpoints: [\n    %s]}", name, strings.Join(groups, ",\n    "))
}

func edsFile(assignments ...string) fileSet {
	return fileSet{"eds.yaml": response("endpoint.v3.ClusterLoadAssignment", assignments...)}
}

// kindsOf lists the kinds of the changes that can affect requests, in alphabetical order.
func kindsOf(report *result.Report) string {
	var kinds []string
	for _, c := range changesOf(report.Results) {
		kinds = append(kinds, string(c.Kind))
	}
	slices.Sort(kinds)
	return strings.Join(kinds, " ")
}

// notesOf returns the notes of a report, its results and their traffic.
func notesOf(report *result.Report) string {
	notes := report.Notes.Format(nil)
	for _, r := range report.Results {
		notes = append(notes, r.Notes.Format(nil)...)
		for _, traffic := range r.Traffic {
			notes = append(notes, traffic.Notes.Format(nil)...)
		}
	}
	return strings.Join(notes, "\n")
}

func checkNote(t *testing.T, name string, report *result.Report, text string, want bool) {
	t.Helper()
	if notes := notesOf(report); strings.Contains(notes, text) != want {
		t.Errorf("%s: a note with %q is wanted: %v; got %q", name, text, want, notes)
	}
}

func checkVerdict(t *testing.T, name string, report *result.Report, want string) {
	t.Helper()
	if got := judged(report); got != want {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

// reasonOf returns the first reason of a kind at a limit of 10%.
func reasonOf(t *testing.T, report *result.Report, kind string) result.Reason {
	t.Helper()
	reasons := gate.Judge(report, limitedTo(0.1)).Reasons
	for _, r := range reasons {
		if r.Kind == kind {
			return r
		}
	}
	t.Errorf("no reason has the kind %s: %+v", kind, reasons)
	return result.Reason{}
}

// checkLine checks that a reason points to a line of the new version with the given text.
func checkLine(t *testing.T, name string, r result.Reason, want string) {
	t.Helper()
	data, err := os.ReadFile(r.File)
	lines := strings.Split(string(data), "\n")
	if err != nil || r.InOld || r.Line < 1 || r.Line > len(lines) || !strings.Contains(lines[r.Line-1], want) {
		t.Errorf("%s: %+v is not at a new line with %q", name, r, want)
	}
}
