package retry

import "slices"

// FollowHash adds to attempts the retries of a share of the requests that have one hash. selection returns the host after
// a number of reselections. Every retry starts again at the first host, and the priority never changes.
func (p *Policy) FollowHash(hosts []Host, selection func(reselections uint32) int, share float64, attempts []float64) {
	var buffer [8]int
	host, tried, reselected := selection(0), buffer[:0], 0
	for retry := 0; retry < p.Retries && hosts[host].Dead; retry++ {
		tried = append(tried, host)
		for reselected < p.Reselections && slices.Contains(tried, host) {
			reselected++
			host = selection(uint32(reselected))
		}
		attempts[host] += share
	}
}
