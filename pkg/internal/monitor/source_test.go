package monitor

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const podProxy = "localhost:8001/api/v1/namespaces/shop/pods/web-0:15000/proxy"

var sources = map[string]Source{
	"envoy.yaml":                       {},
	"xds://cp:1":                       {XDS, "cp:1", nil},
	"xds:///a":                         {XDS, "", []string{"a"}},
	"xds://cp:1/default/web/http,b,,b": {XDS, "cp:1", []string{"default/web/http", "b"}},
	"xds://unix:/run/x.sock/ns/a":      {XDS, "unix:/run/x.sock", []string{"ns/a"}},
	"xds://unix:/etc/proxy/XDS":        {XDS, "unix:/etc/proxy/XDS", nil},
	"csds://[::1]:1/a":                 {CSDS, "[::1]:1", []string{"a"}},
	"admin://" + podProxy:              {Admin, "http://" + podProxy, nil},
	"admin://" + podProxy + "/a":       {Admin, "http://" + podProxy, []string{"a"}},
	"https://proxy.example/admin":      {Admin, "https://proxy.example/admin", nil},
}

func TestParseSource(t *testing.T) {
	for arg, want := range sources {
		got, ok := ParseSource(arg)
		if diff := cmp.Diff(want, got); diff != "" || ok != (want.Scheme != "") {
			t.Errorf("%s: %v (-want +got):\n%s", arg, ok, diff)
		}
	}
}

func FuzzParseSource(f *testing.F) {
	for arg := range sources {
		f.Add(arg)
	}
	f.Fuzz(func(t *testing.T, arg string) {
		s, _ := ParseSource(arg)
		for _, name := range s.Names {
			if name == "" || !strings.Contains(arg, name) {
				t.Errorf("%q yields the name %q", arg, name)
			}
		}
	})
}
