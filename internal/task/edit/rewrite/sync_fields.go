package rewrite

import (
	"fmt"
	"reflect"
	"strconv"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// The metadata with which sync remembers, from one run to the next, that a host is leaving.
const (
	markNamespace = hostlist.MarkNamespace
	leavingKey    = "leaving"
	drainedKey    = "drained_from" // the former health; absent unless sync itself drained the host
	weightKey     = "weight"       // the former weight, if sync has lowered it
)

func markOf(e *endpointv3.LbEndpoint) map[string]*structpb.Value {
	return e.GetMetadata().GetFilterMetadata()[markNamespace].GetFields()
}

func isLeaving(e *endpointv3.LbEndpoint) bool { return markOf(e)[leavingKey].GetBoolValue() }

func markedAsLeaving(e *endpointv3.LbEndpoint) *endpointv3.LbEndpoint {
	if isLeaving(e) {
		return e
	}
	e = proto.CloneOf(e)
	label{markNamespace, leavingKey}.set(e, structpb.NewBoolValue(true))
	return e
}

func drained(e *endpointv3.LbEndpoint) *endpointv3.LbEndpoint {
	e = proto.CloneOf(markedAsLeaving(e))
	label{markNamespace, drainedKey}.set(e, structpb.NewStringValue(e.GetHealthStatus().String()))
	e.HealthStatus = corev3.HealthStatus_DRAINING
	return e
}

func withHealth(e *endpointv3.LbEndpoint, health corev3.HealthStatus) *endpointv3.LbEndpoint {
	e = envoyapi.ShallowCopy(e)
	e.HealthStatus = health
	return e
}

func isDrainedByUser(e *endpointv3.LbEndpoint) bool {
	return e.GetHealthStatus() == corev3.HealthStatus_DRAINING && markOf(e)[drainedKey] == nil
}

// halved returns a leaving host with half its weight, which at most doubles the load of the others.
func halved(e *endpointv3.LbEndpoint) *endpointv3.LbEndpoint {
	e = proto.CloneOf(markedAsLeaving(e))
	label{markNamespace, weightKey}.set(e, structpb.NewStringValue(fmt.Sprint(weightOf(restored(e)))))
	e.LoadBalancingWeight = wrapperspb.UInt32(weightOf(e) - weightOf(e)/2)
	return e
}

// restored undoes what sync did to a host that was leaving.
func restored(e *endpointv3.LbEndpoint) *endpointv3.LbEndpoint {
	if !isLeaving(e) {
		return e
	}
	e = proto.CloneOf(e)
	mark := markOf(e)
	former, wasDrained := corev3.HealthStatus_value[mark[drainedKey].GetStringValue()]
	if wasDrained && e.GetHealthStatus() == corev3.HealthStatus_DRAINING {
		e.HealthStatus = corev3.HealthStatus(former)
	}
	if weight, err := strconv.ParseUint(mark[weightKey].GetStringValue(), 10, 32); err == nil {
		e.LoadBalancingWeight = wrapperspb.UInt32(uint32(weight))
	}
	for _, key := range []string{weightKey, leavingKey, drainedKey} {
		hostfield.Label{Namespace: markNamespace, Key: key}.Remove(e)
	}
	return e
}

// Drain is author.Drain, but also takes over the drains that sync made, so that sync no longer undoes them.
func Drain(s selector.Selector) author.Verb {
	verb := author.Drain(s)
	verb.Steps = append(verb.Steps, func(cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
		refs, _ := s.Select(cla) // a selector of a health status may no longer match
		outcome := &author.Outcome{}
		for _, r := range refs {
			if markOf(cla.Endpoints[r.Group].LbEndpoints[r.Index])[drainedKey] == nil {
				continue
			}
			if outcome.Want == nil {
				outcome.Want = proto.CloneOf(cla)
			}
			e := outcome.Want.Endpoints[r.Group].LbEndpoints[r.Index]
			delete(markOf(e), drainedKey)
			outcome.AddNotes(diag.Note{Code: "stays-draining", Subject: addressOf(e), Text: "now stays DRAINING if sync finds it listed again"})
		}
		return outcome, nil
	})
	return verb
}

// updated returns an endpoint with the values that the list gives it, or e itself if it has them already.
func updated(e *endpointv3.LbEndpoint, listed *hostlist.Host, around hostfield.Surroundings) *endpointv3.LbEndpoint {
	differs := func(s hostfield.Setting) bool {
		if s.IsLabel() { // a list has only text, so it says nothing against the type that the host has
			return label(s.Label).textIn(e) != s.Text
		}
		return s.Name == hostfield.Weight && weightOf(listed.Endpoint) != weightOf(e)
	}
	out := e
	if listed.Overrides(e.GetHealthStatus()) {
		out = withHealth(e, listed.Endpoint.GetHealthStatus())
	}
	if name := listed.Endpoint.GetEndpoint().GetHostname(); name != "" && name != e.GetEndpoint().GetHostname() {
		out = proto.CloneOf(out)
		out.GetEndpoint().Hostname = name // which EndpointSlices give without a setting
	}
	for _, s := range grouping.Where(listed.Settings, differs) {
		changed := proto.CloneOf(out)
		s.Write(changed, around.Changing(e.GetMetadata()))
		if !proto.Equal(changed, out) {
			out = changed
		}
	}
	return out
}

func sameEntry(a, b *hostlist.Host) bool {
	return proto.Equal(a.Endpoint, b.Endpoint) && reflect.DeepEqual(a.Place, b.Place) && reflect.DeepEqual(a.LocalityWeight, b.LocalityWeight)
}
