package workspace_test

import (
	"strings"
	"testing"
)

func TestUnreadableClusterIsExplained(t *testing.T) {
	t.Parallel()
	const cluster = "{name: a, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"
	for text, want := range map[string]string{
		plain + "lb_polcy: RANDOM\nconnect_timeout: 5\n":                   `x.yaml:5:18: "connect_timeout" must be a duration`,
		"node: {id: [a]}\nstatic_resources: {clusters: [" + cluster + "]}": `x.yaml:1:12: "id" must be a string`,
	} {
		w, dir := openWith(t, files{"x.yaml": text})
		if _, err := w.Inventory(t.Context(), []string{dir}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
