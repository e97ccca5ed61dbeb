package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/live/source"
)

// serverStat returns a statistic of the whole process. In the Prometheus format, it looks like that of a filter without a prefix.
func (r reading) serverStat(name string) admindump.Stat {
	return cmp.Or(r.stats.Of(admindump.GlobalScope)[name], r.stats.Of(ofFilter)[name])
}

// restartedSince reports whether another process answered than at an earlier reading. Counters alone do not show that,
// because /reset_counters lowers them too.
func (r reading) restartedSince(earlier reading) bool {
	now, before := r.serverStat(uptime), earlier.serverStat(uptime)
	if now.IsZero() && before.IsZero() { // the gauge is 0 until the first flush of the statistics
		for name, scope := range earlier.stats[ofManager] {
			if r.stats[ofManager][name][received].Count() < scope[received].Count() {
				return true
			}
		}
	}
	return now.Name != "" && now.Count() < before.Count()
}

// record adds a reading after the first.
func (x *Observation) record(r reading) {
	x.restarted = r.restartedSince(x.first) || r.restartedSince(x.last)
	x.last = r
}

// beganBeforeProcess reports whether the Envoy is younger than the observation. In a crash loop, the new process may already
// have passed the statistics of the old one.
func (x *Observation) beganBeforeProcess(ctx context.Context, c *source.Client) bool {
	observed := x.last.taken.Sub(x.first.taken)
	if float64(x.last.serverStat(uptime).Count()) > observed.Seconds() {
		return false
	}
	running, err := c.Uptime(ctx)
	return err == nil && running+time.Second <= observed // the admin interface may not allow that page
}

// addRestart reports a proxy that restarted while it was observed.
func (a *auditor) addRestart() {
	evidence := Evidence{File: a.proxy.Name, Name: "/server_info uptime_all_epochs"}
	if stat := a.to.serverStat(uptime); stat.Name != "" {
		evidence = Evidence{File: a.proxy.fileOf("/stats"), Name: stat.Name, Value: stat.Value}
	}
	a.add(Cause{
		Code: restarted, Effect: Possible, stage: atStartUp, proxy: a.proxy.Name,
		Message:  fmt.Sprintf("the proxy restarted %s, so its connections were closed, and no counter shows the requests that failed", a.period),
		Evidence: []Evidence{evidence},
		Fix:      "unless the restart was intended, read the log and the exit status of the previous process",
		gap:      Gap{What: "why the proxy restarted"},
	})
}
