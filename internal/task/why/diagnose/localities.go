package diagnose

import (
	"maps"
	"net"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

const (
	// leastMachines must fail in a locality for it to be blamed. Fewer are simply named.
	leastMachines = 4
	// mostElsewhere is the percentage of failing hosts in other localities at which a cluster has a problem of its own.
	mostElsewhere = 50
)

// localityOutage is a region, zone or sub-zone whose hosts fail while those of the same clusters elsewhere work.
type localityOutage struct {
	level, name       string
	inside, elsewhere census
	hasOthers         bool // other localities fail too, and are not counted in elsewhere
}

// locatedHost is a host of a running proxy, with what its counters and health say about it.
type locatedHost struct {
	hostCounts
	locality [3]string
	state    hostState
}

type hostState int

const (
	isIdle      hostState = iota // it is in service, but has had no request
	isWorking                    // it answers
	isFailing                    // it is in service, and its requests fail
	isUnhealthy                  // it was taken out of service, but not drained
)

// census counts hosts by their state.
type census [isUnhealthy + 1]int

func censusOf(hosts []locatedHost) (c census) {
	for _, h := range hosts {
		c[h.state]++
	}
	return c
}

func (c census) failed() int { return c[isFailing] + c[isUnhealthy] }

// working includes the idle hosts if the failures show in the health of hosts, which needs no requests.
func (c census) working(byHealth bool) int {
	if byHealth {
		return c[isWorking] + c[isIdle]
	}
	return c[isWorking]
}

func (c census) byHealth() bool { return c[isUnhealthy] > c[isFailing] }

func (c census) sample(byHealth bool) sample {
	return sample{int64(c.failed()), int64(c.failed() + c.working(byHealth))}
}

// outageOf returns the outage that explains the failures of a host, or nil. The proxy may be nil.
func (p *proxy) outageOf(cluster, address string) *localityOutage {
	if p == nil || p.period == nil {
		return nil
	}
	if p.period.outages == nil {
		p.period.outages = findOutages(p.period.locatedHosts())
	}
	return p.period.outages[[2]string{cluster, address}]
}

func (p *period) locatedHosts() (hosts []locatedHost) {
	for _, h := range p.hostsOf(slices.Sorted(maps.Keys(p.to.hosts))...) {
		l := h.status.GetLocality()
		located := locatedHost{hostCounts: h, locality: [...]string{l.GetRegion(), l.GetZone(), l.GetSubZone()}}
		switch attempts := h.attempts(nil); {
		case hoststatus.EffectiveHealth(h.status) == corev3.HealthStatus_UNHEALTHY:
			located.state = isUnhealthy
		case !h.inService:
			continue
		case attempts.reaches(failingPercent), h.ignored() > 0:
			located.state = isFailing
		case attempts.total > 0:
			located.state = isWorking
		}
		hosts = append(hosts, located)
	}
	return hosts
}

// findOutages returns the outage of each host that fails together with its locality, by cluster and address.
func findOutages(hosts []locatedHost) map[[2]string]*localityOutage {
	cluster := func(h locatedHost) string { return h.cluster }
	suspects := failingLocalities(hosts, 0)
	elsewhere := map[string]*census{} // the hosts of each cluster outside all suspects
	for _, own := range grouping.By(hosts, cluster) {
		elsewhere[own[0].cluster] = new(censusOf(own))
	}
	for _, h := range slices.Concat(suspects...) {
		elsewhere[h.cluster][h.state]--
	}

	outages := map[[2]string]*localityOutage{}
	for _, suspect := range suspects {
		o := newOutage(suspect)
		o.hasOthers = len(suspects) > 1
		var explained []locatedHost
		for _, own := range grouping.By(suspect, cluster) {
			others := elsewhere[own[0].cluster]
			if s := others.sample(o.inside.byHealth()); s.total == 0 || s.reaches(mostElsewhere) {
				continue
			}
			explained = append(explained, slices.DeleteFunc(own, func(h locatedHost) bool { return h.state < isFailing })...)
			for state, n := range others {
				o.elsewhere[state] += n
			}
		}

		if o.isConvincing(explained) {
			for _, h := range explained {
				outages[[2]string{h.cluster, h.address}] = o
			}
		}
	}
	return outages
}

// isConvincing reports whether enough machines fail, and too many for the failures elsewhere to explain by chance.
func (o *localityOutage) isConvincing(failing []locatedHost) bool {
	machines := grouping.By(failing, func(h locatedHost) string {
		ip, _, _ := net.SplitHostPort(h.address) // all Unix sockets are on one machine
		return ip
	})
	byHealth := o.inside.byHealth()
	chance := o.inside.sample(byHealth).chance(o.elsewhere.sample(byHealth).rate())
	return o.level != "" && len(machines) >= leastMachines && chance <= falseAlarmRate
}

// failingLocalities returns the hosts of the widest localities, from a level down, in which nearly all hosts fail.
func failingLocalities(hosts []locatedHost, level int) (found [][]locatedHost) {
	works := func(hosts []locatedHost) bool {
		c := censusOf(hosts)
		return !c.sample(c.byHealth()).reaches(nearlyAll)
	}
	for _, own := range grouping.By(hosts, func(h locatedHost) string { return h.locality[level] }) {
		zones := grouping.By(own, func(h locatedHost) string { return h.locality[1] })
		if !slices.ContainsFunc(zones, works) {
			found = append(found, own)
		} else if level+1 < len(own[0].locality) {
			found = append(found, failingLocalities(own, level+1)...)
		}
	}
	return found
}

// newOutage names the narrowest locality that has all the hosts. Its level is empty if there is none.
func newOutage(hosts []locatedHost) *localityOutage {
	o := &localityOutage{inside: censusOf(hosts)}
	var common [3]string
	for i, level := range []string{"region", "zone", "sub-zone"} {
		name := hosts[0].locality[i]
		if !grouping.Every(hosts, func(h locatedHost) bool { return h.locality[i] == name }) {
			break
		}
		common[i] = name
		if name != "" {
			o.level = level
		}
	}
	o.name = phrase.Locality(common[0], common[1], common[2])
	return o
}
