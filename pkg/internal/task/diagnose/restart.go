package diagnose

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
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

// addRestart reports a proxy that restarted while it was observed.
func (a *auditor) addRestart() {
	stat := a.to.serverStat(uptime)
	a.add(Cause{
		Code: restarted, Effect: Possible, stage: atStartUp, proxy: a.proxy.Name,
		Message:  fmt.Sprintf("the proxy restarted %s, so its connections were closed, and no counter shows the requests that failed", a.period),
		Evidence: []Evidence{{File: a.proxy.fileOf("/stats"), Name: stat.Name, Value: stat.Value}},
		Fix:      "unless the restart was intended, read the log and the exit status of the previous process",
		gap:      Gap{What: "why the proxy restarted"},
	})
}
