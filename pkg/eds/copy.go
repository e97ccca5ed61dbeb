package eds

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/shallow"
)

// Copy returns a file that can be linked apart from f. It returns nil unless f is an unlinked list of sound assignments and
// clusters that reference nothing. The copy shares the documents and the endpoints.
func (f *File) Copy() *File {
	hasOnlyResources := len(f.Configs)+len(f.RetiredRoutes)+len(f.Embedded)+len(f.Followed)+len(f.proxies) == 0 && f.client == nil
	if !hasOnlyResources || len(f.Resources) == 0 || slices.ContainsFunc(f.Resources, (*Resource).isEntangled) {
		return nil
	}

	copied := new(*f)
	copied.Resources = make([]*Resource, len(f.Resources))
	for i, r := range f.Resources {
		copied.Resources[i] = r.copy()
	}
	return copied
}

// isEntangled reports whether a resource has a problem, or points to another one or to a file.
func (r *Resource) isEntangled() bool {
	hasProblems := len(r.Problems)+len(r.Around) > 0 || r.Cluster != nil && len(r.Cluster.Problems) > 0
	hasOtherVersion := r.Alternative != nil || r.Unresolved != nil || r.Original != nil && r.Original != r.Assignment
	isLinked := r.NamedBy != nil || r.Surroundings() != nil || len(r.References) > 0 || r.Response != nil && r.Response.Sent != nil
	isPartOfCluster := r.Cluster != nil && r.Cluster.Message.GetLoadAssignment() != nil
	return hasProblems || hasOtherVersion || isLinked || isPartOfCluster || r.Reported()
}

// copy gives the copy messages of its own, because links are kept by their addresses.
func (r *Resource) copy() *Resource {
	copied := new(*r)
	if r.Assignment != nil {
		copied.Assignment = shallow.Assignment(r.Assignment)
	}
	if r.Original != nil {
		copied.Original = copied.Assignment
	}
	if r.Response != nil {
		copied.Response = new(*r.Response)
	}
	if r.Cluster != nil {
		copied.Cluster = new(*r.Cluster)
		copied.Cluster.Message = proto.CloneOf(r.Cluster.Message)
	}
	return copied
}
