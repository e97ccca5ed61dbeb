package simulate

import "math"

// peakMargin is how far a share may leave the range from idle to busy without being reported.
const peakMargin = 0.02

// HighestShare returns the largest share that the endpoint can have at any load.
func (e *Endpoint) HighestShare() float64 { return max(e.Share, e.BusyShare, e.PeakShare) }

// addPeakShares finds the hosts of a middle weight that exceed both of their shares at moderate load. The most that one can
// get is when the heavier hosts are already busy, and the lighter ones still idle.
func (r *Result) addPeakShares() {
	for _, set := range r.competingEndpoints() {
		for _, e := range set {
			if e.HighestShare() < peakMargin/2 { // which also bounds the work
				continue
			}
			total, relative := 0.0, 0.0
			for _, other := range set {
				total += other.Share
				relative += min(other.Share/e.Share, other.ShareUnderLoad()/e.ShareUnderLoad())
			}
			if peak := total / relative; peak > e.HighestShare()+peakMargin {
				e.PeakShare = peak
			}
		}
	}
}

// competingEndpoints returns the sets within which the load moves traffic: each group of endpoints that keeps its share, and
// the rest of each priority.
func (r *Result) competingEndpoints() (sets [][]*Endpoint) {
	var groups [][]*Endpoint
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if i == 0 || e.Group != r.Endpoints[i-1].Group {
			groups = append(groups, nil)
		}
		if e.Share > 0 {
			groups[len(groups)-1] = append(groups[len(groups)-1], e)
		}
	}
	rest := make([][]*Endpoint, len(r.Priorities))
	for _, group := range groups {
		gain := 0.0
		for _, e := range group {
			gain += e.ShareUnderLoad() - e.Share
		}
		if math.Abs(gain) < shareRounding {
			sets = append(sets, group)
		} else {
			rest[group[0].Priority] = append(rest[group[0].Priority], group...)
		}
	}
	return append(sets, rest...)
}
