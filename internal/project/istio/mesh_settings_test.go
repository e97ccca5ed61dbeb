package istio

import "testing"

func meshConfigMapNamed(name, settings string) string {
	return `{apiVersion: v1, kind: ConfigMap, metadata: {name: ` + name + `}, data: {mesh: "` + settings + `"}}`
}

func TestConfigMapsWithMeshSettings(t *testing.T) {
	const settings, sent = "rootNamespace: mesh", `{"rootNamespace":"mesh"}`
	for _, tt := range []struct{ name, settings, want string }{
		{"istio", settings, sent},
		{"istio-canary", settings, sent},
		{"linkerd", settings, ""},
		{"istio", "", ""},
	} {
		r, _ := translateFor(t, Options{}, manifest(t, "a.yaml", cartService, meshConfigMapNamed(tt.name, tt.settings)))
		if r.request.Mesh != tt.want {
			t.Errorf("%s with %q: sent %q", tt.name, tt.settings, r.request.Mesh)
		}
	}
}

// Editing the live ConfigMap is the normal case. Any other replacement may be a surprise.
func TestNoteAboutReplacedMeshSettings(t *testing.T) {
	const operator = "{apiVersion: install.istio.io/v1alpha1, kind: IstioOperator, metadata: {name: istio}, spec: {meshConfig: {}}}"
	own := meshConfigMapNamed("istio", "rootNamespace: mesh")
	for _, tt := range []struct {
		name, file, earlier string
		want                bool
	}{
		{"nothing", "old.yaml", cartService, false},
		{"the live ConfigMap", "k8s://shop?objects", own, false},
		{"another file", "old.yaml", own, true},
		{"another revision", "k8s://shop?objects", meshConfigMapNamed("istio-canary", "{}"), true},
		{"another kind", "k8s://shop?objects", operator, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, translation := translateFor(t, Options{}, manifest(t, tt.file, tt.earlier), manifest(t, "new.yaml", own))
			expectNoteOnlyIf(t, tt.want, translation, "replace those of")
		})
	}
}
