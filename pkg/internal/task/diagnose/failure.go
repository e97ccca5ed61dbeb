package diagnose

import "math"

// failingPercent is the share of the requests of a listener, or of a cluster that serves them, from which their failure has the
// effect requests_fail.
const failingPercent = 5

// cancellations counts the requests that clients gave up before a response began, among all that ended.
type cancellations struct{ n, total int64 }

// isStalled tells clients that time out from clients that lose interest, as a browser does when it leaves a page. It takes a
// quarter of all requests, or enough on hosts that leave half of theirs unanswered.
func (c cancellations) isStalled(hosts ...cancellations) bool {
	silent := sumOf(hosts, func(h cancellations) int64 {
		if h.n < several || 2*h.n < h.total {
			return 0
		}
		return h.n
	})
	return 4*c.n >= c.total || cancellations{min(silent, c.n), c.total}.areMany()
}

func (c cancellations) areMany() bool { return c.n > 0 && 100*c.n >= failingPercent*c.total }

const fixCancelled = "if the clients time out, find the requests that are slow; if they lose interest, nothing is wrong"

// effectOfFailures returns the effect of some failures among the requests or connections of one listener or cluster.
func effectOfFailures(failed, total uint64) Effect {
	if failed > 0 && 100*failed >= failingPercent*total {
		return Failing
	}
	return Warning
}

// effectOfShare is effectOfFailures for a predicted share.
func effectOfShare(share float64) Effect {
	const scale = 1e6 // rounding keeps a share that is exactly at the threshold from falling below it
	return effectOfFailures(uint64(math.Round(share*scale)), scale)
}
