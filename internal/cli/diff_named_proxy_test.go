package cli

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// serveSite returns the address of an admin interface whose Envoy has loaded the files of a subsetSite.
func serveSite(t *testing.T, files repository) string {
	t.Helper()
	var site struct {
		Static    map[string][]any `json:"static_resources"`
		Resources []any
	}
	for _, text := range files {
		if err := yaml.Unmarshal([]byte(text), &site); err != nil {
			t.Fatal(err)
		}
	}

	bootstrap := map[string]any{"static_resources": site.Static}
	return serveHandler(t, adminWithDump(
		map[string]any{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": bootstrap},
		dumpSection("ListenersConfigDump", "static_listeners", "listener", site.Static["listeners"]),
		dumpSection("ClustersConfigDump", "static_clusters", "cluster", site.Static["clusters"]),
		dumpSection("EndpointsConfigDump", "static_endpoint_configs", "endpoint_config", site.Resources),
	))
}

func TestGateUsesTheRoutesOfANamedProxy(t *testing.T) {
	t.Parallel()
	split := subsetSite{route: toBoth, cluster: noFallback}
	idle := subsetSite{route: toSpare, cluster: noFallback}
	dropping := split.withHosts("v1 v2")
	dropping["eds.yaml"] += "\n  policy: {drop_overloads: [{category: shed, drop_percentage: {numerator: 10}}]}"

	for name, tt := range map[string]struct {
		before, after repository
		code          int
		want          string
	}{
		"no hosts":          {split.withHosts("v1 v2"), split.withHosts(""), exit.Findings, "^FAIL"},
		"emptied subset":    {split.withHosts("v1 v2"), split.withHosts("v1"), exit.Findings, "^FAIL.* 0% -> 25%, on route"},
		"drops":             {split.withHosts("v1 v2"), dropping, exit.Findings, "^FAIL"},
		"added host":        {split.withHosts("v1 v2"), split.withHosts("v1 v2 v2"), exit.OK, "^PASS"},
		"idle":              {idle.withHosts("v1 v2"), idle.withHosts(""), exit.OK, "^PASS"},
		"TCP ignores drops": {overTCP(split.withHosts("v1 v2")), dropping, exit.OK, "^REVIEW.* only drop_overloads"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			proxy := "admin://" + serveSite(t, tt.before)
			lone := saveIn(t, t.TempDir(), "eds.yaml", tt.after["eds.yaml"])

			expectRun(t, tt.code, tt.want, "diff", proxy+"/web", lone, "--gate=harm")
			expectRun(t, tt.code, tt.want, "diff", proxy, lone, "--name=web", "--gate=harm")
		})
	}
}
