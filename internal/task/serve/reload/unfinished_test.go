package reload

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
)

const maglevCluster = "{name:a,type:EDS,lb_policy:MAGLEV,eds_cluster_config:{eds_config:{ads:{}}}}"

// testSource serves the directory d with a clock of its own.
type testSource struct {
	*Source
	now    time.Time
	serves string // as shown returns it, and the policy of the first cluster
	gaps   server.Gaps
}

func newTestSource(t *testing.T) *testSource {
	t.Chdir(t.TempDir())
	s := &testSource{now: time.Unix(1000, 0)}
	config := Config{Paths: []string{"d"}, Now: func() time.Time { return s.now }, Publish: func(list []server.Assignment, gaps server.Gaps) error {
		s.serves, s.gaps = shown(list)+" "+list[0].Cluster.GetLbPolicy().String(), gaps
		return nil
	}}
	config.Workspace.Profile.Validation.Clients = []diag.Client{diag.Envoy}
	s.Source = New(config)
	return s
}

// change applies changes as TestSource does. A leading * writes the file in place.
func (s *testSource) change(t *testing.T, changes string) State {
	t.Helper()
	for change := range strings.FieldsSeq(changes) {
		name, content, _ := strings.Cut(change, "=")
		if name, isInPlace := strings.CutPrefix(name, "*"); !isInPlace {
			apply(t, change)
		} else if err := os.WriteFile(name, []byte(fileOf(content)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	state, err := s.Load(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return state
}

func TestWriteInPlace(t *testing.T) {
	const before = "a@1 b@1 MAGLEV"
	for _, tt := range []struct {
		name, change, after string
		isHeld, isEmptied   bool
	}{
		{"no hosts", "*d/a.yaml=cluster_name:a+b@1", "a@none b@1 MAGLEV", true, true},
		{"no hosts, by rename", "d/a.yaml=cluster_name:a+b@1", "a@none b@1 MAGLEV", false, true},
		{"fewer assignments", "*d/a.yaml=a@1", "a@1 MAGLEV", true, false},
		{"no cluster", "*d/c.yaml=" + strings.Replace(maglevCluster, "name:a", "name:x", 1) + "+", "a@1 b@1 ROUND_ROBIN", true, false},
		{"other hosts", "*d/a.yaml=a@22+b@1", "a@22 b@1 MAGLEV", false, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newTestSource(t)
			s.change(t, "d/a.yaml=a@1+b@1 d/c.yaml="+maglevCluster)
			state := s.change(t, tt.change)
			if tt.isHeld {
				end := s.now.Add(holdTime)
				s.now = end.Add(-time.Millisecond)
				s.change(t, "")
				if s.serves != before || len(state.Held) != 1 || !s.Watched().Recheck.Equal(end) {
					t.Fatalf("serves %q and holds %q until %s", s.serves, state.Held, s.Watched().Recheck)
				}
				s.now = end
				state = s.change(t, "")
			}
			if s.serves != tt.after || slices.Contains(state.Emptied, "a") != tt.isEmptied || !s.Watched().Recheck.IsZero() {
				t.Errorf("serves %q, want %q; emptied %q; recheck at %s", s.serves, tt.after, state.Emptied, s.Watched().Recheck)
			}
		})
	}
}

func TestFinishedWriteEndsTheHold(t *testing.T) {
	s := newTestSource(t)
	s.change(t, "d/a.yaml=a@1")
	s.change(t, "*d/a.yaml=cluster_name:a")
	if s.change(t, "*d/a.yaml=a@2"); s.serves != "a@2 ROUND_ROBIN" {
		t.Errorf("serves %q", s.serves)
	}
	s.now = s.now.Add(time.Minute)
	s.config.Written = func(string) bool { return true } // removed, and written again
	if s.change(t, "d/a.yaml=cluster_name:a"); s.serves != "a@2 ROUND_ROBIN" {
		t.Errorf("after the next write, serves %q", s.serves)
	}
}

func TestMissingFileIsHeld(t *testing.T) {
	const before = "a@1 b@1 MAGLEV"
	for _, tt := range []struct{ name, more, file, content, after string }{
		{"an assignment", "", "d/b.yaml", "b@1", "a@1 MAGLEV"},
		{"an assignment with a copy", "d/b-old.yaml=b@2", "d/b.yaml", "b@1", "a@1 b@2 MAGLEV"},
		{"an assignment whose cluster is declared", "", "d/a.yaml", "a@1", "b@1 ROUND_ROBIN"},
		{"a cluster", "", "d/c.yaml", maglevCluster, "a@1 b@1 ROUND_ROBIN"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newTestSource(t)
			s.change(t, "d/a.yaml=a@1 d/b.yaml=b@1 d/c.yaml="+maglevCluster+" "+tt.more)
			for _, change := range []string{"-" + tt.file, tt.file + "=" + tt.content, "-" + tt.file, ""} {
				s.change(t, change)
				if s.serves != before {
					t.Fatalf("after %q, serves %q", change, s.serves)
				}
				s.now = s.now.Add(holdTime - time.Millisecond)
			}
			s.change(t, "")
			if s.serves != tt.after || !s.Watched().Recheck.IsZero() {
				t.Errorf("serves %q, want %q; recheck at %s", s.serves, tt.after, s.Watched().Recheck)
			}
		})
	}
}

func TestRenamedFileIsNotHeld(t *testing.T) {
	s := newTestSource(t)
	s.change(t, "d/a.yaml=a@1")
	s.change(t, "d/a.yaml>d/z.yaml")
	if s.change(t, "d/z.yaml=a@2"); s.serves != "a@2 ROUND_ROBIN" {
		t.Errorf("serves %q", s.serves)
	}
}

func TestAnyFileMayBeUnfinishedAtTheStart(t *testing.T) {
	s := newTestSource(t)
	s.config.Written = func(string) bool { return false }
	s.change(t, "d/a.yaml=a@1 d/b.yaml=cluster_name:b d/c.yaml="+maglevCluster)
	want := server.Gaps{Files: []string{"d"}, Clusters: []string{"b"}, Assignments: []string{"b"}}
	end := s.now.Add(holdTime)
	if !sameGaps(s.gaps, want) || !s.Watched().Recheck.Equal(end) {
		t.Errorf("gaps %+v, recheck at %s", s.gaps, s.Watched().Recheck)
	}
	s.now = end
	if s.change(t, ""); !sameGaps(s.gaps, server.Gaps{}) || !s.Watched().Recheck.IsZero() {
		t.Errorf("later: gaps %+v, recheck at %s", s.gaps, s.Watched().Recheck)
	}
}

func TestCopyOfAnUnusableFile(t *testing.T) {
	for files, want := range map[string][]string{
		"d/b-old.yaml=b@1 d/b.yaml=b@2+{":           nil, // its readable part is served
		"d/b-old.yaml=b@1 d/b.yaml=bad-b":           {"b"},
		"d/b-old.yaml=b@1 d/b.yaml={cluster_name:b": {"b"},
		"d/b-old.yaml={cluster_name:b d/b.yaml=b@1": nil,
		"d/b-2.yaml=b2@1 d/b.yaml={cluster_name:b":  nil,
	} {
		t.Run(files, func(t *testing.T) {
			s := newTestSource(t)
			if s.change(t, files); !slices.Equal(s.gaps.Assignments, want) {
				t.Errorf("stand-ins are %q, want %q", s.gaps.Assignments, want)
			}
		})
	}
}

func TestTyposRemoveNothing(t *testing.T) {
	for _, typo := range [][2]string{
		{"cluster_name", "clustername"}, {"cluster_name", "name"}, {"cluster_name: b\n", ""},
		{"lb_endpoints", "lb_endpoint"}, {"lb_endpoints", "endpoints"}, {"\nendpoints", "\nendpionts"},
	} {
		t.Run(typo[1], func(t *testing.T) {
			s := newTestSource(t)
			s.change(t, "d/a.yaml=a@1 d/b.yaml=b@1")
			if err := os.WriteFile("d/b.yaml", []byte(strings.Replace(fileOf("b@1"), typo[0], typo[1], 1)), 0o600); err != nil {
				t.Fatal(err)
			}
			if state := s.change(t, ""); len(state.Kept) != 1 || !state.Kept[0].Serving || len(state.Held)+len(state.Updated) > 0 {
				t.Errorf("while running: %+v", state)
			}
			s.Source = New(s.config)
			if s.change(t, ""); s.serves != "a@1 ROUND_ROBIN" || !slices.Equal(s.gaps.Files, []string{"d/b.yaml"}) {
				t.Errorf("after a restart: serves %q with gaps %+v", s.serves, s.gaps)
			}
		})
	}
}

func TestGaps(t *testing.T) {
	for content, want := range map[string]server.Gaps{
		"b@1":             {},
		"a@1":             {},
		"foo:1":           {},
		maglevCluster:     {},
		"cluster_name:[":  {Files: []string{"d/b.yaml"}},
		"bad-b":           {Files: []string{"d/b.yaml"}},
		"":                {Files: []string{"d/b.yaml"}, Clusters: []string{"a"}},
		maglevCluster[1:]: {Files: []string{"d/b.yaml"}, Clusters: []string{"a"}},
	} {
		t.Run(content, func(t *testing.T) {
			s := newTestSource(t)
			s.change(t, "d/a.yaml=a@1 d/b.yaml="+content)
			if diff := cmp.Diff(want, s.gaps, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("at the start (-want +got):\n%s", diff)
			}
			for _, change := range []string{"d/b.yaml=b@1", "d/b.yaml=" + content} {
				if s.change(t, change); len(s.gaps.Files)+len(s.gaps.Clusters) > 0 {
					t.Errorf("after %s: %+v", change, s.gaps)
				}
			}
		})
	}
}

func TestCopyAtTheStartInTheWorkingDirectory(t *testing.T) {
	s := newTestSource(t)
	s.config.Paths = []string{"."}
	s.config.Written = func(string) bool { return false }
	if s.change(t, "a-old.yaml=a@1 a.yaml=a@2"); s.serves != "a@2 ROUND_ROBIN" {
		t.Errorf("serves %q", s.serves)
	}
}
