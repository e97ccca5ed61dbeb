package shares

import (
	"cmp"
	"math"
)

// This file compares the requests that hosts received with their predicted shares.

// ObservedCluster compares the requests that one proxy sent to one cluster with the prediction.
type ObservedCluster struct {
	Source   string  `json:"source"`
	Cluster  string  `json:"cluster"`
	Seconds  float64 `json:"seconds"`
	Requests uint64  `json:"requests"`
	// CountsConnections is set if the counts are of the new connections of a TCP proxy.
	CountsConnections bool `json:"counts_connections,omitempty"`
	// Untested says why no endpoint is flagged, whatever its share.
	Untested  string             `json:"untested,omitempty"`
	Endpoints []ObservedEndpoint `json:"endpoints"`
}

// ObservedEndpoint holds shares of the requests that reached any endpoint of the cluster.
type ObservedEndpoint struct {
	Address   string  `json:"address"`
	Requests  uint64  `json:"requests"`
	Observed  float64 `json:"observed"`
	Predicted float64 `json:"predicted"`
	// PredictedBusy is the prediction under load, if it differs. Any share between the two is expected.
	PredictedBusy float64 `json:"predicted_busy,omitempty"`
	Highest       float64 `json:"-"`        // at any load; a host of a middle weight can exceed both predictions
	Deviates      bool    `json:"deviates"` // by more than sampling error
}

// nearestPrediction returns the expected share that is closest to the observed one.
func (e *ObservedEndpoint) nearestPrediction() float64 {
	busy := cmp.Or(e.PredictedBusy, e.Predicted)
	low, high := min(e.Predicted, busy), max(e.Predicted, busy, e.Highest)
	return min(max(e.Observed, low), high)
}

// Prediction formats the predicted share, or the range from the idle to the busy one.
func (e *ObservedEndpoint) Prediction(format func(share float64) string) string {
	if e.PredictedBusy == 0 {
		return format(e.Predicted)
	}
	return format(e.Predicted) + " to " + format(e.PredictedBusy)
}

// Balancer is how a cluster chooses hosts.
type Balancer struct {
	Policy  string
	Hashes  bool
	Subsets bool
}

// Limits returns why requests cannot be tested against the predicted shares, or else what that test assumes. Both may be empty.
func (b Balancer) Limits() (untested, assumption string) {
	switch {
	case b.Subsets:
		return "the shares of subsets depend on the metadata of the requests", ""
	case b.Hashes:
		return "the shares of " + b.Policy + " depend on the hash keys of the requests", ""
	case b.Policy != "round_robin" && b.Policy != "random":
		return "", "the prediction for " + b.Policy + " assumes that all hosts are equally fast"
	}
	return "", ""
}

// falseAlarmRate bounds the chance that a run flags any endpoint although all predictions are right.
const falseAlarmRate = 0.001

// FlagDeviations applies the Chernoff bound: n random requests stray as far as observed with a probability of at most
// 2 exp(-n KL(observed, predicted)). Unlike a normal approximation, this also holds for few requests and tiny shares.
func FlagDeviations(observations []*ObservedCluster) {
	tests := 0
	for _, o := range observations {
		tests += len(o.Endpoints)
	}
	limit := math.Log(2 * float64(tests) / falseAlarmRate)
	term := func(observed, predicted float64) float64 {
		if observed == 0 {
			return 0
		}
		return observed * math.Log(observed/predicted)
	}
	for _, o := range observations {
		for i := range o.Endpoints {
			e := &o.Endpoints[i]
			predicted := e.nearestPrediction()
			divergence := term(e.Observed, predicted) + term(1-e.Observed, 1-predicted)
			e.Deviates = o.Untested == "" && float64(o.Requests)*divergence > limit
		}
	}
}
