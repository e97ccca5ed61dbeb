package shares

import (
	"fmt"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file reads the shares under load from a simulation, so that every command shows and words them alike.

// BusyRemedy says how to make the shares independent of the load.
const BusyRemedy = "active_request_bias: {default_value: 0, runtime_key: bias} keeps the weights exact"

// BusyDiffer reports whether a share changes enough under load to show both: by a tenth of a point, or of its value.
func BusyDiffer(idle, busy float64) bool {
	return math.Abs(busy-idle) > min(0.001, idle/10)
}

// BusyVisible reports whether the two shares of any endpoint differ. r may be nil.
func BusyVisible(r *simulate.Result) bool { return mostAffected(r) != nil }

// mostAffected returns the endpoint whose share grows by the largest factor, among those whose shares Differ, or nil.
func mostAffected(r *simulate.Result) (most *simulate.Endpoint) {
	if r == nil {
		return nil
	}
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if !BusyDiffer(e.Share, e.ShareUnderLoad()) {
			continue
		}
		if most == nil || e.BusyShare/e.Share > most.BusyShare/most.Share {
			most = e
		}
	}
	return most
}

// BusySummary describes the endpoint that the load affects most. It is empty unless the difference is visible.
func BusySummary(r *simulate.Result) string {
	e := mostAffected(r)
	if e == nil {
		return ""
	}
	text := e.Address + " gets " + BusyRange(e.Share, e.BusyShare)
	if i := slices.IndexFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.PeakShare > 0 }); i >= 0 {
		middle := &r.Endpoints[i]
		text += fmt.Sprintf("; %s can get up to %s at moderate load, which is more than when idle or fully loaded", middle.Address, percent(middle.PeakShare))
	}
	return text + "; " + BusyRemedy
}

// BusyRange returns a phrase such as "1% when idle, up to 9.1% under load".
func BusyRange(idle, busy float64) string {
	direction := "up"
	if busy < idle {
		direction = "down"
	}
	return fmt.Sprintf("%s when idle, %s to %s under load", percent(idle), direction, percent(busy))
}

// percent has one decimal, and more near none and all.
func percent(share float64) string {
	if share > 0.01 && share < 0.99 {
		share = math.Round(share*1000) / 1000
	} else if share > 0.001 && share < 0.01 {
		share = math.Round(share*10000) / 10000
	}
	return phrase.Percent(share)
}

// WhenBusy returns a copy of a result in which each endpoint's Share is that under load. No other figure is changed.
func WhenBusy(r *simulate.Result) *simulate.Result {
	busy := new(*r)
	busy.Endpoints = slices.Clone(r.Endpoints)
	for i := range busy.Endpoints {
		e := &busy.Endpoints[i]
		e.Share = e.ShareUnderLoad()
	}
	return busy
}
