package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// growthBar is how many times more ten times the input may cost.
const growthBar = 15

// growthRow compares the CPU time of a command on an input with that on a tenth of it.
type growthRow struct {
	name         string
	size         int
	files        func(size, hosts int) map[string]string // hosts is the size of the first cluster
	args         command
	checksMemory bool
}

func growth(ctx context.Context, w io.Writer, o options, p programs) (missed int, err error) {
	gate := command{"diff", "--base", "HEAD", "--gate", "harm"}
	drain := command{"edit", ".", "--all", "drain", "zone=zone-0", "--dry-run"}
	for _, r := range []growthRow{
		{name: "growth: the gate on 200 filter chains that share their routes, against 20", size: 200, files: chainsWithSharedRoutes, args: gate, checksMemory: true},
		{name: "growth: the gate on 200 gRPC targets that share their routes, against 20", size: 200, files: targetsWithSharedRoutes, args: gate, checksMemory: true},
		{name: "growth: the gate on 500 routed subsets in one cluster, against 50", size: 500, files: routedSubsets, args: gate, checksMemory: true},
		{name: "growth: the gate on 5,000 routed subsets in one cluster, against 500", size: 5000, files: routedSubsets, args: gate},
		{name: "growth: validate on 5,000 routed subsets in one cluster, against 500", size: 5000, files: routedSubsets, args: command{"validate", "."}},
		{name: "growth: the gate on 400 reordered routes, against 40", size: 400, files: reorderedRoutes, args: gate},
		{name: "growth: edit --all that drains a zone in 500 files, against 50", size: 500, files: clustersWithEDSFiles, args: drain},
		{name: "growth: validate on 200 Kustomize overlays, against 20", size: 200, files: overlays, args: command{"validate", "."}},
		{name: "growth: the gate on 200 Kustomize overlays, against 20", size: 200, files: overlays, args: gate},
		{name: "growth: validate on 300 environments that repeat their names, against 30", size: 300, files: environments, args: command{"validate", "."}},
		{name: "growth: the gate on 300 environments that repeat their names, against 30", size: 300, files: environments, args: gate},
		{name: "growth: validate on 180 tied proxies and folders of hosts, against 18", size: 180, files: tiedProxies, args: command{"validate", "."}},
		{name: "growth: why on a bootstrap with 1,500 routes, against 150", size: 1500, files: staticRoutes, args: command{"why", "."}},
	} {
		if !o.wants(r.name) {
			continue
		}
		more, err := measureWithRepeat(w, o, r.name, func(w io.Writer, o options) (int, error) { return r.measure(ctx, w, o, p) })
		if err != nil {
			return missed, err
		}
		missed += more
	}
	return missed, nil
}

func (r growthRow) measure(ctx context.Context, w io.Writer, o options, p programs) (missed int, err error) {
	edsctl, err := filepath.Abs(p.edsctl)
	if err != nil {
		return 0, err
	}
	large := filepath.Join(o.dir, "growth")
	small := filepath.Join(o.dir, "growth-tenth")
	if err := errors.Join(r.write(ctx, large, r.size), r.write(ctx, small, r.size/10)); err != nil {
		return 0, err
	}

	in := func(dir string) command { return slices.Concat(command{"env", "-C", dir, edsctl}, r.args) }
	a, b, err := compare(ctx, o.runs, in(large), in(small))
	if err != nil {
		return 0, err
	}

	missed = row{name: r.name}.print(w, ", CPU time", a.cpu, b.cpu, "%.4g s", growthBar)
	if r.checksMemory {
		missed += row{name: r.name}.print(w, ", peak memory", a.bytes/(1<<20), b.bytes/(1<<20), "%.0f MiB", growthBar)
	}
	return missed, nil
}

// write commits the input, and then adds a host to its first cluster.
func (r growthRow) write(ctx context.Context, dir string, size int) error {
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("remove the previous input: %w", err)
	}
	return errors.Join(commitTree(ctx, dir, r.files(size, usualHosts)), writeTree(dir, r.files(size, usualHosts+1)))
}
