package simulateview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// level identifies a priority in a result that may span several clusters.
type level struct {
	cluster  string
	priority uint32
}

func levelOf(e *simulate.Endpoint) level { return level{e.Cluster, e.Priority} }

func isHealthy(e *simulate.Endpoint) bool { return e.Class == simulate.ClassHealthy }

// priorityMeans has the mean share of the live hosts in each priority. Standby hosts thus do not make the others look hot.
type priorityMeans map[level]float64

func meansOf(r *simulate.Result) priorityMeans {
	means, hosts := priorityMeans{}, map[level]float64{}
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Share > 0 && !scenario.IsDead(e) {
			means[levelOf(e)] += e.Share
			hosts[levelOf(e)]++
		}
	}
	for l := range means {
		means[l] /= hosts[l]
	}
	return means
}

// times returns the share of a host as a multiple of the mean of its priority.
func (m priorityMeans) times(e *simulate.Endpoint) float64 {
	if e.Share == 0 || scenario.IsDead(e) {
		return 0
	}
	return e.Share / m[levelOf(e)]
}

// compared returns a remark on a host's load, or "" if it is about the mean.
func (m priorityMeans) compared(e *simulate.Endpoint) string {
	const noticeable = 1.05
	if e == nil || m.times(e) < noticeable {
		return ""
	}
	return fmt.Sprintf("%.1f times the mean of its priority", m.times(e))
}

// hotness returns the largest multiple of a priority's mean, or 1 if that is not remarkable.
func hotness(r *simulate.Result) float64 {
	const remarkable = 3
	means, most := meansOf(r), 0.0
	for i := range r.Endpoints {
		most = max(most, means.times(&r.Endpoints[i]))
	}
	if most < remarkable {
		return 1
	}
	return most
}

// describeHottest names a host with its load.
func describeHottest(r *simulate.Result, h *simulate.HostLoad) string {
	var busiest *simulate.Endpoint // several clusters may list the address
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Address == h.Address && (busiest == nil || e.Share > busiest.Share) {
			busiest = e
		}
	}
	return layout.JoinNonEmpty(", ", h.Address, phrase.Share(h.Share), meansOf(r).compared(busiest))
}

// extremes names the hosts with the largest and the smallest share, among those that get requests. It is empty if their
// shares are equal.
func extremes(r *simulate.Result) string {
	var least, most *simulate.Endpoint
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if e.Share == 0 {
			continue
		}
		least, most = cmp.Or(least, e), cmp.Or(most, e)
		if e.Share > most.Share {
			most = e
		}
		if e.Share < least.Share {
			least = e
		}
	}
	if most == nil || most.Share-least.Share < report.RoundingError {
		return ""
	}
	largest := layout.JoinNonEmpty(", ", most.Address, phrase.Share(most.Share), meansOf(r).compared(most))
	return fmt.Sprintf("largest share: %s; smallest share: %s, %s", largest, least.Address, phrase.Share(least.Share))
}

// servingEndpoints returns the endpoints that get requests.
func servingEndpoints(r *simulate.Result) []*simulate.Endpoint {
	serving, _ := layout.Partition(layout.PointersTo(r.Endpoints), func(e *simulate.Endpoint) bool { return e.Share > 0 })
	return serving
}

// lacksHealth reports whether a result has hosts, and neither the input nor a what-if says how any of them is.
func lacksHealth(r *simulate.Result) bool {
	isStated := func(e simulate.Endpoint) bool { return e.Health != "UNKNOWN" || e.Unreachable }
	return len(r.Endpoints) > 0 && !slices.ContainsFunc(r.Endpoints, isStated)
}

// unhealthyCounts counts the hosts that are not healthy by their status.
func unhealthyCounts(r *simulate.Result) string {
	others, _ := layout.Partition(layout.PointersTo(r.Endpoints), func(e *simulate.Endpoint) bool { return e.Health != "HEALTHY" && e.Health != "UNKNOWN" })
	counts := grouping.Map(layout.GroupBy(others, func(e *simulate.Endpoint) string { return e.Health }), func(same []*simulate.Endpoint) string {
		return fmt.Sprintf("%d %s", len(same), same[0].Health)
	})
	return layout.Labelled("not healthy:", layout.JoinNonEmpty(", ", counts...))
}

// BusyTitle heads the column of the shares under load.
const BusyTitle = "under load"

// rateRange returns the rate of a share, and that under load if it differs.
func rateRange(idle, busy, rps float64) string {
	if !shares.BusyDiffer(idle, busy) {
		return phrase.RateColumn(idle * rps)
	}
	return phrase.RateColumn(idle*rps) + " to " + phrase.RateColumn(busy*rps)
}
