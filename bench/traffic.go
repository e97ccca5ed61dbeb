package main

import "path/filepath"

// trafficRows compare the analyses that run many simulations with a single one.
func trafficRows(o options, p programs) []row {
	simulate := func(flags ...string) command {
		return append(command{p.edsctl, "simulate", filepath.Join(o.dir, "fleet.yaml"), "--name", "service"}, flags...)
	}
	diff := func(policy string) command {
		// diff exits with 1 when the sides differ.
		return command{"sh", "-c", `"$0" diff "$1-old.yaml" "$1-new.yaml"; test $? = 1`, p.edsctl, filepath.Join(o.dir, policy)}
	}
	inRepository := func(args ...string) command {
		return append(command{"sh", "-c", `edsctl=$(realpath "$0") && cd "$1" && shift && exec "$edsctl" "$@"`, p.edsctl, filepath.Join(o.dir, "repository")}, args...)
	}
	scaled := func(input string, flags ...string) command {
		return append(command{p.edsctl, "simulate", filepath.Join(o.dir, input+".yaml")}, flags...)
	}
	weighted := func(input string) command { return scaled(input, "--route", "example.com/", "--failures", "endpoint") }
	unequal := func(flags ...string) command { return append(scaled("fleet-unequal", "--name", "service"), flags...) }
	return []row{
		{name: "--routes on 5,000 routes to 20 maglev clusters, against round_robin", edsctl: scaled("many-routes-MAGLEV", "--routes"), baseline: scaled("many-routes-ROUND_ROBIN", "--routes"), bar: 2, maxMB: 500},
		{name: "--failures endpoint on 1,000 weighted clusters, against 100", edsctl: weighted("weighted-1000"), baseline: weighted("weighted-100"), bar: 15},
		{name: "--failures zone on 300 unequal zones, against 100", edsctl: scaled("zones-300", "--failures", "zone"), baseline: scaled("zones-100", "--failures", "zone"), bar: 9.1},
		{name: "--failures zone on 10,000 endpoints in 30 unequal zones, against simulate", edsctl: unequal("--failures", "zone"), baseline: unequal(), bar: 4.6},
		{name: "--fleet on 10,000 endpoints in 30 zones, against simulate", edsctl: simulate("--fleet"), baseline: simulate(), bar: 5},
		{name: "--failures endpoint on 10,000 endpoints in 30 zones, against simulate", edsctl: simulate("--failures", "endpoint"), baseline: simulate(), bar: 20},
		{name: "diff of 2,000 ring_hash clusters with 20 changed, against round_robin", edsctl: diff("RING_HASH"), baseline: diff("ROUND_ROBIN"), bar: 3},
		{name: "diff of 300 routes to 20 maglev clusters, against round_robin", edsctl: diff("routes-MAGLEV"), baseline: diff("routes-ROUND_ROBIN"), bar: 3},
		{
			name:   "diff --base with one changed file among 2,000, against validate",
			edsctl: inRepository("diff", "--base", "HEAD", "--max-shift", "10%"), baseline: inRepository("validate", "."), bar: 2.5,
		},
	}
}
