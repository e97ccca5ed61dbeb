// Package hostload models an update of one cluster or subset: which hosts a running Envoy keeps or has yet to check, how
// much more each host has to serve, and whether more requests fail.
package hostload

import (
	"math"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// DefaultLimit is the highest factor of routine changes, such as draining one of two hosts.
const DefaultLimit = 2.0

// Load is what a change does to one host. Shares are of the requests that its cluster or subset serves, after drops.
type Load struct {
	Address string `json:"address"`
	// Factor is After divided by Usual.
	Factor float64 `json:"factor"`
	Before float64 `json:"before"`
	After  float64 `json:"after"`
	// Usual is the larger of Before and the former average of the serving hosts in the host's locality, or in its cluster
	// if that locality had no traffic. For a route or an aggregate cluster, it is at least the former average weighted by requests.
	Usual float64 `json:"usual"`

	name    string // Address, without the port if that is not needed to identify the host
	isLocal bool   // the average is that of the host's locality
}

// Exceeds reports whether the factor is above a limit. Exactly the limit is allowed.
func (l Load) Exceeds(limit float64) bool { return l.Factor > limit }

// Highest returns the first load with the highest factor among the hosts that serve requests afterwards. ok is false if either
// version serves nothing, or sends requests to a DNS name, which stands for an unknown number of hosts.
func Highest(before, after *simulate.Result) (highest Load, ok bool) {
	return highestAbove(0, before, after)
}

// HighestAcross is Highest for requests that are divided among subsets or the members of an aggregate cluster. Many of those
// hosts may have been almost idle, so each may grow to the former average weighted by requests, which is the sum of the
// squares of the old shares.
func HighestAcross(before, after *simulate.Result) (highest Load, ok bool) {
	was, _ := servingHosts(before)
	weightedAverage := 0.0
	for _, h := range was {
		weightedAverage += h.share * h.share
	}
	return highestAbove(weightedAverage, before, after)
}

func highestAbove(leastUsual float64, before, after *simulate.Result) (highest Load, ok bool) {
	was, positions := servingHosts(before)
	now, _ := servingHosts(after)
	if len(was) == 0 || len(now) == 0 {
		return Load{}, false
	}

	sums := map[locality]float64{}
	counts := map[locality]int{}
	for _, h := range was {
		sums[h.locality] += h.share
		counts[h.locality]++
	}

	machine := ""
	for _, h := range now {
		average := 1 / float64(len(was))
		if n := counts[h.locality]; n > 0 {
			average = sums[h.locality] / float64(n)
		}

		l := Load{Address: h.address, After: h.share, name: h.address}
		if i, served := positions[h.address]; served {
			l.Before = was[i].share
		}
		l.Usual = max(l.Before, average, leastUsual)
		l.isLocal = counts[h.locality] > 0 && average >= leastUsual*(1-negligible)
		l.Factor = math.Round(l.After/l.Usual*1e4) / 1e4 // a Maglev table cannot divide its slots exactly
		if l.Factor > highest.Factor {
			highest = l
			machine = h.machine
		}
	}

	if !slices.ContainsFunc(now, func(h servingHost) bool { return h.machine == machine && h.address != highest.Address }) {
		highest.name = machine
	}
	return highest, true
}

// locality includes the priority, because a standby that takes a trickle says nothing about the hosts that it backs up.
type locality struct {
	priority uint32
	id       simulate.LocalityID
}

type servingHost struct {
	address, machine string
	locality         locality
	share            float64
}

// servingHosts returns the hosts that get requests, with shares that add up to 1, or nil if any of them is a DNS name.
func servingHosts(r *simulate.Result) (hosts []servingHost, positions map[string]int) {
	positions = make(map[string]int, len(r.Endpoints))
	hosts = make([]servingHost, 0, len(r.Endpoints))
	total := 0.0
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if e.Share <= 0 {
			continue
		}
		machine, isDNSName := machineOf(e.Address)
		if isDNSName {
			return nil, nil
		}
		position, seen := positions[e.Address]
		if !seen { // a STATIC cluster keeps copies of an address
			position = len(hosts)
			positions[e.Address] = position
			hosts = append(hosts, servingHost{address: e.Address, machine: machine, locality: locality{e.Priority, e.Locality}})
		}
		hosts[position].share += e.Share
		total += e.Share
	}
	for i := range hosts {
		hosts[i].share /= total
	}
	return hosts, positions
}

// UsesDNSNames reports whether any request goes to a DNS name, so that there are no load factors.
func UsesDNSNames(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool {
		_, isDNSName := machineOf(e.Address)
		return isDNSName && e.Share > 0
	})
}

// machineOf returns an address without its port. Pipes and internal addresses have none.
func machineOf(address string) (machine string, isDNSName bool) {
	machine, _, err := net.SplitHostPort(address)
	if err != nil || strings.ContainsAny(address, "/@") {
		return address, false
	}
	_, err = netip.ParseAddr(machine)
	return machine, err != nil
}
