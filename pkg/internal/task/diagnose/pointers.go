package diagnose

import (
	"errors"
	"fmt"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/read/hoststatus"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// nothingFound returns the error for an input in which nothing was checked.
func (d *diagnosis) nothingFound(unreadLogs []string) error {
	if len(unreadLogs) > 0 {
		return hint.With(errors.New("why: the input has only logs, which are read only if they are named"), "run '"+readLogs(unreadLogs)+"'")
	}
	notes := d.inv.Mesh.Unevaluated.Notes("edsctl why PATH...").Format(d.Advice)
	if len(notes) == 0 {
		return ErrNothingFound
	}
	return hint.With(errors.New("why: the input has no Envoy configuration"), notes...)
}

// addUnreachedClusters accounts for the EDS clusters in files that have neither their endpoints nor a route to them.
func (w *walk) addUnreachedClusters() {
	if w.narrowed() {
		return
	}
	for _, f := range w.inv.Files {
		if f.Referenced || f.Log != nil || w.proxies[f.Name] != nil || f.IsTranslation() {
			continue
		}
		for _, r := range f.Used() {
			if r.Kind() == eds.KindCluster && r.NamedBy == nil && !simulate.WithoutEndpoints(r) && !w.examined[clusterName(r)] {
				w.Checked.Clusters++
				w.endpointsMissing[clusterName(r)] = true
			}
		}
	}
}

// pointToIdleHosts names the question to ask about healthy hosts that get no requests, while others of their cluster do.
func (w *walk) pointToIdleHosts() {
	if w.Endpoints != nil {
		return
	}
	var idle []string
	for _, r := range w.inQuestion {
		idle = append(idle, idleHosts(r)...)
	}
	if len(idle) > 0 {
		w.note(fmt.Sprintf("these hosts have had no requests: %s; ask why with --endpoint address=%s", phrase.List(idle, phrase.Few), idle[0]))
	}
}

func idleHosts(r *eds.Resource) (idle []string) {
	var requests uint64
	for _, h := range r.Hosts {
		counted := map[string]uint64{}
		for _, stat := range h.GetStats() {
			counted[stat.GetName()] = stat.GetValue()
		}
		n, shown := counted[hostRequests]
		if !shown {
			continue
		}
		n += counted[hostRefusals] + counted[hostPending] // rq_total lacks the requests that got no connection
		requests += n
		address := simulate.EnvoyAddress(h.GetAddress())
		if n == 0 && hoststatus.EffectiveHealth(h) <= corev3.HealthStatus_HEALTHY && strings.Contains(address, ":") {
			idle = append(idle, address)
		}
	}
	const perHost = 5 // with fewer, chance leaves hosts idle
	if requests < perHost*uint64(len(r.Hosts)) {
		return nil
	}
	return idle
}
