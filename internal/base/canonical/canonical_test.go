package canonical_test

import (
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/canonical"
)

func TestAddress(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		``: "",
		`socket_address {address: "192.0.2.1" port_value: 80}`:                "192.0.2.1:80",
		`socket_address {address: "2001:DB8:0::1" port_value: 443}`:           "[2001:db8::1]:443",
		`socket_address {address: "::1:2" port_value: 1}`:                     "[::0.1.0.2]:1",
		`socket_address {address: "web" named_port: "http"}`:                  "web:http",
		`pipe {path: "\000abstract"}`:                                         "@abstract",
		`envoy_internal_address {server_listener_name: "l" endpoint_id: "e"}`: "envoy://l/e",
	} {
		var a corev3.Address
		if err := prototext.Unmarshal([]byte(text), &a); err != nil {
			t.Fatal(err)
		}
		if got := canonical.Address(&a); got != want {
			t.Errorf("Address(%s) = %q, want %q", text, got, want)
		}
	}
}

func TestLocality(t *testing.T) {
	t.Parallel()
	for text, l := range map[string]*corev3.Locality{
		"-":        {},
		"eu":       {Region: "eu"},
		"eu/a":     {Region: "eu", Zone: "a"},
		"/a":       {Zone: "a"},
		"eu//r":    {Region: "eu", SubZone: "r"},
		"eu/a/r/1": {Region: "eu", Zone: "a", SubZone: "r/1"},
	} {
		if got := canonical.Locality(l); got != text {
			t.Errorf("Locality(%v) = %q, want %q", l, got, text)
		}
		if got := canonical.ParseLocality(text); !proto.Equal(got, l) {
			t.Errorf("ParseLocality(%q) = %v, want %v", text, got, l)
		}
	}
}

func TestPlace(t *testing.T) {
	t.Parallel()
	for path, text := range map[string]string{
		"-": "-", "eu": "eu", "eu/a/r": "eu/a/r", "/a": "zone=a", "/a/r": "zone=a,sub_zone=r", "eu//r": "region=eu,sub_zone=r", "//r": "sub_zone=r",
	} {
		l := canonical.ParseLocality(path)
		if got := canonical.Place(l).String(); got != text {
			t.Errorf("Place(%v) = %q, want %q", l, got, text)
		}
		if got := canonical.ParseLocality(text); !proto.Equal(got, l) {
			t.Errorf("ParseLocality(%q) = %v, want %v", text, got, l)
		}
		if got, want := canonical.ReadableLocality("priority 1, locality "+path), "priority 1, locality "+text; got != want {
			t.Errorf("ReadableLocality = %q, want %q", got, want)
		}
	}
}

func FuzzParseLocality(f *testing.F) {
	for _, seed := range []string{"", "-", "-/", "eu/a/", "//r//", "zone=a/", "region=zone=a"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		printed := canonical.Locality(canonical.ParseLocality(text))
		if again := canonical.Locality(canonical.ParseLocality(printed)); again != printed {
			t.Errorf("%q is printed as %q, and that as %q", text, printed, again)
		}
	})
}

func TestIsHostName(t *testing.T) {
	for text, want := range map[string]bool{
		"db": true, "web-1.example.com.": true, "10-0-0-1.pod": true, "3f2a9c": true, "my_service": true,
		"": false, "10.0.0.256": false, "10.0.0.1x": false, "1O.0.0.1": false, "fe80::g": false, "web:80": false, "two words": false,
	} {
		if got := canonical.IsHostName(text); got != want {
			t.Errorf("IsHostName(%q) = %v, want %v", text, got, want)
		}
	}
}
