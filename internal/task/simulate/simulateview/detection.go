package simulateview

import (
	"cmp"
	"fmt"
	"time"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// detections has an entry for each cluster with unreachable endpoints.
func detections(r *simulate.Result) []simulate.Detection {
	return cmp.Or(r.Outcome, &simulate.Outcome{}).Detection
}

// detectionDelay is how long the slowest cluster takes to detect its unreachable endpoints: a time, and then a number of
// requests. The latter become a time too if the rate of one proxy is known.
func detectionDelay(r *simulate.Result) (delay time.Duration, requests float64) {
	for _, d := range detections(r) {
		if r.RPS > 0 && r.Fleet == nil {
			d.Seconds, d.Requests = d.Seconds+d.Requests/r.RPS, 0
		}
		delay = max(delay, time.Duration(min(d.Seconds, 1e9)*float64(time.Second)))
		requests = max(requests, d.Requests)
	}

	if delay > 0 {
		delay = max(delay.Round(time.Millisecond), time.Millisecond)
	}
	return delay, requests
}

// detectionPeriod says how long requests go to unreachable endpoints.
func detectionPeriod(r *simulate.Result) string {
	delay, requests := detectionDelay(r)
	if delay == 0 || requests > 0 {
		return "until detection"
	}
	return "for about " + delay.String()
}

// detectionMeans says what detects the unreachable endpoints, and how soon if detectionPeriod cannot.
func detectionMeans(r *simulate.Result) string {
	means := distinct(grouping.Map(detections(r), func(d simulate.Detection) string { return d.By }))
	delay, requests := detectionDelay(r)
	if requests == 0 {
		return phrase.And(means)
	}

	needed := fmt.Sprintf("%.0f requests to each proxy", max(requests, 1))
	if delay > 0 {
		needed = delay.String() + " and " + needed
	}
	return phrase.And(means) + ", which takes about " + needed
}
