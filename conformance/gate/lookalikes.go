package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
	"github.com/edsctl/edsctl/internal/dev/gatecases"
)

const generatedAssignment = `resources:
- "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
  cluster_name: %s
  endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: 1.sock}}}}]}]
`

func runLookalikes(ctx context.Context, o options) error {
	cases, err := gatecases.All()
	if err != nil {
		return err
	}

	var mismatches []error
	for i, c := range cases {
		dir := filepath.Join(o.dir, fmt.Sprint("lookalike-", i))
		before, after := c.Bootstraps()
		wasServed, oldErr := serves(ctx, o.envoy, filepath.Join(dir, "old"), before, c)
		isServed, err := serves(ctx, o.envoy, filepath.Join(dir, "new"), after, c)
		if err := errors.Join(oldErr, err); err != nil {
			return fmt.Errorf("%s: %w", c.Name, err)
		}
		if !wasServed || isServed == c.Lost {
			mismatches = append(mismatches, fmt.Errorf("%s: served before: %t, after: %t", c.Name, wasServed, isServed))
		}
	}
	fmt.Printf("lookalikes: Envoy confirms %d of %d\n", len(cases)-len(mismatches), len(cases))
	return errors.Join(mismatches...)
}

// serves reports whether Envoy starts with a bootstrap, and answers the request of a case with status 200.
func serves(ctx context.Context, envoy, dir, bootstrap string, c gatecases.Case) (bool, error) {
	files := map[string]string{"envoy.yaml": bootstrap}
	for _, cluster := range c.Generated {
		files[cluster+".yaml"] = fmt.Sprintf(generatedAssignment, cluster)
	}
	if err := writeFiles(dir, files); err != nil {
		return false, err
	}

	stopHosts, err := startHosts(dir, "1.sock", "2.sock")
	if err != nil {
		return false, err
	}
	defer stopHosts()

	p, err := startProxy(ctx, envoy, dir)
	switch {
	case errors.Is(err, envoyrun.ErrExited):
		return false, ctx.Err()
	case err != nil:
		return false, err
	}
	defer p.Stop()

	response, _, err := get(ctx, p.client, c.Request.Method, "http://shop.example"+c.Request.Path, c.Request.Headers)
	return err == nil && response.StatusCode == http.StatusOK, err
}
