package route_test

import (
	"slices"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/prototext"

	"github.com/edsctl/edsctl/internal/traffic/route"
)

func TestOnlyAWholeFractionHidesLaterRoutes(t *testing.T) {
	t.Parallel()
	const routes = `
		routes {match {prefix: "/a" runtime_fraction {default_value {numerator: 0}}}}
		routes {match {prefix: "/a" runtime_fraction {default_value {numerator: 50}}}}
		routes {match {prefix: "/a" runtime_fraction {default_value {numerator: 100}}}}
		routes {match {prefix: "/a/b"}}
		routes {match {prefix: "/"}}`
	host := &routev3.VirtualHost{}
	if err := prototext.Unmarshal([]byte(routes), host); err != nil {
		t.Fatal(err)
	}

	if got, want := route.Reached(host, nil), []bool{false, true, true, false, true}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
