package eds

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// clientStatus reads a document if it is the saved status of a gRPC process, and reports whether it is.
func (r *reader) clientStatus(root document.Node) bool {
	state, held := admindump.SavedCSDS(root)
	if state == nil {
		return false
	}

	for i, n := range held {
		if m := newConfigMessage(n, false); m != nil {
			r.decodeConfig(n, m, i)
		} else {
			r.search(n, 1)
		}
	}
	r.file.AddClientState(state)
	r.statuses = append(r.statuses, root.Document())
	return true
}

// AddClientState makes the file the status of a gRPC process, with a problem for each fact. Load calls it for a saved status.
func (f *File) AddClientState(state *admindump.State) {
	f.client = state
	for _, fact := range state.Facts {
		c := f.factConfig(fact, diag.Problem{Rule: fact.Rule(), Message: fact.Message, Hint: fact.Remedy()})
		c.Entry.Shape = ShapeResponse // the source is not a running Envoy
		if fact.Assignment != "" {
			c.Message = &endpointv3.ClusterLoadAssignment{}
		}
		f.Configs = append(f.Configs, c)
	}
}
