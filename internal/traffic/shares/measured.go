package shares

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file puts counted requests beside the shares of a simulation, for status, why and access logs.

// Measured returns a row for each address among the endpoints of one cluster, in order. counts has the requests by address.
// Dropped requests are in no host's count, so the predictions are scaled to add up to 1.
func Measured(endpoints []simulate.Endpoint, counts map[string]uint64) []ObservedEndpoint {
	var requests uint64
	for _, n := range counts {
		requests += n
	}
	idle, busy, peak := map[string]float64{}, map[string]float64{}, map[string]float64{}
	served := 0.0
	for i := range endpoints {
		e := &endpoints[i]
		idle[e.Address] += e.Share
		busy[e.Address] += e.ShareUnderLoad()
		peak[e.Address] += e.HighestShare()
		served += e.Share
	}
	var rows []ObservedEndpoint
	for _, address := range slices.Sorted(maps.Keys(idle)) {
		row := ObservedEndpoint{
			Address:   address,
			Requests:  counts[address],
			Observed:  fraction(float64(counts[address]), float64(requests)),
			Predicted: fraction(idle[address], served),
			Highest:   fraction(peak[address], served),
		}
		if BusyDiffer(idle[address], busy[address]) {
			row.PredictedBusy = fraction(busy[address], served)
		}
		rows = append(rows, row)
	}
	return rows
}

func fraction(part, whole float64) float64 {
	if part == 0 {
		return 0
	}
	return min(1, part/whole)
}
