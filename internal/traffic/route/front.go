package route

import (
	"cmp"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Front is what the listeners and routes in front of a cluster do, which a simulation of the cluster alone leaves out.
type Front struct {
	// Retries is set if one of Envoy's routes retries a request whose host refuses the connection.
	Retries bool
	// PinsStrictly is set if a request fails when the host of its session cannot be used.
	PinsStrictly bool

	filters  map[fieldclass.Purpose][]string // the names of those that are in effect
	pinnable []corev3.HealthStatus           // the cluster's override_host_status
}

// FrontOf examines every route and TCP proxy that leads to a cluster. It finds them in o.Clusters, if that is a deployment.
func FrontOf(cluster string, client diag.Client, o *simulate.Options) *Front {
	f := &Front{filters: map[fieldclass.Purpose][]string{}}
	d, _ := o.Clusters.(*deployment.Deployment)
	senders := d.Senders(cluster)
	if len(senders) == 0 {
		return f
	}

	s := &splitter{client: client, options: o}
	if client == diag.Envoy {
		s.runtime = Runtime(d.Bootstrap, o)
	}
	f.pinnable = s.definition(cluster).GetCommonLbConfig().GetOverrideHostStatus().GetStatuses()

	for _, sender := range senders {
		s.chain, s.host = &chain{Chain: sender.Chain}, sender.Host
		to := destination{sender.Route, sender.Weighted, sender.Cluster}
		f.addHTTPFilters(s, to)
		if client == diag.Envoy {
			f.addConnectionFilters(s)
			f.addRetries(s, to)
		}
	}
	return f
}

func (f *Front) addRetries(s *splitter, to destination) {
	if to.route != nil && !f.Retries {
		f.Retries = s.retryPolicy(to).Retries > 0
	}
}

func (f *Front) addConnectionFilters(s *splitter) {
	examine := func(name string, packed *anypb.Any) {
		purpose := fieldclass.FilterPurpose(name, packed)
		if purpose != "" && s.isInEffect(envoyapi.Settings(packed), destination{}) {
			f.add(purpose, name)
		}
	}
	for _, filter := range s.chain.Listener.GetListenerFilters() {
		examine(filter.GetName(), filter.GetTypedConfig())
	}
	for _, filter := range s.chain.Filters.GetFilters() {
		examine(filter.GetName(), filter.GetTypedConfig())
	}
}

func (f *Front) addHTTPFilters(s *splitter, to destination) {
	for _, filter := range s.chain.HTTP.GetHttpFilters() {
		purpose := fieldclass.FilterPurpose(filter.GetName(), filter.GetTypedConfig())
		if s.implements(purpose) && s.isHTTPFilterInEffect(filter, to) {
			f.add(purpose, filter.GetName())
			f.PinsStrictly = f.PinsStrictly || s.isStrictSession(filter, to)
		}
	}
}

// implements reports whether the client runs the chain's filters of a purpose.
func (s *splitter) implements(purpose fieldclass.Purpose) bool {
	if s.client == diag.GRPC {
		return purpose == fieldclass.Aborts && s.chain.isAPIListener()
	}
	return purpose != ""
}

func (f *Front) add(purpose fieldclass.Purpose, name string) {
	if name = cmp.Or(name, "(unnamed)"); !slices.Contains(f.filters[purpose], name) {
		f.filters[purpose] = append(f.filters[purpose], name)
	}
}

// KeepsSessionsOn reports whether the cluster lets sessions stay on a host that is down with this status.
func (f *Front) KeepsSessionsOn(down corev3.HealthStatus) bool {
	return slices.Contains(f.pinnable, down)
}

// FilterNotes returns one note that names the filters with these purposes, or none if there are no such filters.
func (f *Front) FilterNotes(purposes ...fieldclass.Purpose) diag.Notes {
	var clauses []string
	for _, purpose := range purposes {
		if names := f.filters[purpose]; len(names) > 0 {
			clauses = append(clauses, f.describe(purpose)+" ("+phrase.List(names, phrase.Few)+")")
		}
	}
	if len(clauses) == 0 {
		return nil
	}
	return diag.Notes{diag.Notef("filters-in-front", "the shares leave out what filters do: %s", strings.Join(clauses, "; "))}
}

func (f *Front) describe(purpose fieldclass.Purpose) string {
	switch {
	case purpose == fieldclass.Aborts:
		return "fault injection aborts requests"
	case purpose == fieldclass.Throttles:
		return "traffic above a rate limit is refused"
	case f.KeepsSessionsOn(corev3.HealthStatus_DRAINING):
		return "a session stays on its host, even a draining one"
	case f.PinsStrictly:
		return "a strict session stays on its host, and its requests get 503 if that host is draining"
	}
	return "a session stays on its host, but leaves a draining one"
}
