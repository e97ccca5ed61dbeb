package diag

import (
	"slices"
	"testing"
)

func TestNoteFormat(t *testing.T) {
	t.Parallel()
	n, advice := Note{Code: "no-cluster", Text: "defaults are assumed", Needs: NeedsCluster}, Advice{NeedsCluster: "--cluster FILE"}
	for _, c := range []struct{ got, want string }{
		{n.Format(nil), "defaults are assumed"},
		{n.Format(Advice{NeedsRuntime: "--runtime KEY=VALUE"}), "defaults are assumed"},
		{n.Format(advice), "defaults are assumed; use --cluster FILE"},
		{Note{File: "a.yaml", Text: "ignored"}.Format(nil), "a.yaml: ignored"},
		{Note{File: "a.yaml", At: Position{Line: 3, Column: 5}, Subject: "web", Text: "ignored"}.Format(nil), "a.yaml:3:5: web: ignored"},
		{Notes{{Text: "first"}, n}.Format(advice)[1], "defaults are assumed; use --cluster FILE"},
		{n.About("cluster web").About("with 2 failed").Format(advice), "with 2 failed: cluster web: defaults are assumed; use --cluster FILE"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestNotesMergeIdenticalNotes(t *testing.T) {
	t.Parallel()
	var list Notes
	n := Note{Code: "no-cluster", Text: "defaults are assumed"}
	if !list.Add(n) || list.Add(n) || !list.Add(n.About("cluster web")) || len(list) != 2 {
		t.Errorf("got %v, want the note once for each subject", list)
	}
}

func TestNotesBehindChangedLines(t *testing.T) {
	t.Parallel()
	list := Notes{
		{Code: "no-cluster", Subject: "web", Text: "defaults are assumed", Needs: NeedsCluster},
		{Code: "header", Subject: "web", Text: "the token is hunter2", Size: 2},
	}.WithAdvice(Advice{NeedsCluster: "--cluster FILE"})
	got := list.Behind([]string{"web: defaults are assumed; use --cluster FILE", "web: the token is [redacted]", "appended"})
	want := Notes{
		{Code: "no-cluster", Subject: "web", Text: "defaults are assumed; use --cluster FILE"},
		{Code: "header", Text: "web: the token is [redacted]", Size: 2},
		{Text: "appended"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
