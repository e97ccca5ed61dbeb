package source

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// registration is a key of node metadata with which a client changes a mesh by connecting.
type registration struct {
	key  string
	harm string
}

func registrations() []registration {
	return []registration{
		// Kuma adds the Dataplane even if its host is stopped. Soon after the stream ends it deletes the Dataplane, even one
		// that was registered by other means.
		{"dataplane.resource", "Kuma would register that Dataplane and later delete it; Kuma must already have it"},
		// istiod adds a stopped VM. It also takes over the entry of a VM that is connected to another instance.
		{"AUTO_REGISTER_GROUP", "istiod would register the workload and later delete its WorkloadEntry"},
		{"WORKLOAD_ENTRY", "istiod would take over that WorkloadEntry and later drop its health status"},
	}
}

// AsReader returns options whose node registers no workload, with notes for the user. For Kuma, they also have the token in
// the form that it reads. Every node must pass through it before it is sent to a server.
func AsReader(preset string, o xds.Options) (_ xds.Options, notes []string) {
	if IsKuma(preset, o.Node) {
		o.Dial.RawToken = true
	}

	o.Node = proto.CloneOf(o.Node)
	metadata := o.Node.GetMetadata().GetFields()
	for _, key := range slices.Sorted(maps.Keys(metadata)) {
		for _, r := range registrations() {
			if strings.EqualFold(key, r.key) { // istiod ignores case
				delete(metadata, key)
				notes = append(notes, "the node's "+key+" is not sent, because "+r.harm)
			}
		}
	}
	return o, notes
}
