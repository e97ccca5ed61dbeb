package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// addOutcome says what becomes of requests when endpoints refuse connections.
func (f *facts) addOutcome(r *simulate.Result) {
	o := r.Outcome
	if o == nil {
		return
	}
	color := unstyled
	if o.Failed > 0 {
		color = red
	}
	f.add(color, "outcome: %s of requests succeed, %s fail%s; %.2f attempts per request",
		phrase.PercentColumn(o.Success), phrase.PercentColumn(o.Failed), rate(o.Failed*r.RPS, r.RPS), o.AttemptsPerRequest)
	if o.BestCase {
		f.add(yellow, "this is the best case: concurrent retries are limited, so more requests fail unless hosts answer at once")
	}
	for _, d := range o.Detection {
		color = unstyled
		text := fmt.Sprintf("%d of %s detected", d.Detected, escape.Count(d.Unreachable, "unreachable host"))
		if d.Detected > 0 {
			text += " by " + d.By + " after about " + detectionTime(d, r)
		}
		if d.Detected < d.Unreachable {
			color = yellow
		}
		f.add(color, "%s", joinNonEmpty(": ", labelled("cluster", d.Cluster), text, d.Why))
	}
}

// detectionTime is a duration if the request rate of one proxy is known or does not matter.
func detectionTime(d simulate.Detection, r *simulate.Result) string {
	if r.RPS > 0 && r.Fleet == nil {
		d.Seconds, d.Requests = d.Seconds+d.Requests/r.RPS, 0
	}
	var duration, requests string
	if d.Seconds > 0 {
		duration = max(time.Duration(min(d.Seconds, 1e9)*float64(time.Second)).Round(time.Millisecond), time.Millisecond).String()
	}
	if d.Requests > 0 {
		requests = fmt.Sprintf("%.0f requests to each proxy", math.Max(d.Requests, 1))
	}
	return joinNonEmpty(" and ", duration, requests)
}

// attemptGrid lists the endpoints that get attempts, if retries or unreachable endpoints make that differ from the shares.
func attemptGrid(r *simulate.Result) grid {
	type endpoint = *simulate.Endpoint
	g := grid{title: "Load including retries, largest first"}
	if r.Outcome == nil || !slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Attempts > e.Share+1e-9 || e.Unreachable && e.Share > 0 }) {
		return g
	}
	loaded := slices.DeleteFunc(slices.Clone(r.Endpoints), func(e simulate.Endpoint) bool { return e.Attempts == 0 })
	slices.SortStableFunc(loaded, func(a, b simulate.Endpoint) int { return cmp.Compare(float32(b.Attempts), float32(a.Attempts)) })
	column := columnsOf(&g, loaded)
	column("endpoint", func(e endpoint) gridCell { return textCell(e.Address) })
	if len(r.Clusters) > 1 {
		column("cluster", func(e endpoint) gridCell { return textCell(e.Cluster) })
	}
	column("connections", func(e endpoint) gridCell {
		if isDead(e) {
			return textCell("refused").alertIf(true)
		}
		return textCell("accepted")
	})
	column("first attempts", func(e endpoint) gridCell { return shareCell(e.Share) })
	column("all attempts", func(e endpoint) gridCell { return numberCell(phrase.PercentColumn(e.Attempts), e.Attempts) })
	if r.RPS > 0 {
		column("attempts/s", func(e endpoint) gridCell { return numberCell(perSecond(e.Attempts*r.RPS), e.Attempts*r.RPS) })
	}
	return g
}
