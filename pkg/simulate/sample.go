package simulate

import "math"

// inBatches splits Requests into batches and reports progress after each.
func (o *Options) inBatches(run func(requests int64)) {
	const batchSize = 1 << 20
	for left := o.Requests; left > 0; left -= batchSize {
		n := min(left, batchSize)
		run(n)
		if o.Progress != nil {
			o.Progress(n)
		}
	}
}

// addSamples writes what seeded requests gave each endpoint, in the order of the endpoints, beside its expected share.
func (r *Result) addSamples(counts []int64) {
	n := float64(r.Sample.Requests)
	samples := make([]Sampled, len(r.Endpoints))
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		samples[i] = Sampled{Requests: counts[i], SampledShare: float64(counts[i]) / n, StandardError: math.Sqrt(max(0, e.Share*(1-e.Share)) / n)}
		e.Sampled = &samples[i]
	}
}
