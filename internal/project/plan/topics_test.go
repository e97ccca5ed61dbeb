package plan_test

import (
	"testing"

	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestNamesakesMatterOnlyIfAClusterAsks(t *testing.T) {
	t.Parallel()
	const (
		assignment = "cluster_name: web\nendpoints: []\n"
		cluster    = "name: web\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}}}\n"
	)
	load := func(text string) *eds.File { return eds.NewLoader(eds.Options{}).Load("a.yaml", []byte(text), true) }

	topics := plan.NewTopics(load(assignment))
	if topics.MayBeIn([]byte(assignment)) || !topics.MayBeIn([]byte(cluster)) {
		t.Error("a lone assignment should need its cluster, and no namesake")
	}

	topics.Extend(load(cluster))
	if !topics.MayBeIn([]byte(assignment)) {
		t.Error("a namesake may be nearer to the cluster")
	}
}
