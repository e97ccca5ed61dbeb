package rewrite

import (
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/text/hostlist"
)

// cutShort returns the value in the assignment of which the list's open end seems to be the beginning, or "".
func (p *syncPlan) cutShort(end hostlist.OpenEnd) string {
	var last *syncedHost
	for _, h := range p.hosts {
		if h.listed != nil && h.listed.Line == end.Line {
			last = h
		}
	}
	if end.Text == "" || last == nil {
		return ""
	}
	if end.Column == "address" {
		return p.cutAddress(end.Text)
	}

	likely := p.likelyCells(end.Column, last)
	i := slices.IndexFunc(likely, func(value string) bool { return strings.HasPrefix(value, end.Text) })
	if i < 0 || slices.Contains(likely, end.Text) {
		return ""
	}
	return likely[i]
}

// likelyCells returns the values that a host's machine has in a column, or those of all hosts if the machine is new.
func (p *syncPlan) likelyCells(column string, host *syncedHost) []string {
	var own, all []string
	for _, h := range p.hosts {
		if h.old == nil {
			continue
		}
		value := cellOf(column, restored(h.old), p.old.GetEndpoints()[h.from])
		all = append(all, value)
		if machineOf(h.old) == machineOf(host.next) {
			own = append(own, value)
		}
	}

	if len(own) == 0 && column != "weight" { // a new machine may well get 1 beside 100
		return all
	}
	return own
}

// cellOf returns what a list would say about an endpoint in a column.
func cellOf(column string, e *endpointv3.LbEndpoint, group *endpointv3.LocalityLbEndpoints) string {
	switch column {
	case "port":
		return fmt.Sprint(socketOf(e).GetPortValue())
	case "weight":
		return fmt.Sprint(weightOf(e))
	case "locality_weight":
		return fmt.Sprint(group.GetLoadBalancingWeight().GetValue())
	case "hostname":
		return e.GetEndpoint().GetHostname()
	case "region":
		return group.GetLocality().GetRegion()
	case "zone":
		return group.GetLocality().GetZone()
	case "sub_zone":
		return group.GetLocality().GetSubZone()
	case "locality":
		return canonical.Locality(group.GetLocality())
	}
	for _, l := range labelsOf(e) {
		if l.column() == column {
			return l.textIn(e)
		}
	}
	return ""
}

// cutAddress returns an unlisted host whose address begins with the last word of the list, if that word names a new host.
func (p *syncPlan) cutAddress(lastWord string) string {
	names := func(h *syncedHost) bool { return h.address == lastWord || strings.HasPrefix(h.address, lastWord+":") }
	if !slices.ContainsFunc(p.hosts, func(h *syncedHost) bool { return h.old == nil && names(h) }) {
		return ""
	}
	for _, h := range p.hosts {
		if h.listed == nil && !names(h) && strings.HasPrefix(h.address, lastWord) {
			return h.address
		}
	}
	return ""
}
