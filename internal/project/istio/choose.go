package istio

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file chooses the callers.

// caller is a proxy that is not yet placed in a zone.
type caller struct {
	Workload
	namespace string // of its Pods, which need not be that of its Gateway
	labels    labels
	pods      []*pod
	gateway   bool
	assumed   bool      // it is a gateway whose Pods are not in the input
	gateways  []*Object // that it serves
	// alike are the other callers that get the same configuration, and covered the workloads that a namespace's sidecar stands for.
	alike, covered []Workload
}

// workloads returns a caller for each workload and each Pod without one, in order of name.
func (c *cluster) workloads() []*caller {
	owned := map[*workload][]*pod{}
	var out []*caller
	for _, p := range all[*pod](c) {
		if p.owner == nil {
			out = append(out, c.newCaller(p.source, p.Metadata.Labels, []*pod{p}))
		} else if p.running() {
			owned[p.owner] = append(owned[p.owner], p)
		}
	}
	for _, w := range all[*workload](c) {
		pods := owned[w]
		if ready := slices.DeleteFunc(slices.Clone(pods), func(p *pod) bool { return !p.ready() }); len(ready) > 0 {
			pods = ready
		}
		out = append(out, c.newCaller(w.source, w.Spec.Template.Metadata.Labels, pods))
	}
	slices.SortStableFunc(out, func(a, b *caller) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return out
}

func (c *cluster) newCaller(o *Object, own labels, pods []*pod) *caller {
	if len(pods) > 0 {
		own = pods[0].Metadata.Labels
	}
	p := &caller{Workload: Workload{Namespace: o.Namespace, Name: o.Name}, namespace: o.Namespace, labels: own, pods: pods}
	p.gateway = own[labelGatewayName] != "" || strings.HasSuffix(own["istio"], "gateway") || len(c.gatewaysOf(p)) > 0
	p.gateways = c.gatewaysOf(p)
	return p
}

// chooseCallers returns the callers that the options ask for.
func (c *cluster) chooseCallers(o *Options) ([]*caller, error) {
	workloads := c.workloads()
	var callers []*caller
	for _, w := range o.Workloads {
		p, err := c.findCaller(w, workloads)
		if err != nil {
			return nil, err
		}
		callers = append(callers, p)
	}
	if o.All { // it covers the named ones
		callers = append(c.allGateways(workloads), c.allSidecars(workloads)...)
	}
	for _, p := range callers {
		c.noteUncovered(p)
	}
	c.noteGateways(callers)
	c.noteUnplaced()
	return callers, nil
}

func (c *cluster) findCaller(w Workload, workloads []*caller) (*caller, error) {
	if w.Gateway {
		return c.findGateway(w, workloads)
	}
	if w.Name == "" {
		if known := c.namespaces(func(typed) bool { return true }); !slices.Contains(known, w.Namespace) {
			others := cmp.Or(phrase.List(known, phrase.Few), "no namespaced object")
			c.note("the input has nothing in the caller's namespace %s; it has %s", w.Namespace, others)
		}
		return &caller{Workload: w, namespace: w.Namespace}, nil
	}

	if p, ok := c.byKey[objectKey{"Pod", w.Namespace, w.Name}].(*pod); ok && p.source != nil {
		workloads = []*caller{c.newCaller(p.source, p.Metadata.Labels, []*pod{p})}
	}
	var names []string
	for _, p := range workloads {
		if p.Workload != w {
			names = append(names, p.String())
			continue
		}
		if other := c.rules[objectKey{kindAPIGateway, p.namespace, p.labels[labelGatewayName]}]; other != nil && len(p.gateways) == 0 {
			return nil, c.foreignError(other)
		}
		return p, nil
	}

	for _, gateway := range c.gateways() {
		names = append(names, Workload{gateway.Namespace, gateway.Name, true}.String())
	}
	advice := fmt.Sprintf("use --workload %s for any sidecar in that namespace", w.Namespace)
	if nearest, ok := nearestName(w, names); ok {
		advice = fmt.Sprintf("did you mean '%s'?", nearest)
	}
	return nil, outcome.ArgumentError{Err: hint.With(fmt.Errorf("--workload: the input has no Pod or Deployment %s", w), advice)}
}

// namespaces returns the sorted namespaces of the objects that pass a test.
func (c *cluster) namespaces(test func(typed) bool) []string {
	found := map[string]bool{}
	for _, o := range c.objects {
		if namespace := o.head().Metadata.Namespace; namespace != "" && !found[namespace] && test(o) {
			found[namespace] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// allGateways returns one caller for each proxy that serves a Gateway.
func (c *cluster) allGateways(workloads []*caller) []*caller {
	var proxies []*caller
	add := func(p *caller, named bool) {
		i := slices.IndexFunc(proxies, func(other *caller) bool { return other.namespace == p.namespace && maps.Equal(other.labels, p.labels) })
		switch {
		case i < 0:
			proxies = append(proxies, p)
		case named:
			proxies[i].alike = append(proxies[i].alike, p.Workload)
		default:
			proxies[i].covered = append(proxies[i].covered, p.Workload)
		}
	}
	for _, gateway := range c.gateways() {
		add(c.proxyOf(gateway, workloads), true)
	}
	for _, w := range workloads {
		if len(w.gateways) > 0 {
			add(w, false)
		}
	}
	return proxies
}

// allSidecars returns a sidecar for each namespace, and one for each group of workloads that the rules treat differently.
func (c *cluster) allSidecars(workloads []*caller) []*caller {
	namespaces := c.namespaces(func(o typed) bool {
		source := o.head().source
		if source == nil {
			return false
		}
		if !source.isRule() {
			return true
		}
		return c.audiences[source].sidecars && source.Kind != "ReferenceGrant"
	})
	namespaces = slices.DeleteFunc(namespaces, c.refusesSidecars)
	if len(namespaces) == 0 && len(c.gateways()) == 0 {
		namespaces = []string{c.namespace}
	}

	var callers []*caller
	traits := c.traits()
	byTraits := map[string]*caller{}
	for _, namespace := range namespaces {
		p := &caller{Workload: Workload{Namespace: namespace}, namespace: namespace}
		byTraits[traits(p)] = p
		callers = append(callers, p)
	}

	for _, w := range workloads {
		if w.gateway || c.refusesSidecars(w.namespace) {
			continue
		}
		switch first := byTraits[traits(w)]; {
		case first == nil:
			byTraits[traits(w)] = w
			callers = append(callers, w)
		case first.Name == "":
			first.covered = append(first.covered, w.Workload)
		default:
			first.alike = append(first.alike, w.Workload)
		}
	}
	return callers
}

func (c *cluster) refusesSidecars(namespace string) bool {
	o := c.byKey[objectKey{"Namespace", "", namespace}]
	return o != nil && o.head().Metadata.Labels["istio-injection"] == "disabled"
}

// traits returns a function whose result is equal for two sidecars that no rule tells apart.
func (c *cluster) traits() func(*caller) string {
	type selector struct {
		namespace string // empty for all
		labels    labels
	}
	var selectors []selector
	var keys []string // of the labels that a caller shares with its preferred endpoints
	addKeys := func(f k8s.Field) {
		if f.Key.Text() == "failoverPriority" {
			keys = append(keys, k8s.Texts(f.Value)...)
		}
	}

	c.mesh.walk(addKeys)
	for _, rule := range all[*opaque](c) {
		o := rule.source
		switch o.Kind {
		case "DestinationRule":
			k8s.Walk(o.spec(), addKeys)
			selectors = append(selectors, selector{o.Namespace, k8s.LabelsAt(o.spec(), "workloadSelector", "matchLabels")})
		case "Sidecar", "EnvoyFilter":
			s := selector{o.Namespace, k8s.LabelsAt(o.spec(), "workloadSelector", "labels")}
			if o.Namespace == c.rootNamespace() {
				s.namespace = ""
			}
			selectors = append(selectors, s)
		case "VirtualService":
			for _, match := range o.matches() {
				selectors = append(selectors, selector{k8s.Text(match, "sourceNamespace"), k8s.LabelsAt(match, "sourceLabels")})
			}
		}
	}
	selectors = slices.DeleteFunc(selectors, func(s selector) bool { return len(s.labels) == 0 })
	keys = slices.DeleteFunc(keys, func(key string) bool { return strings.HasPrefix(key, "topology.") })

	return func(p *caller) string {
		traits := []any{p.namespace}
		for i, s := range selectors {
			if cmp.Or(s.namespace, p.namespace) == p.namespace && p.labels.Has(s.labels) {
				traits = append(traits, i)
			}
		}
		for _, key := range keys {
			name, _, _ := strings.Cut(key, "=")
			traits = append(traits, p.labels[name])
		}
		return fmt.Sprintf("%#v", traits)
	}
}
