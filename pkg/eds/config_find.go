package eds

import (
	"fmt"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/document"
)

const (
	listenerMessage    = "envoy.config.listener.v3.Listener"
	routeConfigMessage = "envoy.config.route.v3.RouteConfiguration"
)

// findConfigs adds the listeners and route configurations that a file holds outside a bootstrap.
func (r *reader) findConfigs() {
	for _, doc := range r.file.Docs {
		f := configFinder{reader: r}
		for _, b := range r.file.Bootstraps() {
			if b.Node.IsValid() && b.Node.Document() == doc {
				f.dumped = b
			}
		}
		f.find(doc.Root, 0)
	}
}

// configFinder looks through one document. It is passed by value, so changes apply to one subtree.
type configFinder struct {
	*reader
	dumped    *Bootstrap // the bootstrap in the same document
	unchecked bool       // see Config.Unchecked
}

// maxConfigDepth is enough for a config dump that a tool has put under a namespace and a pod.
const maxConfigDepth = 8

func (f configFinder) find(n document.Node, depth int) {
	for i, item := range items(n) {
		if !isMapping(item) || depth > maxConfigDepth || has(item, "endpoints", "load_assignment", "static_resources") {
			continue
		}
		if m := newConfigMessage(item, depth == 0); m != nil {
			c := f.decodeConfig(item, m, i)
			c.Entry.Bootstrap, c.Unchecked = f.dumped, f.unchecked
			continue
		}
		for key, value := range keyed(item) {
			if !f.skips(item, key) {
				below := f
				below.unchecked = f.unchecked || key != "resources" && key != "resource"
				below.find(value, depth+1)
			}
		}
	}
}

// skips reports whether the value of a key holds only patches, copies of what is read elsewhere, or listeners that get
// no new connections.
func (f configFinder) skips(parent document.Node, key string) bool {
	switch {
	case sameField(key, "static_listeners"):
		return f.dumped != nil
	case sameField(key, "warming_state"):
		return has(parent, "active_state")
	}
	return key == "value" || sameField(key, "static_route_configs") || sameField(key, "draining_state") || sameField(key, "error_state")
}

// newConfigMessage returns an empty Listener or RouteConfiguration if n is one, and nil otherwise. Without "@type" they
// are recognised only at the top of a document.
func newConfigMessage(n document.Node, top bool) proto.Message {
	url, _, typed := typeURL(n)
	anyHas := func(list, key string) bool {
		return top && !typed && slices.ContainsFunc(items(child(n, list)), func(item document.Node) bool { return has(item, key) })
	}
	switch {
	case messageName(url) == listenerMessage,
		has(n, "address", "internal_listener") && (anyHas("filter_chains", "filters") || anyHas("default_filter_chain", "filters")):
		return &listenerv3.Listener{}
	case messageName(url) == routeConfigMessage, anyHas("virtual_hosts", "domains") && anyHas("virtual_hosts", "routes"):
		return &routev3.RouteConfiguration{}
	}
	return nil
}

// decodeConfig decodes the i-th resource of a response into m and adds it to the file.
func (r *reader) decodeConfig(n document.Node, m proto.Message, i int) *Config {
	d := r.newDecoder(wire{
		file: r.name, root: responseMessage, at: fmt.Sprintf("resources[%d].<any>", i),
		message: string(proto.MessageName(m)), depth: 2, inAny: true,
	})
	d.typed = true
	d.message(n, m)
	return r.addConfig(m, n, d.problems)
}
