package istio

import (
	"fmt"
	"strings"
	"testing"
)

func TestLineThatCausesADifference(t *testing.T) {
	const was = `apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: cart
  labels: {release: one}
spec:
  host: cart
  exportTo: [.]`
	relabelled := replacedOnce(t, was, "one", "two")
	for _, tt := range []struct {
		name  string
		after []string
		want  Place
	}{
		{"the spec comes before the labels", []string{replacedOnce(t, relabelled, "host: cart", "host: till")}, Place{"a.yaml", 7, false}},
		{"a label", []string{relabelled}, Place{"a.yaml", 5, false}},
		{"a removed field", []string{replacedOnce(t, was, "exportTo: [.]", "")}, Place{"a.yaml", 8, true}},
		{"a removed object", nil, Place{"a.yaml", 1, true}},
	} {
		c := compared(t, []string{was, cartService}, append(tt.after, cartService))
		p := &Pair{Old: c.before.Sidecars[0], New: c.after.Sidecars[0]}
		c.blameRest(p, true)
		if got, ok := p.Cause("any"); !ok || got != tt.want {
			t.Errorf("%s: got %+v, %t, want %+v", tt.name, got, ok, tt.want)
		}
	}
}

func TestPairDiffersByItsDigests(t *testing.T) {
	parts := func(digest string) *origins { return &origins{digests: map[origin]string{{place: "cart"}: digest}} }
	for now, want := range map[string]bool{"same": false, "other": true} {
		p := &Pair{Old: &Sidecar{}, New: &Sidecar{}}
		(&Comparison{}).trace(p, parts("same"), parts(now))
		if p.Differs() != want {
			t.Errorf("with the %s digest, Differs() = %t", now, p.Differs())
		}
	}
}

func TestWhatANewProxyShows(t *testing.T) {
	objects := manifest(t, "a.yaml", rule, virtualServiceYAML("cart", "hosts: [cart]")).Objects
	policy, routes := objects[0], objects[1]
	for _, tt := range []struct {
		name          string
		change        change
		gateway, want bool
	}{
		{"an added rule", change{new: policy}, false, true},
		{"a removed rule", change{old: policy}, false, true},
		{"an edited rule", change{old: policy, new: policy}, false, false},
		{"an edited rule at a gateway", change{old: policy, new: policy}, true, false},
		{"edited routes at a gateway", change{old: routes, new: routes}, true, true},
	} {
		p := &Pair{New: &Sidecar{caller: &caller{gateway: tt.gateway}}, causes: map[string]*change{}}
		p.blame("cart", &tt.change)
		if tt.change.shown != tt.want {
			t.Errorf("%s: shown = %t", tt.name, tt.change.shown)
		}
	}
}

func TestNewGatewayCausesItsProxy(t *testing.T) {
	c := &Comparison{}
	_, c.after = translateFor(t, edge(), manifest(t, "a.yaml", cartService, classicGateway, rule))
	c.findChanges()
	p := &Pair{New: c.after.Sidecars[0]}
	c.blameRest(p, true)
	if got, ok := p.Cause("0.0.0.0_80"); !ok || got != (Place{"a.yaml", 3, false}) {
		t.Errorf("got %+v, %t, want the line of the Gateway", got, ok)
	}
}

func TestPairsOfProxies(t *testing.T) {
	proxy := func(name, zone, nodeName string, callers ...string) *Sidecar {
		s := &Sidecar{Name: name, Locality: splitLocality(zone), node: nodeName, caller: &caller{}}
		for _, namespace := range callers {
			s.Callers = append(s.Callers, Workload{Namespace: namespace})
		}
		return s
	}
	gateway := func(name, role string) *Sidecar {
		w := Workload{Namespace: "shop", Name: name, Gateway: true}
		return &Sidecar{Name: name, Callers: []Workload{w}, labels: labels{"istio": role}, caller: &caller{gateway: true, namespace: "shop"}}
	}
	type proxies = []*Sidecar
	for _, tt := range []struct {
		name          string
		before, after proxies
		want          string
	}{
		{"two callers", proxies{proxy("a", "", "", "x", "y")}, proxies{proxy("A", "", "", "x", "y")}, "a>A[x y]"},
		{"split", proxies{proxy("a", "", "", "x", "y")}, proxies{proxy("A", "", "", "x"), proxy("B", "", "", "y")}, "a>A[x] a>B[y]"},
		{"added", proxies{proxy("a", "", "", "x")}, proxies{proxy("A", "", "", "x"), proxy("B", "", "", "y")}, "a>A[x] >B[y]"},
		{"removed", proxies{proxy("a", "", "", "x"), proxy("b", "", "", "y")}, proxies{proxy("A", "", "", "x")}, "a>A[x] b>[y]"},
		{
			"by zone", proxies{proxy("a", "east/a", "", "x"), proxy("b", "east/b", "", "x")},
			proxies{proxy("B", "east/b", "", "x"), proxy("A", "east/a", "", "x")}, "b>B[x] a>A[x]",
		},
		{
			"by Node", proxies{proxy("a", "east/a", "n1", "x"), proxy("b", "east/a", "n2", "x")},
			proxies{proxy("B", "east/a", "n2", "x"), proxy("A", "east/a", "n1", "x")}, "b>B[x] a>A[x]",
		},
		{"renamed Gateway", proxies{gateway("a", "ingress")}, proxies{gateway("b", "ingress")}, "a>b[shop/gateway/b]"},
		{"another Gateway", proxies{gateway("a", "ingress")}, proxies{gateway("b", "egress")}, ">b[shop/gateway/b] a>[shop/gateway/a]"},
	} {
		name := func(s *Sidecar) string {
			if s == nil {
				return ""
			}
			return s.Name
		}
		var got []string
		for _, p := range pairSidecars(tt.before, tt.after) {
			got = append(got, fmt.Sprintf("%s>%s%v", name(p.Old), name(p.New), p.Callers))
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
