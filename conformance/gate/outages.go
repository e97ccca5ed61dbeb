package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/edsctl/edsctl/internal/dev/outagecases"
)

// outageRequests is enough to meet a cluster that gets nine in ten of them, and both of its hosts.
const outageRequests = 20

func runOutages(ctx context.Context, o options) error {
	cases := outagecases.All()
	soundBefore := map[string]bool{} // by bootstrap

	var mismatches []error
	for i, c := range cases {
		dir := filepath.Join(o.dir, fmt.Sprint("outage-", i))
		if bootstrap := c.Old.Files["envoy.yaml"]; !soundBefore[bootstrap] {
			if lost, err := countLost(ctx, o.envoy, filepath.Join(dir, "old"), c.Old); err != nil || lost > 0 {
				return errors.Join(fmt.Errorf("%s: %d requests fail before the change", c.Name, lost), err)
			}
			soundBefore[bootstrap] = true
		}

		lost, err := countLost(ctx, o.envoy, filepath.Join(dir, "new"), c.New)
		if err != nil {
			return fmt.Errorf("%s: %w", c.Name, err)
		}
		if (lost > 0) != c.Lost {
			mismatches = append(mismatches, fmt.Errorf("%s: %d of %d requests fail", c.Name, lost, outageRequests))
		}
	}
	fmt.Printf("outages: Envoy confirms %d of %d\n", len(cases)-len(mismatches), len(cases))
	return errors.Join(mismatches...)
}

// countLost runs Envoy on one version of a case, and counts the requests that get no status 200.
func countLost(ctx context.Context, envoy, dir string, v outagecases.Version) (lost int, _ error) {
	if err := writeFiles(dir, v.Files); err != nil {
		return 0, err
	}
	stopHosts, err := startHosts(dir, v.Sockets...)
	if err != nil {
		return 0, err
	}
	defer stopHosts()

	p, err := startProxy(ctx, envoy, dir)
	if err != nil {
		return 0, err
	}
	defer p.Stop()

	for range outageRequests {
		newConnection := http.Header{"Connection": {"close"}} // so that a TCP proxy chooses a host each time
		response, _, err := get(ctx, p.client, http.MethodGet, "http://shop.example/", newConnection)
		if err != nil || response.StatusCode != http.StatusOK {
			lost++
		}
	}
	return lost, ctx.Err()
}
