package diagnose_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/pkg/diag"
)

// deliberateFailures come from settings whose only purpose is to refuse requests, so validate does not warn of them.
var deliberateFailures = []diagnose.Code{"dropped", "maintenance-mode", "local-reply"}

// checkValidateAgrees requires a warning or an error about each certain failure that was found in configuration files
// alone. It returns the number of those failures.
func checkValidateAgrees(t *testing.T, config workspace.Config, paths []string, report *diagnose.Report) (failures int) {
	t.Helper()
	if !report.Failed() || report.Checked.Proxies+report.Checked.Logs > 0 {
		return 0
	}
	ws, err := workspace.Open(t.Context(), config)
	must(t, err)
	validation, err := ws.Validate(t.Context(), paths)
	must(t, err)
	for _, c := range report.Causes {
		assumesRoute := c.Code == "no-hosts" && report.Checked.Routes == 0
		if c.Effect != diagnose.Failing || assumesRoute || slices.Contains(deliberateFailures, c.Code) {
			continue
		}
		failures++
		reported := slices.ContainsFunc(validation.Findings, func(f diag.Finding) bool {
			sameSubject := c.Subject == "" || f.Resource == c.Subject || strings.Contains(f.Message, strconv.Quote(c.Subject))
			sameMistake := sameSubject || f.Rule == string(c.Code)
			return f.Severity >= diag.Warning && sameMistake
		})
		if !reported {
			t.Errorf("%s: validate does not report %s: %s", paths, c.Code, c.Message)
		}
	}
	return failures
}

// checkAgreement skips questions about one request, which may fail although the configuration is right. It also skips meshes,
// for which validate judges the Istio objects, while these tests fake their translation.
func (s *scenario) checkAgreement(t *testing.T, report *diagnose.Report) {
	t.Helper()
	if s.route == "" && s.mesh == nil && s.err == "" {
		checkValidateAgrees(t, s.config(), slices.Sorted(maps.Keys(s.files)), report)
	}
}

func TestListenerWithoutFilters(t *testing.T) {
	input := toWeb(clusterOf("web", host(1)))
	input["envoy.yaml"] = strings.Replace(input["envoy.yaml"], "{name: router, typed_config: "+typed("extensions.filters.http.router.v3.Router")+"}", "", 1)
	causes := []string{"requests_fail router-missing in | no request is answered"}
	runScenarios(t, []scenario{
		{name: "all routes", files: input, causes: causes},
		{name: "one request", files: input, route: "shop/", causes: causes},
	})
}

func TestEndpointsFromLEDS(t *testing.T) {
	const leds = `leds_cluster_locality_config: {leds_config: {ads: {}}, leds_collection_name: "xdstp://a/envoy.config.endpoint.v3.LbEndpoint/web/*"}`
	runScenarios(t, []scenario{
		{name: "are unknown, not missing", files: files{"eds.yaml": assignment("web", zone("a", leds))}, gaps: []string{"the endpoints of web"}},
	})
}

// The scenarios of the other tests are compared in the same way.
func TestValidateReportsCertainFailures(t *testing.T) {
	rules, err := filepath.Glob(testcache.Path(t, "../../../../testdata/lint/*"))
	must(t, err)
	rules = testsample.Of(rules, 65, 0, filepath.Base)

	failures := 0
	for _, rule := range rules {
		t.Run(filepath.Base(rule), func(t *testing.T) { failures += checkInputsOfRule(t, rule) })
	}

	t.Logf("%d failures were compared for %d rules", failures, len(rules))
	if want := testsample.Count(7, 30); failures < want {
		t.Errorf("want at least %d", want)
	}
}

// checkInputsOfRule calls checkValidateAgrees for each file in a rule's directory, and returns the sum.
func checkInputsOfRule(t *testing.T, rule string) (failures int) {
	t.Chdir(t.TempDir()) // beside the other rules, each run would search all their files for bootstraps
	must(t, os.CopyFS(filepath.Base(rule), os.DirFS(rule)))
	paths, err := filepath.Glob("*/*.yaml")
	must(t, err)

	config := new(scenario).config()
	for _, path := range paths {
		report, err := diagnose.RunForClients(t.Context(), config, []string{path}, diagnose.Question{VersionKnown: true})
		if err == nil { // the others cannot be parsed, or hold no configuration
			failures += checkValidateAgrees(t, config, []string{path}, report)
		}
	}
	return failures
}
