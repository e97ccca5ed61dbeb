package workspace

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

func TestManifestShortcut(t *testing.T) {
	t.Parallel()
	mesh := &istio.Options{}
	for _, tt := range []struct {
		name, text string
		config     Config
		taken      bool
	}{
		{"objects", meshObjects, Config{Istio: mesh}, true},
		{"no workload", meshObjects, Config{}, false},
		{"variables", meshObjects, Config{Istio: mesh, Variables: map[string]string{}}, false},
		{"Envoy's configuration may be embedded", meshObjects + "# static_resources\n", Config{Istio: mesh}, false},
		{"no objects", "a: b", Config{Istio: mesh}, false},
	} {
		if f := openWith(t, tt.config).parseManifest("a.yaml", []byte(tt.text), true); (f != nil) != tt.taken {
			t.Errorf("%s: got %+v", tt.name, f)
		}
	}
}

func TestOnlyDocumentsAreLiveObjects(t *testing.T) {
	t.Parallel()
	ws := openWith(t, Config{Documents: map[string][]byte{"k8s://shop": []byte(meshObjects)}})
	for name, want := range map[string]bool{"k8s://shop": true, "a.yaml": false} {
		if got := ws.scan(name, []byte(meshObjects)).Live; got != want {
			t.Errorf("%s: live = %t", name, got)
		}
	}
}

func TestSchemeGivesASidecarThePort(t *testing.T) {
	w, args := openMesh(t, meshObjects, istiodReply(""), nil)
	inv, err := w.Inventory(t.Context(), args)
	if err != nil {
		t.Fatal(err)
	}
	p, request := inv.Proxies()[0], route.Request{Scheme: "https", Host: "cart", Path: "/"}
	flow, err := p.Find(request, "")
	if err != nil {
		t.Fatal(err)
	}
	if notes := p.ExplainCatchAll(request, flow).Format(nil); len(notes) != 1 || !strings.Contains(notes[0], "port 443") {
		t.Errorf("got the notes %q", notes)
	}
}
