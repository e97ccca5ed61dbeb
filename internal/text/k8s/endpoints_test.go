package k8s

import (
	"fmt"
	"strings"
	"testing"
)

const endpointsYAML = `kind: Endpoints
metadata: {name: web, namespace: shop}
subsets:
- {addresses: [{ip: 192.0.2.1}, {ip: "2001:db8::1"}], notReadyAddresses: [{ip: 192.0.2.2}], ports: [{name: http, port: 80}]}
- {addresses: [{ip: 192.0.2.3}], ports: [{name: http, port: 81}]}
`

func TestEndpoints(t *testing.T) {
	const (
		converted = "shop/web IPv4 [http (80)] 192.0.2.1 HEALTHY 192.0.2.2 UNHEALTHY; shop/web IPv6 [http (80)] 2001:db8::1 HEALTHY; shop/web IPv4 [http (81)] 192.0.2.3 HEALTHY; "
		slice     = "---\n{kind: EndpointSlice, addressType: FQDN, metadata: {namespace: %s, labels: {kubernetes.io/service-name: web}}}"
		truncated = "{kind: Endpoints, metadata: {name: web, namespace: shop, annotations: {endpoints.kubernetes.io/over-capacity: truncated}}}\n"
	)
	for text, want := range map[string]string{
		endpointsYAML: converted,
		endpointsYAML + fmt.Sprintf(slice, "shop"):                          "shop/web FQDN []; ",
		endpointsYAML + fmt.Sprintf(slice, "test"):                          converted + "test/web FQDN []; ",
		`{"kind": "EndpointsList", "items": [{"metadata": {"name": "a"}}]}`: "/a IPv4 []; ",
		truncated:                                     `the Endpoints of "web" are truncated to 1000 addresses; use its EndpointSlices`,
		truncated + fmt.Sprintf(slice, "shop"):        "shop/web FQDN []; ",
		"kind: Endpoints\nsubsets:\n- addresses: 1\n": "line 3: subsets[0].addresses: expected a list, found number",
	} {
		all, err := ReadSlices([]byte(text))
		if err == nil {
			all, err = MergeSlices(all)
		}
		var got strings.Builder
		for _, s := range all {
			fmt.Fprintf(&got, "%s/%s %s %v", s.Namespace, s.Service, s.AddressType, s.Ports)
			for _, e := range s.Endpoints {
				fmt.Fprintf(&got, " %s %s", e.Addresses[0], e.Health())
			}
			got.WriteString("; ")
		}
		if err != nil {
			got.WriteString(err.Error())
		}
		if got.String() != want || !MentionsSlices([]byte(text)) {
			t.Errorf("%s:\ngot  %s\nwant %s", text, got.String(), want)
		}
	}
	if MentionsSlices([]byte(`{"lbEndpoints": []}`)) {
		t.Error("an assignment is taken for Endpoints")
	}
}
