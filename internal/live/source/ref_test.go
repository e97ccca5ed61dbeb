package source

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/live/xds"
)

const podProxy = "localhost:8001/api/v1/namespaces/shop/pods/web-0:15000/proxy"

var sources = map[string]struct {
	scheme  Scheme
	address string
	names   []string
}{
	"envoy.yaml":                       {},
	"xds://cp:1":                       {XDS, "cp:1", nil},
	"xds:///a":                         {XDS, "", []string{"a"}},
	"xds://cp:1/default/web/http,b,,b": {XDS, "cp:1", []string{"default/web/http", "b"}},
	"xds://unix:/run/x.sock/ns/a":      {XDS, "unix:/run/x.sock", []string{"ns/a"}},
	"xds://unix:/etc/proxy/XDS":        {XDS, "unix:/etc/proxy/XDS", nil},
	"xds://unix:run/x.sock":            {XDS, "unix:run/x.sock", nil},
	"xds://unix:run/x.sock/ns/a":       {XDS, "unix:run/x.sock", []string{"ns/a"}},
	"xds://unix:etc/proxy/XDS":         {XDS, "unix:etc/proxy/XDS", nil},
	"xds://cp:1/web@file":              {XDS, "cp:1", []string{"web@file"}},
	"csds://[::1]:1/a":                 {CSDS, "[::1]:1", []string{"a"}},
	"admin://" + podProxy:              {Admin, "http://" + podProxy, nil},
	"admin://" + podProxy + "/a":       {Admin, "http://" + podProxy, []string{"a"}},
	"https://proxy.example/admin":      {Admin, "https://proxy.example/admin", nil},
}

func TestParse(t *testing.T) {
	for arg, parts := range sources {
		want := Ref{Arg: arg, Scheme: parts.scheme, Address: parts.address, Names: parts.names}
		if parts.scheme == "" {
			want = Ref{}
		}
		got, ok := Parse(arg)
		if diff := cmp.Diff(want, got); diff != "" || ok != (want.Scheme != "") {
			t.Errorf("%s: %v (-want +got):\n%s", arg, ok, diff)
		}
	}
}

func FuzzParse(f *testing.F) {
	for arg := range sources {
		f.Add(arg)
	}
	f.Fuzz(func(t *testing.T, arg string) {
		s, _ := Parse(arg)
		for _, name := range s.Names {
			if name == "" || !strings.Contains(arg, name) {
				t.Errorf("%q yields the name %q", arg, name)
			}
		}
	})
}

func TestAnAtSignNeedNotEndAPassword(t *testing.T) {
	for url, want := range map[string]bool{
		"https://admin:12/x@proxy.example":  true,
		"https://proxy.example:8443/@ann/a": false,
		"http://cp:1/v3?node=a@b:80":        false,
		"xds://cp:1/web@file":               false,
	} {
		if xds.HasUserInfo(url) != want {
			t.Errorf("%s: want %t", url, want)
		}
	}
}

func TestAbstractSocketHasNoPassword(t *testing.T) {
	for address, want := range map[string]string{
		"unix:@admin":         "unix:@admin",
		"admin://unix:@admin": "admin://unix:@admin",
		"unix:s3cret@host:80": "***@host:80",
	} {
		if got := RedactURL(address); got != want {
			t.Errorf("RedactURL(%q) = %q, want %q", address, got, want)
		}
	}
}
