package istio

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

// replacedOnce returns a text with one part replaced, and fails if the text lacks that part.
func replacedOnce(t *testing.T, text, old, replacement string) string {
	t.Helper()
	if !strings.Contains(text, old) {
		t.Fatalf("%q is not in %s", old, text)
	}
	return strings.Replace(text, old, replacement, 1)
}

func notesJoined(c *cluster) string {
	var texts []string
	for _, note := range c.notes {
		texts = append(texts, note.Text)
	}
	return strings.Join(texts, "\n")
}

func TestNotesAboutMissingEndpoints(t *testing.T) {
	const (
		unknown   = "are unknown"
		unmatched = "no Pod has all of these labels"
		partly    = "istiod ignores the endpoints"
		present   = "{addresses: [192.0.2.1], targetRef: {kind: Pod, name: cart-1}}"
		absent    = "{addresses: [192.0.2.2], targetRef: {kind: Pod, name: cart-2}}"
		external  = "{addresses: [192.0.2.3]}"
	)
	slice := func(endpoints ...string) string {
		return `{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, ports: [{port: 82}],
  metadata: {name: cart-x, labels: {kubernetes.io/service-name: cart}}, endpoints: [` + strings.Join(endpoints, ", ") + "]}"
	}
	entry := func(app string) string {
		return `{apiVersion: networking.istio.io/v1, kind: WorkloadEntry, metadata: {name: vm},
  spec: {address: 192.0.2.9, labels: {app: ` + app + "}}}"
	}
	stopped := replacedOnce(t, cartDeployment, "replicas: 3", "replicas: 0")
	other := strings.ReplaceAll(cartDeployment, "cart", "till")
	for _, tt := range []struct {
		name    string
		objects []string
		want    string
	}{
		{"all Pods of a slice", []string{cartService, livePod, slice(present)}, ""},
		{"some Pods of a slice", []string{cartService, livePod, slice(present, absent)}, partly},
		{"an address and a missing Pod", []string{cartService, slice(external, absent)}, partly},
		{"no Pod of a slice", []string{cartService, slice(absent)}, unknown},
		{"scaled to zero", []string{cartService, stopped}, ""},
		{"no selector", []string{replacedOnce(t, cartService, "selector: {app: cart}, ", ""), stopped}, unknown},
		{"a WorkloadEntry", []string{cartService, other, entry("cart")}, ""},
		{"another WorkloadEntry", []string{cartService, other, entry("till")}, unknown},
		{"a workload with its name", []string{cartService, replacedOnce(t, other, "name: till", "name: cart")}, unmatched},
	} {
		_, translation := translateFor(t, Options{OnlyManifests: true}, manifest(t, "a.yaml", tt.objects...))
		notes := notesJoined(translation.cluster)
		for _, p := range translation.cluster.unmatched {
			notes += p.Message
		}
		for _, note := range []string{unknown, unmatched, partly} {
			if strings.Contains(notes, note) != (note == tt.want) {
				t.Errorf("%s: got the notes %q, want %q", tt.name, notes, tt.want)
			}
		}
	}
}

// No controller rewrites the slices of a Service without a selector.
func TestManualSlicesSurviveAnEdit(t *testing.T) {
	manual := replacedOnce(t, cartService, "selector: {app: cart}, ", "")
	live := manifest(t, "k8s://shop", manual, livePod, liveSlice)
	r, _ := translateFor(t, Options{}, live, manifest(t, "a.yaml", replacedOnce(t, manual, "port: 80", "port: 90")))
	if got := r.endpoints(t); got != "n1:82" {
		t.Errorf("got the endpoints %q, want n1:82", got)
	}
}

func TestSlicesByFamilyAndPort(t *testing.T) {
	podAt := func(name, address, port string) string {
		return strings.NewReplacer("cart-1", name, "192.0.2.1", `"`+address+`"`, "81", port).Replace(livePod)
	}
	_, translation := translateFor(t, Options{}, manifest(t, "a.yaml", cartService,
		podAt("a", "192.0.2.1", "81"), podAt("b", "192.0.2.2", "81"), podAt("c", "2001:db8::1", "81"), podAt("d", "192.0.2.4", "91")))
	var got []string
	for _, slice := range all[*endpointSlice](translation.cluster) {
		got = append(got, fmt.Sprintf("%d on %s port %d", len(slice.Endpoints), slice.AddressType, slice.Ports[0].Port))
	}
	if want := []string{"2 on IPv4 port 81", "1 on IPv6 port 81", "1 on IPv4 port 91"}; !slices.Equal(got, want) {
		t.Errorf("got the slices %q, want %q", got, want)
	}
}

func TestNamesOfHeadlessPods(t *testing.T) {
	unready := strings.NewReplacer("cart-1", "cart-2", "192.0.2.1", "192.0.2.2", `"True"`, `"False"`).Replace(livePod)
	const host = "cart.shop.svc.cluster.local"
	for _, tt := range []struct {
		clusterIP, service string
		addresses          []string
	}{
		{"None", host, []string{"192.0.2.1"}},
		{"192.0.2.100", "", nil},
	} {
		svc := replacedOnce(t, cartService, "selector:", "clusterIP: "+tt.clusterIP+", selector:")
		_, translation := translateFor(t, Options{}, manifest(t, "a.yaml", svc, livePod, unready))
		if got := translation.cluster.headlessAddresses(host); !slices.Equal(got, tt.addresses) {
			t.Errorf("clusterIP %s: the name resolves to the Pods %q, want %q", tt.clusterIP, got, tt.addresses)
		}
		s := translation.Sidecars[0]
		s.Services = []meshService{{Host: host}}
		if got := s.resolve("cart-1.cart").Host; got != tt.service {
			t.Errorf("clusterIP %s: a Pod's name leads to %q, want %q", tt.clusterIP, got, tt.service)
		}
	}
}

