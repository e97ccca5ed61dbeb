package istio

import "testing"

func TestDomainsServedAlike(t *testing.T) {
	p := &Pair{
		was: &origins{served: map[string]string{"same": "1", "edited": "1", "removed": "1"}},
		now: &origins{served: map[string]string{"same": "1", "edited": "2", "added": "1"}},
	}
	for _, domain := range []string{"same", "edited", "removed", "added", "neither"} {
		if got := p.ServesAlike(domain); got != (domain == "same") {
			t.Errorf("%s: got %t", domain, got)
		}
	}
}

func TestNamesAndListenersOfNewServices(t *testing.T) {
	svc := func(name, address string, ports ...string) meshService {
		return meshService{Host: name + ".shop" + serviceSuffix, Addresses: []string{address}, Ports: ports}
	}
	p := &Pair{
		Old: &Sidecar{scope: scope{Services: []meshService{svc("cart", "192.0.2.1", "80")}}},
		New: &Sidecar{caller: &caller{}, scope: scope{Services: []meshService{
			svc("cart", "192.0.2.1", "80", "81"), svc("till", "192.0.2.2", "80"), svc("db", "0.0.0.0", "5432"),
			{Host: "example.com", Ports: []string{"443"}},
		}}},
	}
	p.added = portsOnlyIn(p.New, p.Old)
	for name, want := range map[string]bool{
		"192.0.2.1_80":   false,
		"192.0.2.1_81":   true,
		"192.0.2.2_80":   true,
		"192.0.2.9_81":   false,
		"0.0.0.0_81":     true,
		"::_81":          true,
		"192.0.2.9_5432": true,  // a Pod of the headless Service
		"0.0.0.0_443":    false, // it takes connections that went to the outside before
	} {
		if got := p.IsNewListener(name); got != want {
			t.Errorf("IsNewListener(%s) = %t", name, got)
		}
	}
	for name, want := range map[string]bool{"cart.shop": false, "till.shop": true, "192.0.2.2": true, "example.com": false} {
		if got := p.IsNewName(name); got != want {
			t.Errorf("IsNewName(%s) = %t", name, got)
		}
	}
}

func TestListenerThatMovesToTheSharedOne(t *testing.T) {
	const host = "cart.shop" + serviceSuffix
	routed := func(byPort map[string]string) *origins {
		o := &origins{digests: map[origin]string{}}
		for port, digest := range byPort {
			o.digests[origin{place: host + ":" + port}] = digest
		}
		return o
	}
	services := []meshService{{Host: host, Addresses: []string{"192.0.2.1", "0.0.0.0"}}}
	p := &Pair{
		New: &Sidecar{caller: &caller{}, scope: scope{Services: services}},
		was: routed(map[string]string{"80": "a", "81": "a", "83": "a", "84": "aa"}),
		now: routed(map[string]string{"80": "a", "82": "a", "83": "b", "84": "a"}),
	}
	for name, want := range map[string]bool{
		"192.0.2.1_80": true,
		"192.0.2.1_81": false, // it is no longer HTTP
		"192.0.2.1_82": false, // it was declared as TCP
		"192.0.2.1_83": false, // its routes changed too
		"192.0.2.1_84": true,
		"192.0.2.2_80": false,
		"0.0.0.0_80":   false,
	} {
		if got := p.MovesToSharedListener(name); got != want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestListenersOfScaledWorkloads(t *testing.T) {
	scaled := func(replicas string) []string {
		return []string{replacedOnce(t, cartDeployment, "replicas: 3", replicas)}
	}
	for _, tt := range []struct {
		before, after string
		want          int
	}{
		{"replicas: 1", "replicas: 3", 2},
		{"replicas: 3", "replicas: 2", 1},
		{"replicas: 3", "replicas: 0", 0},
		{"replicas: 0", "replicas: 3", 0},
	} {
		c := compared(t, scaled(tt.before), scaled(tt.after))
		p := &Pair{Old: c.before.Sidecars[0], New: c.after.Sidecars[0]}
		routine := map[string]bool{}
		for _, side := range []*Translation{c.before, c.after} {
			for address := range side.cluster.ownersOfAddresses() {
				if p.IsReplicaListener(address + "_80") {
					routine[address] = true
				}
			}
		}
		if len(routine) != tt.want {
			t.Errorf("%+v: the listeners on %v are routine", tt, routine)
		}
	}
}

func TestClustersThatNoRouteUses(t *testing.T) {
	const whole, subset = "outbound|80||cart.shop.svc.cluster.local", "outbound|80|v1|cart.shop.svc.cluster.local"
	toSubset := func(gateway string) string {
		return virtualServiceYAML("cart", "hosts: [cart], gateways: ["+gateway+"], http: [{route: [{destination: {host: cart, subset: v1}}]}]")
	}
	foreign := replacedOnce(t, apiGateway, "gatewayClassName: istio", "gatewayClassName: other")
	bothParents := replacedOnce(t, httpRoute, "{name: edge}", "{name: edge}, {name: absent}")
	for _, tt := range []struct {
		name, routed, cluster string
		objects               []string
		all, want             bool
	}{
		{name: "routed to", routed: subset, cluster: subset, objects: []string{rule}, all: true},
		{name: "named by nothing", routed: whole, cluster: subset, objects: []string{rule}, want: true},
		{name: "of a service that this caller does not use", cluster: subset, objects: []string{rule}},
		{name: "named by a rule for other callers", routed: whole, cluster: subset, objects: []string{toSubset("mesh")}},
		{name: "named by a rule that was compared", cluster: subset, objects: []string{toSubset("mesh")}, all: true, want: true},
		{name: "named by a rule without its Gateway", cluster: subset, objects: []string{toSubset("absent")}, all: true},
		{name: "named by a route for other controllers", cluster: whole, objects: []string{foreign, bothParents}, all: true},
	} {
		_, translation := translateFor(t, Options{All: tt.all, Workloads: inShop("")}, manifest(t, "a.yaml", tt.objects...))
		p := &Pair{New: &Sidecar{translation: translation}, now: &origins{routing: []byte(tt.routed)}}
		if got := p.IsIdle(tt.cluster); got != tt.want {
			t.Errorf("a cluster %s: IsIdle() = %t", tt.name, got)
		}
	}
}
