package simulate_test

import (
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/prototext"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/selector"
)

func TestPrintedAddressSelectsItsEndpoint(t *testing.T) {
	t.Parallel()
	var addresses []*corev3.Address
	for _, text := range []string{
		`socket_address {address: "192.0.2.1" port_value: 80}`,
		`socket_address {address: "192.0.2.1" port_value: 81}`,
		`socket_address {address: "2001:DB8:0::1" port_value: 80}`,
		`socket_address {address: "::1:2" port_value: 80}`,
		`socket_address {address: "web.example.com" port_value: 80}`,
		`socket_address {address: "192.0.2.1" named_port: "http"}`,
		`socket_address {address: "192.0.2.1" named_port: "grpc"}`,
		`pipe {path: "/run/web.sock"}`,
		`pipe {path: "\000web"}`,
		`envoy_internal_address {server_listener_name: "tunnel" endpoint_id: "a"}`,
	} {
		a := &corev3.Address{}
		if err := prototext.Unmarshal([]byte(text), a); err != nil {
			t.Fatal(err)
		}
		addresses = append(addresses, a)
	}
	for _, printed := range addresses {
		for _, key := range []string{"address=", ""} {
			term := key + canonical.Address(printed)
			s, err := selector.Parse(term)
			if err != nil {
				t.Fatal(err)
			}
			for _, a := range addresses {
				host := &endpointv3.LbEndpoint_Endpoint{Endpoint: &endpointv3.Endpoint{Address: a}}
				if got := s.Match(nil, &endpointv3.LbEndpoint{HostIdentifier: host}); got != (a == printed) {
					t.Errorf("%s matches %v: %v", term, a, got)
				}
			}
		}
	}
}

func TestPrintedLocalitySelectsItsEndpoints(t *testing.T) {
	t.Parallel()
	localities := []*corev3.Locality{
		nil,
		{Region: "eu"},
		{Zone: "a"},
		{SubZone: "a"},
		{Region: "eu", Zone: "a"},
		{Region: "eu", Zone: "a", SubZone: "rack/1"},
		{Region: "eu.west", Zone: "zone1"},
	}
	for _, printed := range localities {
		for _, key := range []string{"locality=", ""} {
			term := key + canonical.Locality(printed)
			s, err := selector.Parse(term)
			if err != nil {
				t.Fatal(err)
			}
			for _, l := range localities {
				group := &endpointv3.LocalityLbEndpoints{Locality: l}
				if s.Match(group, nil) != (l == printed) || s.MatchAddress(group, nil, nil) != (l == printed) {
					t.Errorf("%s is wrong about %v", term, l)
				}
			}
		}
	}
}
