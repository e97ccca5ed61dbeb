package findings

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// clientsOf returns the clients whose verdicts on a resource count.
func (v *Validation) clientsOf(r *validate.Resource) []diag.Client {
	return slices.DeleteFunc(slices.Clone(v.Clients), func(client diag.Client) bool { return r.Subjects[client].Unselected })
}

// countFor returns the number of resources that are for a client.
func (v *Validation) countFor(client diag.Client) (n int) {
	for i := range v.Resources {
		if !v.Resources[i].Subjects[client].Unselected {
			n++
		}
	}
	return n
}

// concernsOtherClient reports whether a finding is only about a client that its resource is not for.
func (v *Validation) concernsOtherClient(f *diag.Finding) bool {
	clients := v.Clients
	if hasResource := 0 <= f.ResourceIndex && f.ResourceIndex < len(v.Resources); hasResource && len(clients) > 1 {
		clients = v.clientsOf(&v.Resources[f.ResourceIndex])
	}
	return coverage.ConcernsOtherClient(f, clients)
}
