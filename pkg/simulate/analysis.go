package simulate

// Fleet describes the traffic of all callers together.
type Fleet struct {
	Callers []Caller `json:"callers"`
	// CrossZone is the fraction of all requests that reach an endpoint outside the caller's zone.
	CrossZone float64 `json:"cross_zone"`
	// Matrix has an entry for each pair of zones with traffic between them.
	Matrix  []ZoneFlow `json:"matrix"`
	Hottest *HostLoad  `json:"hottest"` // nil if no endpoint receives requests
}

// Caller stands for all proxies in one locality.
type Caller struct {
	Locality  LocalityID `json:"locality"`
	File      string     `json:"file"`       // the input that these callers use
	Share     float64    `json:"share"`      // fraction of all requests that they send
	CrossZone float64    `json:"cross_zone"` // fraction of their own requests that leave their zone
	ZoneAware ZoneAware  `json:"zone_aware"`
}

// ZoneFlow is the fraction of all requests that go from one zone to another. SubZone is always empty.
type ZoneFlow struct {
	From  LocalityID `json:"from"`
	To    LocalityID `json:"to"`
	Share float64    `json:"share"`
}

// HostLoad is the traffic to one address, summed over all clusters that list it.
type HostLoad struct {
	Address string  `json:"address"`
	Share   float64 `json:"share"`
	Rate    float64 `json:"rate,omitempty"`
	// RelativeToMean is Share divided by the mean of the live hosts in the priorities that receive traffic.
	RelativeToMean float64 `json:"relative_to_mean"`
}

// Failure is the outcome when one zone, region, priority or endpoint fails.
type Failure struct {
	Name   string `json:"name"`   // "zone eu/a", "priority 0", "10.0.0.1:80"
	Failed int    `json:"failed"` // number of endpoints that fail
	// Equivalent lists other endpoints whose failure has the same outcome.
	Equivalent []string `json:"equivalent,omitempty"`

	Lost     float64 `json:"lost"`               // fraction of requests that find no endpoint
	ToDead   float64 `json:"to_dead"`            // fraction sent to failed or unhealthy endpoints, as in panic mode
	Untraced float64 `json:"untraced,omitempty"` // see Result.Untraced
	// FailReported and FailUnreported are the Outcome.Failed if the client is told of the failure, and if it has only its
	// own detection.
	FailReported   float64 `json:"fail_reported"`
	FailUnreported float64 `json:"fail_unreported"`

	Hottest    *HostLoad `json:"hottest"`    // the busiest survivor; nil if none receives requests
	Overloaded int       `json:"overloaded"` // number of survivors above Capacity.RPS
}

// Capacity compares the load of each host with a limit.
type Capacity struct {
	RPS        float64   `json:"rps"`        // per host
	Hottest    *HostLoad `json:"hottest"`    // before any of Result.Failures
	Overloaded int       `json:"overloaded"` // number of hosts above RPS, before any of Result.Failures
}
