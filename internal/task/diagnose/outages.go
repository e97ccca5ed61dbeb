package diagnose

import (
	"slices"
	"strconv"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
)

// meetsQuestion is false for a finding in a listener or an HTTP filter that the requests of a narrowed question do not pass.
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
	for chain, static := range d.passed {
		isSame := chain.Listener.GetName() == f.Resource
		if isStatic {
			isSame = position < len(static) && static[position] == chain.Listener
		}
		if isSame && chain.Parts[0].File == f.File && (!isInFilter || d.passesFilter(chain, filter)) {
			return true
		}
	}
	return false
}

// namesQuestion reports whether a finding elsewhere, such as in a filter that calls it, is about the named cluster.
func (d *diagnosis) namesQuestion(f *diag.Finding) bool {
	return d.Name != "" && strings.Contains(f.Message, strconv.Quote(d.Name))
}

// stopsAtFilter reports whether a filter refuses the requests to the named cluster. The walk does not examine the filter's own.
func (d *diagnosis) stopsAtFilter(f *diag.Finding) bool {
	_, isInFilter := indexAfter(f.Path, "http_filters")
	return f.FailsRequests && isInFilter && d.Name != "" && d.Request == nil && d.meetsQuestion(f)
}

// passedChains are the filter chains of the question's requests, each with the static listeners of its proxy.
type passedChains map[*deployment.Chain][]*listenerv3.Listener

func (p passedChains) add(chain *deployment.Chain, proxy *deployment.Deployment) {
	p[chain] = nil
	if proxy.Bootstrap != nil {
		p[chain] = proxy.Bootstrap.Message.GetStaticResources().GetListeners()
	}
}

// passesFilter reports whether a chain's HTTP filter is on for the question. The walk names only those that may answer a request.
func (d *diagnosis) passesFilter(chain *deployment.Chain, index int) bool {
	filters := chain.HTTP.GetHttpFilters()
	return index < len(filters) && d.filters[filters[index].GetName()]
}

// indexAfter returns the index that follows a field in a path.
func indexAfter(path diag.Path, field string) (index int, found bool) {
	i := slices.Index(path, diag.Step{Name: field})
	if i < 0 || i == len(path)-1 {
		return 0, false
	}
	return path[i+1].Index, true
}