func TestPodsThatADeploymentOwns(t *testing.T) {
	selector := "selector: {matchLabels: {app: cart}},"
	for _, tt := range []struct {
		selector, owner string
		want            bool
	}{
		{selector, "", true},
		{"", "", false},
		{selector, "{kind: ReplicaSet, name: cart-5d8f}", true},
		{selector, "{kind: ReplicaSet, name: cart-v2-5d8f}", false},
		{selector, "{kind: Deployment, name: cart}", true},
		{selector, "{kind: Deployment, name: till}", false},
		{selector, "{kind: StatefulSet, name: cart}", false},
	} {
		owned := replacedOnce(t, livePod, "name: cart-1,", "name: cart-1, ownerReferences: ["+tt.owner+"],")
		c := apply([]*Manifest{manifest(t, "a.yaml", replacedOnce(t, cartDeployment, selector, tt.selector), owned)}, "shop")
		if got := all[*workload](c)[0].owns(all[*pod](c)[0]); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestPlacementOfAssumedPods(t *testing.T) {
	const bare = `{apiVersion: v1, kind: Pod, metadata: {name: cart-1, labels: {app: cart}},
  spec: {containers: [{ports: [{name: web, containerPort: 81}]}]}}`
	term := func(key, operator string) string {
		return "{matchExpressions: [{key: " + key + ", operator: " + operator + ", values: [b]}]}"
	}
	requiring := func(terms ...string) string {
		affinity := "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" +
			strings.Join(terms, ", ") + "]}}}, containers"
		return replacedOnce(t, cartDeployment, "containers", affinity)
	}
	const spread = "east.a:8080 east.b:8080 east.a:8080"
	for _, tt := range []struct{ name, object, want string }{
		{"a new Pod", bare, "east.a:81"},
		{"a new Pod with a Node", replacedOnce(t, bare, "containers", "nodeName: n1, containers"), "n1:81"},
		{"a pending Pod", replacedOnce(t, bare, "spec:", "status: {phase: Pending}, spec:"), ""},
		{"affinity to a zone", requiring(term(labelZone, "In")), "east.b:8080 east.b:8080 east.b:8080"},
		{"affinity to another label", requiring(term("pool", "In")), spread},
		{"an alternative without a zone", requiring(term(labelZone, "In"), term("pool", "In")), spread},
	} {
		r, _ := translateFor(t, Options{Zones: zones("east/a", "east/b")}, manifest(t, "a.yaml", cartService, tt.object))
		if got := r.endpoints(t); got != tt.want {
			t.Errorf("%s: got the endpoints %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestReplicasTakeTheZonesOfNodes(t *testing.T) {
	single := replacedOnce(t, cartDeployment, "replicas: 3", "replicas: 1")
	r, _ := translateFor(t, Options{}, manifest(t, "a.yaml", cartService, single, node))
	if got := r.endpoints(t); got != "west.w:8080" {
		t.Errorf("got the endpoints %q, want one in the Node's zone", got)
	}
	_, translation := translateFor(t, Options{}, manifest(t, "a.yaml", cartService, single))
	if notes := notesJoined(translation.cluster); !strings.Contains(notes, "choose their zones with --zones") {
		t.Errorf("without Nodes, got the notes %q, want advice on --zones", notes)
	}
}

// Kubernetes suspends the autoscaling of a workload that is scaled to zero.
func TestAutoscalerLeavesZeroReplicas(t *testing.T) {
	const scaler = `{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a},
  spec: {minReplicas: 2, scaleTargetRef: {kind: Deployment, name: cart}}}`
	stopped := replacedOnce(t, cartDeployment, "replicas: 3", "replicas: 0")
	r, translation := translateFor(t, Options{}, manifest(t, "a.yaml", cartService, stopped, scaler))
	if got, notes := r.endpoints(t), notesJoined(translation.cluster); got != "" || strings.Contains(notes, "ready replicas") {
		t.Errorf("got the endpoints %q and the notes %q, want no replicas", got, notes)
	}
}

func TestAssumedAddressesAreFreeHosts(t *testing.T) {
	take := func(pool *addressPool, name string) string {
		t.Helper()
		address, err := pool.take(manifest(t, "a.yaml", strings.ReplaceAll(cartDeployment, "cart", name)).Objects[0])
		if err != nil {
			t.Fatal(err)
		}
		return address
	}
	reserved := netip.MustParsePrefix("198.18.0.0/15")
	for i := range 100 {
		pool := (&cluster{}).newAddressPool()
		for range 3 {
			address := netip.MustParseAddr(take(pool, fmt.Sprint("app", i)))
			if last := address.As4()[3]; !reserved.Contains(address) || last == 0 || last == 255 {
				t.Fatalf("got %s, want the address of a host in %s", address, reserved)
			}
		}
	}
	preferred := take((&cluster{}).newAddressPool(), "cart")
	c := apply([]*Manifest{manifest(t, "a.yaml", replacedOnce(t, livePod, "192.0.2.1", preferred))}, "shop")
	if got := take(c.newAddressPool(), "cart"); got == preferred {
		t.Errorf("got %s, which a Pod has", got)
	}
}

func TestLimitOfAssumedAddresses(t *testing.T) {
	o := manifest(t, "a.yaml", cartDeployment).Objects[0]
	pool := (&cluster{}).newAddressPool()
	pool.count = maxAssumed - 1
	if _, err := pool.take(o); err != nil {
		t.Errorf("the last address is refused: %v", err)
	}
	if _, err := pool.take(o); err == nil || !strings.Contains(err.Error(), "a.yaml:1") {
		t.Errorf("got %v beyond the limit, want an error with the place", err)
	}
}
