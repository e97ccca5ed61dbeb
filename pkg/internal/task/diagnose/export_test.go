package diagnose

import (
	"time"

	"github.com/edsctl/edsctl/pkg/internal/read/hoststatus"
)

// ObservationOf returns two readings, about two seconds apart, of the pages "stats.txt" and "clusters.txt".
func ObservationOf(before, after map[string]string) (*Observation, error) {
	var readings []reading
	for i, pages := range []map[string]string{before, after} {
		r := newReading([]byte(pages["stats.txt"]))
		r.taken = time.UnixMilli(int64(2004 * i))
		if text := pages["clusters.txt"]; text != "" {
			hosts, err := hoststatus.Parse([]byte(text))
			if err != nil {
				return nil, err
			}
			for _, cluster := range hosts.GetClusterStatuses() {
				r.addHosts(cluster.GetName(), cluster.GetHostStatuses())
			}
		}
		readings = append(readings, r)
	}
	return &Observation{first: readings[0], last: readings[1]}, nil
}

// Windows returns how many times the given length lies between the readings.
func (x *Observation) Windows(length time.Duration) int {
	return int(x.last.taken.Sub(x.first.taken) / length)
}

// Err returns why a reading failed.
func (x *Observation) Err() error { return x.err }
