package reload

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/eds"
)

func TestLoadAssignmentOfAnEDSClusterIsServable(t *testing.T) {
	for source, want := range map[string]eds.Kind{
		"{ads: {}}": eds.KindAssignment,
		"{path_config_source: {path: ./eds.yaml}}": eds.KindCluster,
	} {
		text := "{name: a, type: EDS, eds_cluster_config: {eds_config: " + source + "}, load_assignment: {cluster_name: a}}"
		got := servable(eds.NewLoader(eds.Options{}).Load("a.yaml", []byte(text), true))
		if len(got) != 1 || got[0].Kind() != want {
			t.Errorf("%s: got %+v, want one resource of kind %v", source, got, want)
		}
	}
}
