package diagnose

import (
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
)

// meetsQuestion is false for a finding in a listener or an HTTP filter that has no part in a narrowed question.
func (d *diagnosis) meetsQuestion(f *diag.Finding) bool {
	isStopped := d.Request != nil && !d.path.routed
	if !d.narrowed() || isStopped || f.ResourceIndex < 0 {
		return true
	}

	position, isStatic := indexAfter(f.Path, "listeners")
	if !isStatic && d.findings.Resources[f.ResourceIndex].Kind != "Listener" {
		return true
	}

	filter, isInFilter := indexAfter(f.Path, "http_filters")
	for chain, passed := range d.passed {
		isSame := chain.Listener.GetName() == f.Resource
		if isStatic {
			isSame = position < len(passed.static) && passed.static[position] == chain.Listener
		}
		filters := chain.HTTP.GetHttpFilters()
		passesFilter := filter < len(filters) && passed.filters[filters[filter].GetName()]
		if isSame && chain.Parts[0].File == f.File && (!isInFilter || passesFilter) {
			return true
		}
	}
	return false
}

// passedChains are the filter chains that the requests of the question pass, or in which a filter calls the named cluster.
type passedChains map[*deployment.Chain]*passedChain

type passedChain struct {
	static  []*listenerv3.Listener // of its proxy
	filters map[string]bool        // those of them that have a part, by name
}

func (p passedChains) add(chain *deployment.Chain, proxy *deployment.Deployment, filters ...string) {
	if p[chain] == nil {
		p[chain] = &passedChain{filters: map[string]bool{}}
	}
	if proxy.Bootstrap != nil {
		p[chain].static = proxy.Bootstrap.Message.GetStaticResources().GetListeners()
	}
	for _, name := range filters {
		p[chain].filters[name] = true
	}
}

// indexAfter returns the index that follows a field in a path.
func indexAfter(path diag.Path, field string) (index int, found bool) {
	i := slices.Index(path, diag.Step{Name: field})
	if i < 0 || i == len(path)-1 {
		return 0, false
	}
	return path[i+1].Index, true
}
