package reload

import (
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
)

// settle ends the holds that the last change has begun.
func (s *testSource) settle(t *testing.T) State {
	t.Helper()
	s.now = s.now.Add(holdTime)
	return s.change(t, "")
}

// wantAlone checks that only b has an assignment, and that the cluster a is served with the given policy.
func (s *testSource) wantAlone(t *testing.T, policy clusterv3.Cluster_LbPolicy) {
	t.Helper()
	if c := s.gaps.Readable["a"]; s.serves != "b@1 ROUND_ROBIN" || len(s.gaps.Readable) != 1 || c == nil || c.GetLbPolicy() != policy {
		t.Fatalf("serves %q and the clusters %v", s.serves, s.gaps.Readable)
	}
}

func TestDeclaredClusterStaysAtTheStart(t *testing.T) {
	for _, file := range []string{"", "d/a.yaml=Error:none", "d/a.yaml=", "d/a.yaml={", "d/a.yaml=bad-a"} {
		for _, flag := range []string{"", "c.yaml"} {
			t.Run(file+" "+flag, func(t *testing.T) {
				s := newTestSource(t)
				s.config.Workspace.ClusterFile = flag
				clusters := "d/c.yaml=" + maglevCluster
				if flag != "" { // a single cluster would apply to every assignment
					clusters = flag + "=" + maglevCluster + "+" + strings.NewReplacer("name:a", "name:b", "MAGLEV", "ROUND_ROBIN").Replace(maglevCluster)
				}
				s.change(t, file+" d/b.yaml=b@1 "+clusters)
				s.wantAlone(t, clusterv3.Cluster_MAGLEV)
			})
		}
	}
}

func TestDeclaredClusterOutlivesItsAssignment(t *testing.T) {
	s := newTestSource(t)
	s.change(t, "d/a.yaml=a@1 d/b.yaml=b@1 d/c.yaml="+maglevCluster)
	s.change(t, "-d/a.yaml")
	state := s.settle(t)
	s.wantAlone(t, clusterv3.Cluster_MAGLEV)
	if !slices.Equal(state.Removed, []string{"a"}) || !slices.Equal(state.Served, []string{"b"}) || len(state.Kept) != 1 || state.Kept[0].Name != "a in d/c.yaml" {
		t.Errorf("state %+v", state)
	}

	random := strings.Replace(maglevCluster, "MAGLEV", "RANDOM", 1)
	invalid := strings.Replace(maglevCluster, "type:EDS", "type:EDS,connect_timeout:0s", 1)
	s.change(t, "d/c.yaml="+random)
	for _, change := range []string{"d/c.yaml={", "d/c.yaml=Error:none", "d/c.yaml=" + invalid} {
		s.change(t, change)
		s.settle(t)
		s.wantAlone(t, clusterv3.Cluster_RANDOM)
	}
	s.change(t, "-d/c.yaml")
	s.wantAlone(t, clusterv3.Cluster_RANDOM)
	if s.settle(t); len(s.gaps.Readable) > 0 {
		t.Errorf("the clusters %v are left, although no file declares them", s.gaps.Readable)
	}

	s.change(t, "d/c.yaml="+maglevCluster)
	state = s.change(t, "d/a.yaml=a@2")
	if s.serves != "a@2 b@1 MAGLEV" || len(s.gaps.Readable) > 0 || !slices.Equal(state.Added, []string{"a"}) || len(state.KeptOver) != 1 {
		t.Errorf("serves %q and the clusters %v; state %+v", s.serves, s.gaps.Readable, state)
	}
}

func TestUnpairedClusterIsReported(t *testing.T) {
	s := newTestSource(t)
	state := s.change(t, "d/a.yaml=a@1 d/x.yaml="+maglevCluster+" d/y.yaml="+strings.Replace(maglevCluster, "MAGLEV", "RANDOM", 1))
	if s.serves != "a@1 ROUND_ROBIN" || len(state.Kept) != 1 || state.Kept[0].Name != "d/x.yaml" {
		t.Errorf("serves %q; state %+v", s.serves, state)
	}
}

// A checkout may write the cluster with its new service_name before the assignment of that name.
func TestHoldComesBeforeADeclaration(t *testing.T) {
	s := newTestSource(t)
	s.change(t, "d/a.yaml=a@1 d/b.yaml=b@1 d/c.yaml="+maglevCluster)
	s.change(t, "-d/a.yaml d/c.yaml="+strings.Replace(maglevCluster, "eds_config", "service_name:a2,eds_config", 1))
	if s.serves != "a@1 b@1 MAGLEV" || len(s.gaps.Readable) > 0 {
		t.Errorf("serves %q and the clusters %v", s.serves, s.gaps.Readable)
	}
	if s.change(t, "d/a2.yaml=a2@2"); s.serves != "a2@2 b@1 MAGLEV" {
		t.Errorf("later, serves %q", s.serves)
	}
}
