package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// outcome is what a scenario came to.
type outcome struct {
	scenario *scenario
	expected *simulate.Result
	requests int
	counts   map[string]int
	wrong    []string      // keys that went elsewhere, with both endpoints
	attempts *attemptTally // set if the outcome is judged instead of the shares
	inFlight int           // set if requests overlap
	noted    bool          // a note names the field that the scenario sets, so the prediction may differ
}

// runClusters drives batch after batch. Each has its own Envoy, because node, local cluster and runtime belong to the process.
func runClusters(ctx context.Context, o options) ([]outcome, error) {
	var all []outcome
	for _, b := range batches(o, o.port) {
		if b.keep(o.only); len(b.scenarios) == 0 {
			continue
		}
		b.minor = o.minor
		outcomes, err := b.drive(ctx, o)
		if err != nil {
			return all, err
		}
		all = append(all, outcomes...)
	}
	return all, nil
}

// drive runs a batch through one Envoy.
func (b *batch) drive(ctx context.Context, o options) ([]outcome, error) {
	dir, err := filepath.Abs(filepath.Join(o.dir, b.name))
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	keys := make([]string, o.keys)
	for i := range keys {
		keys[i] = "key-" + strconv.Itoa(i)
	}
	outcomes := make([]outcome, len(b.scenarios))
	for i, s := range b.scenarios {
		var asked []string
		if s.hash {
			asked = keys
		}
		outcomes[i] = outcome{scenario: s, counts: map[string]int{}}
		if outcomes[i].expected, err = b.predict(s, asked); err != nil {
			return nil, err
		}
	}
	address, stop, err := b.start(ctx, o.envoy, dir)
	if err != nil {
		return nil, err
	}
	// client_side_weighted_round_robin balances by the weights of the assignment until its first update, after a second.
	time.Sleep(1200 * time.Millisecond)
	for i := range outcomes {
		if err := outcomes[i].send(address, "/"+strconv.Itoa(i), o, keys); err != nil {
			return nil, fmt.Errorf("%s: %w\n%s", outcomes[i].scenario.name, err, stop())
		}
	}
	stop()
	return outcomes, nil
}

func (out *outcome) send(address, path string, o options, keys []string) error {
	out.requests = o.requests
	key := strconv.Itoa
	if out.scenario.hash {
		out.requests, key = len(keys), func(i int) string { return keys[i] }
	}
	ahead := 32
	if out.expected.Unavailable+out.expected.Dropped > 0 {
		ahead = 1
	}
	return send(address, out.requests, ahead, path, key, func(i int, got string) {
		out.counts[got]++
		if !out.scenario.hash || got == dropped {
			return
		}
		want := out.expected.Keys[i].Address
		if want == "" {
			want = unavailable
		}
		if got != want {
			out.wrong = append(out.wrong, fmt.Sprintf("%s went to %s, predicted %s", keys[i], got, want))
		}
	})
}

// start runs Envoy with the batch and waits for its listener; stop ends it and returns its log.
func (b *batch) start(ctx context.Context, binary, dir string) (address string, stop func() (log string), err error) {
	bootstrap, err := b.bootstrap(dir)
	if err != nil {
		return "", nil, err
	}
	return startEnvoy(ctx, binary, dir, bootstrap)
}

// startEnvoy writes a bootstrap to dir/envoy.json, runs Envoy with it and returns the address of its first listener.
func startEnvoy(ctx context.Context, binary, dir string, bootstrap tree, args ...string) (address string, stop func() (log string), err error) {
	config := filepath.Join(dir, "envoy.json")
	if err := writeJSON(config, bootstrap); err != nil {
		return "", nil, err
	}
	p, err := envoyrun.Start(ctx, binary, dir, config, "warning", args...)
	if err != nil {
		return "", nil, err
	}
	stop = func() string {
		p.Stop()
		return p.Log()
	}
	err = p.WaitFor(30*time.Second, func() bool {
		if admin := p.Admin(); admin != "" {
			address = listenerAddress(ctx, admin)
		}
		return address != ""
	})
	if err == nil {
		return address, stop, nil
	}
	if log := stop(); errors.Is(err, envoyrun.ErrNotReady) && strings.Contains(log, "listener init for listener") {
		err = fmt.Errorf("%w without a listener:\n%s", envoyrun.ErrExited, log)
	}
	return "", nil, err
}

func writeJSON(path string, value any) error {
	text, err := json.MarshalIndent(value, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}
