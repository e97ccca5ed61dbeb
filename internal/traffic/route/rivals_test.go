package route

import (
	"slices"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/prototext"
)

func TestWithRivals(t *testing.T) {
	const partial = " runtime_fraction {}"
	for name, tt := range map[string]struct {
		matches []string // the second is the route in question
		want    []int
	}{
		"other paths":        {[]string{`prefix: "/a/x"`, `prefix: "/a"` + partial, `prefix: "/b"`, `path: "/"`, `prefix: "/"`}, []int{1, 4}},
		"earlier fraction":   {[]string{`prefix: "/"` + partial, `path: "/a"` + partial}, []int{0, 1}},
		"same conditions":    {[]string{`path: "/b"`, `prefix: "/" grpc {}` + partial, `prefix: "/" grpc {}`}, []int{1, 2}},
		"shadowed":           {[]string{`prefix: ""`, `prefix: "/a"` + partial}, []int{0}},
		"narrower fraction":  {[]string{`prefix: "/a/x"` + partial, `prefix: "/a"` + partial, `prefix: "/"`}, nil},
		"narrower successor": {[]string{`path: "/b"`, `prefix: "/a"` + partial, `prefix: "/" grpc {}`, `prefix: "/"`}, nil},
		"any case":           {[]string{`path: "/b"`, `prefix: "/a" case_sensitive {}` + partial, `prefix: "/a"`}, nil},
	} {
		host := &routev3.VirtualHost{}
		for _, text := range tt.matches {
			r := &routev3.Route{Match: &routev3.RouteMatch{}}
			if err := prototext.Unmarshal([]byte(text), r.Match); err != nil {
				t.Fatal(err)
			}
			host.Routes = append(host.Routes, r)
		}
		var got []int
		if wide := (&Flow{host: host, index: 1}).WithRivals(); wide != nil {
			got = wide.rivals
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
