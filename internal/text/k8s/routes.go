package k8s

import (
	"cmp"
	"strings"
)

// Backend is an entry in the backendRefs of a route, with its defaults filled in.
type Backend struct {
	ID
	Port     string
	Disabled bool // its weight is 0
}

// IsRoute reports whether the object is a route of Gateway API.
func (id ID) IsRoute() bool {
	return id.Group == "gateway.networking.k8s.io" && strings.HasSuffix(id.Kind, "Route")
}

// Backends returns the backends of each rule of a route. namespace is that of the route, which a manifest may omit.
func (o Object) Backends(namespace string) [][]Backend {
	var rules [][]Backend
	for _, rule := range Items(Child(o.Node, "spec", "rules")) {
		var backends []Backend
		for _, ref := range Items(Child(rule, "backendRefs")) {
			id := ID{Text(ref, "group"), cmp.Or(Text(ref, "kind"), "Service"), cmp.Or(Text(ref, "namespace"), namespace), Text(ref, "name")}
			backends = append(backends, Backend{id, Text(ref, "port"), Text(ref, "weight") == "0"})
		}
		rules = append(rules, backends)
	}
	return rules
}
