package eds

import (
	"fmt"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

const (
	listenerMessage    = "envoy.config.listener.v3.Listener"
	routeConfigMessage = "envoy.config.route.v3.RouteConfiguration"
)

// findConfigs adds the listeners and route configurations that a file holds outside a bootstrap.
func (r *reader) findConfigs() {
	for _, doc := range r.file.Docs {
		if len(listedConfigs(doc.Root)) > 0 || slices.Contains(r.statuses, doc) {
			continue // they were read with the clusters
		}
		f := configFinder{reader: r}
		for _, b := range r.file.Bootstraps() {
			if b.Node.IsValid() && b.Node.Document() == doc {
				f.dumped = b
			}
		}

		outer := r.around
		r.listedResponses(doc)
		f.find(doc.Root, 0)
		r.around = outer
	}
}

// listedConfigs returns the listeners and route configurations beside a list of clusters, as some control planes store them.
func listedConfigs(root document.Node) []document.Node {
	isCluster := func(n document.Node) bool { return evidentShape(n) == ShapeCluster || evidentShape(n) == ShapeAny }
	if !slices.ContainsFunc(envoyjson.Items(envoyjson.Child(root, "clusters")), isCluster) || recognise(root) != noShape {
		return nil
	}
	items := slices.Concat(envoyjson.Items(envoyjson.Child(root, "listeners")), envoyjson.Items(envoyjson.Child(root, "routes")))
	return slices.DeleteFunc(items, func(n document.Node) bool { return newConfigMessage(n, true) == nil })
}

// configFinder looks through one document. It is passed by value, so changes apply to one subtree.
type configFinder struct {
	*reader
	dumped    *Bootstrap // the bootstrap in the same document
	inDump    bool       // the state in this subtree has been inspected
	served    bool       // see isFetched
	unchecked bool       // see Config.Unchecked
}

// maxConfigDepth is enough for a config dump that a tool has put under a namespace and a pod.
const maxConfigDepth = 8

func (f configFinder) find(n document.Node, depth int) {
	for i, item := range envoyjson.Items(n) {
		if !envoyjson.IsMapping(item) || depth > maxConfigDepth || envoyjson.Has(item, "endpoints", "load_assignment", "static_resources") {
			continue
		}

		if m := newConfigMessage(item, depth == 0); m != nil {
			c := f.decodeConfig(item, m, i)
			if f.served {
				c.Entry.Dumped = f.dumped
				f.file.AllClusters = true
			} else {
				c.Entry.Bootstrap, c.Unchecked = f.dumped, f.unchecked
			}
			continue
		}

		inDump := f.inDump || f.findDump(item)
		isServedEntry := isFetched(item)
		for key, value := range keyed(item) {
			if f.skips(item, key) {
				continue
			}

			holdsResources := key == "resources" || key == "resource"
			below := f
			below.inDump = inDump
			below.served = f.served || isServedEntry
			below.unchecked = f.unchecked || !holdsResources
			below.find(value, depth+1)
		}
	}
}

// skips reports whether the value of a key holds only patches, copies of what is read elsewhere, or listeners that get
// no new connections.
func (f configFinder) skips(parent document.Node, key string) bool {
	switch {
	case envoyjson.SameField(key, "static_listeners"):
		return f.dumped != nil
	case envoyjson.SameField(key, "warming_state"):
		return envoyjson.Has(parent, "active_state")
	}
	return key == "value" || envoyjson.SameField(key, "static_route_configs") || envoyjson.SameField(key, "draining_state") || envoyjson.SameField(key, "error_state")
}

// newConfigMessage returns an empty Listener or RouteConfiguration if n is one, and nil otherwise. Without "@type" they
// are recognised only at the top of a document.
func newConfigMessage(n document.Node, top bool) proto.Message {
	url, _, typed := envoyjson.TypeURL(n)
	anyHas := func(list, key string) bool {
		return top && !typed && slices.ContainsFunc(envoyjson.Items(envoyjson.Child(n, list)), func(item document.Node) bool { return envoyjson.Has(item, key) })
	}
	switch {
	case envoyapi.MessageName(url) == listenerMessage, anyHas("api_listener", "api_listener"),
		envoyjson.Has(n, "address", "internal_listener") && (anyHas("filter_chains", "filters") || anyHas("default_filter_chain", "filters")):
		return &listenerv3.Listener{}
	case envoyapi.MessageName(url) == routeConfigMessage, anyHas("virtual_hosts", "domains") && anyHas("virtual_hosts", "routes"):
		return &routev3.RouteConfiguration{}
	}
	return nil
}

// decodeConfig decodes the i-th resource of a response into m and adds it to the file.
func (r *reader) decodeConfig(n document.Node, m proto.Message, i int) *Config {
	d := r.newDecoder(decode.Location{
		File: r.name, Root: envoyapi.ResponseMessage, Path: fmt.Sprintf("resources[%d].<any>", i),
		Message: string(proto.MessageName(m)), Depth: 2, InAny: true,
	})
	d.AllowTypeKey = true
	d.Decode(n, m)
	return r.addConfig(m, n, d.Problems)
}
