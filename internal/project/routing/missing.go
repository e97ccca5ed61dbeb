package routing

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ChainOf returns the filter chain that a split has entered, or nil.
func (p *Proxy) ChainOf(split *simulate.Split) *deployment.Chain {
	return p.chainsByName()[split.Route.Listener]
}

func chainsByName(d *deployment.Deployment) map[string]*deployment.Chain {
	chains := map[string]*deployment.Chain{}
	for _, c := range d.Chains() {
		if c.Listener != nil {
			chains[c.Name] = c
		}
	}
	return chains
}

// notReceived returns a note for each secret and filter configuration that the pages show never to have arrived, by its name.
func (f *File) notReceived() map[string]diag.Note {
	notes := map[string]diag.Note{}
	for _, c := range f.Configs {
		if c.Inactive && c.Message == nil && c.Entry.Problems[0].Rule == admindump.ResourceNotReceived {
			notes[c.Entry.Name] = diag.Note{Code: admindump.ResourceNotReceived, Text: c.Entry.Problems[0].Message}
		}
	}
	return notes
}

// failWithoutAssignments makes the requests unavailable whose cluster has asked a server for its assignment in vain.
func (p *Proxy) failWithoutAssignments(file *File, split *simulate.Split) {
	for _, c := range file.Configs {
		if _, isAssignment := c.Message.(*endpointv3.ClusterLoadAssignment); !isAssignment || !c.Inactive {
			continue
		}
		if c.Fact != nil && !c.Fact.Unusable {
			continue
		}

		remaining := split.Targets[:0]
		for _, t := range split.Targets {
			r := p.Assignment(t.Cluster)
			isMissing := r != nil && r.Kind() == eds.KindCluster && r.Name == c.Entry.Name
			if !isMissing {
				remaining = append(remaining, t)
				continue
			}
			split.Unavailable += t.Share
			split.Notes.Add(diag.Note{Code: admindump.ResourceNotReceived, Text: c.Entry.Problems[0].Message})
		}
		split.Targets = remaining
	}
}

// failWithoutResources makes the requests unavailable that need a secret or a filter configuration which the proxy lacks. It only
// adds a note if some of them may succeed.
func (p *Proxy) failWithoutResources(flow *route.Flow, split *simulate.Split) {
	file := p.fileOf(flow.Parts()[0].File)
	if file == nil {
		return
	}
	p.failWithoutAssignments(file, split)

	missing := file.notReceived()
	if len(missing) == 0 {
		return
	}
	if name, fatal := neededByChain(p.ChainOf(split), split, missing); fatal {
		*split = *unavailable(split, missing[name])
	} else if name != "" {
		split.Notes.Add(missing[name])
	}

	remaining := split.Targets[:0]
	for _, t := range split.Targets {
		name, fatal := neededByCluster(p.Assignment(t.Cluster), missing)
		if !fatal {
			remaining = append(remaining, t)
			continue
		}
		split.Unavailable += t.Share
		split.Notes.Add(missing[name])
	}
	split.Targets = remaining
}

// neededByCluster returns a missing secret that a cluster asks for, or "", and whether every request fails without it. r may be nil.
func neededByCluster(r *eds.Resource, missing map[string]diag.Note) (name string, fatal bool) {
	if r == nil || r.Cluster == nil || len(r.Cluster.Message.GetTransportSocketMatches()) > 0 { // the cluster has a note of its own
		return "", false
	}
	return envoyapi.NeededSecret(r.Cluster.Message.GetTransportSocket(), missing)
}

// unavailable returns a split of the same flow in which every request fails.
func unavailable(split *simulate.Split, why diag.Note) *simulate.Split {
	return &simulate.Split{Name: split.Name, File: split.File, Line: split.Line, Route: split.Route, Unavailable: 1, Notes: diag.Notes{why}}
}

// neededByChain returns a missing resource that a chain asks for, or "", and whether every request of the split fails without it.
func neededByChain(c *deployment.Chain, split *simulate.Split, missing map[string]diag.Note) (name string, fatal bool) {
	if c == nil {
		return "", false
	}
	name, fatal = envoyapi.NeededSecret(c.Filters.GetTransportSocket(), missing)
	for _, f := range slices.Concat(discovered(c.Listener.GetListenerFilters()), discovered(c.Filters.GetFilters()), discovered(c.HTTP.GetHttpFilters())) {
		if _, lacking := missing[f.GetName()]; lacking && !fatal {
			name = f.GetName()
			fatal = f.GetConfigDiscovery().GetDefaultConfig() == nil && slices.Contains(split.Filters, name)
		}
	}
	return name, fatal
}

type discoverable interface {
	GetName() string
	GetConfigDiscovery() *corev3.ExtensionConfigSource
}

// discovered returns the filters that get their configuration through ECDS.
func discovered[F discoverable](filters []F) []discoverable {
	var out []discoverable
	for _, f := range filters {
		if f.GetConfigDiscovery() != nil {
			out = append(out, f)
		}
	}
	return out
}
