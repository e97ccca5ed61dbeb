package main

import (
	"context"
	"io"
	"os"
)

// smallBootstrap has one HTTP listener and one cluster.
const smallBootstrap = "testdata/lint/route-cluster-unknown/good.yaml"

// footprint measures what linking the whole Envoy API and client-go costs: the size of the binary and the time of a short run.
func footprint(ctx context.Context, w io.Writer, o options, p programs) (missed int, err error) {
	if size := (row{name: "stripped binary, against 90 MB"}); o.wants(size.name) {
		info, err := os.Stat(p.edsctl)
		if err != nil {
			return 0, err
		}
		missed += size.print(w, "", float64(info.Size())/1e6, 90, "%.0f MB", 1)
	}
	r := row{name: "small bootstrap, against envoy --mode validate", bar: 0.5, knownMiss: 0.6}
	if !o.wants(r.name) {
		return missed, nil
	}
	if o.envoy == "" {
		r.skip(w)
		return missed, nil
	}
	r.edsctl = command{p.edsctl, "validate", smallBootstrap}
	r.baseline = command{o.envoy, "--mode", "validate", "--log-level", "error", "-c", smallBootstrap}
	more, err := measureWithRepeat(w, o, r.name, func(w io.Writer, o options) (int, error) { return r.measure(ctx, w, 10*o.runs) })
	return missed + more, err
}
