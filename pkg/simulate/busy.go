package simulate

import (
	"cmp"
	"math"

	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
)

const shareRounding = 1e-9

// ShareUnderLoad returns BusyShare, or Share if the load makes no difference.
func (e *Endpoint) ShareUnderLoad() float64 { return cmp.Or(e.BusyShare, e.Share) }

// setShares sets Share, and BusyShare if it differs by more than a rounding error.
func (e *Endpoint) setShares(idle, busy float64) {
	e.Share, e.BusyShare, e.PeakShare = idle, 0, 0
	if math.Abs(busy-idle) > shareRounding*idle {
		e.BusyShare = busy
	}
}

// addShares adds the endpoint's shares in a fraction of the requests.
func (e *Endpoint) addShares(part *Endpoint, fraction float64) {
	hasPeak := e.PeakShare+fraction*part.PeakShare > 0
	peak := e.HighestShare() + fraction*part.HighestShare()
	e.setShares(e.Share+fraction*part.Share, e.ShareUnderLoad()+fraction*part.ShareUnderLoad())
	if hasPeak {
		e.PeakShare = peak
	}
}

// addBusyShares sets the shares under load. busy may be nil.
func (r *Result) addBusyShares(busy *envoy.Model) {
	if busy == nil {
		return
	}
	for i, share := range busy.SharesAt(nil, nil) {
		e := &r.Endpoints[i]
		e.setShares(e.Share, (1-r.Dropped)*share)
	}
	r.addPeakShares()
}
