package rewrite

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// sessionNotes names the filters that pin sessions, if the edit takes a host out of service without removing it.
func (j *judgement) sessionNotes() diag.Notes {
	hasWarning := slices.ContainsFunc(j.doubts, func(d hostload.Doubt) bool { return d.Kind == hostload.LostSessions })
	if hasWarning || j.now.Cluster == nil || !slices.ContainsFunc(j.effects, idlesHost) {
		return nil
	}
	return route.FrontOf(j.now.Cluster.Message.GetName(), diag.Envoy, j.settings(j.was)).FilterNotes(fieldclass.Pins)
}

// idlesHost reports whether one of Envoy's hosts starts to drain, or stays listed and loses its whole share.
func idlesHost(e Effect) bool {
	if e.Client != diag.Envoy.String() {
		return false
	}

	before := make(map[string]*simulate.Endpoint, len(e.Before.Endpoints))
	for i := range e.Before.Endpoints {
		before[e.Before.Endpoints[i].Address] = &e.Before.Endpoints[i]
	}
	return slices.ContainsFunc(e.After.Endpoints, func(now simulate.Endpoint) bool {
		was := before[now.Address]
		if was == nil {
			return false
		}
		startsToDrain := now.Health == "DRAINING" && was.Health != now.Health
		losesShare := now.Share == 0 && was.Share > 0
		return startsToDrain || losesShare
	})
}
