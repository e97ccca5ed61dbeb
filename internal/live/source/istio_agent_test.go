package source

import (
	"os"
	"path/filepath"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/live/xds"
)

func TestIsIstioAgent(t *testing.T) {
	for _, tt := range []struct {
		target, configPath string
		want               bool
	}{
		{"unix:./etc/istio/proxy/XDS", "", true},
		{"unix:etc/istio/proxy/XDS", "", true},
		{"unix:///proc/7/root/etc/istio/proxy/XDS", "/run/mesh", true},
		{"unix:/run/mesh/XDS", "/run/mesh/", true},
		{"unix:/srv/mesh/XDS", "./mesh", true},
		{"unix:/srv/othermesh/XDS", "./mesh", false},
		{"unix:/run/mesh/XDS", "", false},
		{"unix:/etc/istio/proxy/SDS", "/etc/istio/proxy", false},
		{"dns:///etc/istio/proxy/XDS", "", false},
	} {
		metadata, err := structpb.NewStruct(map[string]any{"PROXY_CONFIG": map[string]any{"configPath": tt.configPath}})
		if err != nil {
			t.Fatal(err)
		}
		o := xds.Options{Dial: xds.Dial{Target: tt.target}, Node: &corev3.Node{Metadata: metadata}}
		if got := IsIstioAgent(o); got != tt.want {
			t.Errorf("%s with the configPath %q: got %v", tt.target, tt.configPath, got)
		}
	}
}

func TestIstioAgentUnderAnotherPath(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "etc", "istio", "proxy")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	for _, name := range []string{"XDS", "SDS"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("XDS", "link"); err != nil {
		t.Fatal(err)
	}

	for target, want := range map[string]bool{"unix:XDS": true, "unix:link": true, "unix://" + dir + "/link": true, "unix:SDS": false} {
		if got := IsIstioAgent(xds.Options{Dial: xds.Dial{Target: target}}); got != want {
			t.Errorf("%s: got %v", target, got)
		}
	}
}
