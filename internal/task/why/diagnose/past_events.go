package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// notePastEvents names the counters of earlier events if there is nothing but advice to report. The user may be asking about a
// problem that is over.
func (d *diagnosis) notePastEvents() {
	isAdvice := func(c *Cause) bool { return c.Effect == Warning && c.stage == atSetting }
	if !grouping.Every(d.Causes, isAdvice) {
		return
	}

	byStat := d.describePastEvents()
	var events []string
	for _, e := range pastEvents {
		events = append(events, byStat[e.stat]...)
	}
	if len(events) > 0 {
		d.note("past-events", "at some time since the start, %s", phrase.List(events, phrase.Few))
	}
}

// describePastEvents returns a phrase for each event that an examined cluster has counted, by statistic.
func (d *diagnosis) describePastEvents() map[string][]string {
	byStat := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(d.proxies)) {
		p := d.proxies[name]
		for _, cluster := range p.clusterNames(p.period.to) {
			if !d.examined[cluster] {
				continue
			}

			subject := fmt.Sprintf("cluster %q", cluster)
			if len(d.proxies) > 1 {
				subject += " of " + name
			}
			ofTraffic, ofUpdates := p.clusterCounts(cluster)[0].to, p.ClusterStats(cluster)
			for _, e := range pastEvents {
				if n := cmp.Or(ofTraffic[e.stat], ofUpdates[e.stat]).Count(); n > 0 {
					byStat[e.stat] = append(byStat[e.stat], fmt.Sprintf("%s %s (%s is %d)", subject, e.text, e.stat, n))
				}
			}
		}
	}
	return byStat
}
