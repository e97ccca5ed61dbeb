package impact

import (
	"slices"
	"testing"
)

func TestPlacesOfUnevaluatedChanges(t *testing.T) {
	t.Parallel()
	template := files{"e.yaml": "static_resources:\n  clusters:\n  {{- range .Values.clusters }}\n  - name: {{ . }}\n  {{- end }}\n"}
	const secret = `resources: [{"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret, name: s}]`
	withSecret := files{"e.yaml": tcpProxyWith()["e.yaml"] + "---\n" + secret}
	for _, c := range []struct {
		name          string
		before, after files
		inOld         bool
	}{
		{"template added", files{}, template, false},
		{"template removed", template, files{}, true},
		{"secret added", tcpProxyWith(), withSecret, false},
		{"secret removed", withSecret, tcpProxyWith(), true},
	} {
		got := compareFiles(t, c.before, c.after).Gate(Policy{Mode: Harm}).Reasons
		got = slices.DeleteFunc(got, func(r Reason) bool { return r.Kind == "multi-document" })
		if len(got) != 1 || got[0].Level != Review || got[0].InOld != c.inOld {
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
