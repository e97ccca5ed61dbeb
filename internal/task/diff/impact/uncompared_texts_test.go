package impact

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestPlacesOfUnevaluatedChanges(t *testing.T) {
	t.Parallel()
	template := fileSet{"e.yaml": "static_resources:\n  clusters:\n  {{- range .Values.clusters }}\n  - name: {{ . }}\n  {{- end }}\n"}
	const secret = `resources: [{"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret, name: s}]`
	withSecret := fileSet{"e.yaml": tcpProxyWith()["e.yaml"] + "---\n" + secret}
	for _, c := range []struct {
		name          string
		before, after fileSet
		inOld         bool
	}{
		{"template added", fileSet{}, template, false},
		{"template removed", template, fileSet{}, true},
		{"secret added", tcpProxyWith(), withSecret, false},
		{"secret removed", withSecret, tcpProxyWith(), true},
	} {
		got := gate.Judge(compareFiles(t, c.before, c.after), gate.Policy{Mode: gate.Harm}).Reasons
		got = slices.DeleteFunc(got, func(r result.Reason) bool { return r.Kind == "multi-document" })
		if len(got) != 1 || got[0].Level != result.Review || got[0].InOld != c.inOld {
			t.Errorf("%s: got %+v, want one review with InOld %v", c.name, got, c.inOld)
		}
	}
}

func TestFormattingOfAReferencedFile(t *testing.T) {
	t.Parallel()
	before := cdsFile(cluster("web", withTLS[:len(withTLS)-2]+", common_tls_context: {validation_context_sds_secret_config: "+
		"{name: ca, sds_config: {path_config_source: {path: /etc/envoy/sds.yaml}}}}}}", group("", "1")))
	before["sds.yaml"] = "version_info: a\nresources: []\n"
	checkVerdicts(t, []verdictCase{{"comment", before, before.edited("version_info: a", "version_info: a # first"), "pass"}})
}
