package diag

import (
	"encoding/json"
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

func TestNotesAreStringsInJSON(t *testing.T) {
	t.Parallel()
	list := Notes{
		{Code: "no-cluster", Subject: "web", Text: "defaults are assumed", Needs: NeedsCluster, Advice: "--cluster FILE"},
		{File: "eds.yaml", Text: "a field is ignored"},
	}
	const want = `["web: defaults are assumed; use --cluster FILE","eds.yaml: a field is ignored"]`
	for _, notes := range []Notes{list, list.WithAdvice(nil).WithAdvice(Advice{NeedsCluster: "it twice"})} {
		if got, err := json.Marshal(notes); err != nil || string(got) != want {
			t.Errorf("got %s and the error %v, want %s", got, err, want)
		}
	}

	var read Notes
	if err := json.Unmarshal([]byte(want), &read); err != nil || !slices.Equal(read.Format(nil), list.Format(nil)) {
		t.Errorf("read %+v with the error %v", read, err)
	}
}
