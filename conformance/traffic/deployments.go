package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/dev/envoyrun"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// layout is a deployment spread over files. The trees stay shared with files, so a fault can still change them.
type layout struct {
	bootstrap, listener, routes, cluster, assignment tree
	files                                            map[string]tree // except the bootstrap
}

// faults are mistakes that Envoy may or may not tolerate, depending on which file they end up in.
var faults = []struct {
	name  string
	apply func(*layout)
}{
	{"no node", func(l *layout) { delete(l.bootstrap, "node") }},
	{"no node cluster", func(l *layout) { delete(l.bootstrap["node"].(tree), "cluster") }},
	{"unknown bootstrap field", func(l *layout) { l.bootstrap["stats_sink"] = tree{} }},
	{"unknown listener field", func(l *layout) { l.listener["filter_chain"] = tree{} }},
	{"unknown route field", func(l *layout) { l.routes["virtual_host"] = tree{} }},
	{"unknown cluster field", func(l *layout) { l.cluster["lb_polcy"] = "RANDOM" }},
	{"unknown assignment field", func(l *layout) { l.assignment["polcy"] = tree{} }},
	{"listener port", func(l *layout) { l.listener["address"] = loopback(70000) }},
	{"no domains", func(l *layout) { l.routes["virtual_hosts"] = []any{tree{"name": "all"}} }},
	{"zero timeout", func(l *layout) { l.cluster["connect_timeout"] = "0s" }},
	{"other assignment name", func(l *layout) { l.assignment["cluster_name"] = "other" }},
	{"host name", func(l *layout) {
		l.assignment["endpoints"] = []any{tree{"lb_endpoints": []any{endpoint("web.invalid", 80)}}}
	}},
	{"zero weight", func(l *layout) { l.assignment["endpoints"] = []any{tree{"load_balancing_weight": 0}} }},
	{"unknown local cluster", func(l *layout) { l.bootstrap["cluster_manager"] = tree{"local_cluster_name": "missing"} }},
	{"validated clusters", func(l *layout) { l.routes["validate_clusters"] = true }},
	{"default cluster validation", func(l *layout) { delete(l.routes, "validate_clusters") }},
}

// runDeployments compares verdicts on deployments of several files with a running Envoy, and the traffic of those without a
// fault. edsctl is given only the directory.
func runDeployments(ctx context.Context, o options) ([]outcome, error) {
	g := &generator{rng: rand.New(rand.NewPCG(o.seed, 14)), port: o.port}
	var outcomes []outcome
	var errs []error
	for i := range o.size {
		s := g.scenario("deployment-" + strconv.Itoa(i))
		l := g.layout(s)
		dir, err := filepath.Abs(filepath.Join(o.dir, s.name))
		if err != nil {
			return nil, err
		}
		sound := i%5 == 0
		if !sound {
			fault := pick(g, faults...)
			fault.apply(l)
			s.name += " (" + fault.name + ")"
		}
		if !strings.Contains(s.name, o.only) {
			continue
		}
		out := outcome{scenario: s, counts: map[string]int{}}
		if err := l.compare(ctx, o, dir, &out, sound); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", s.name, err))
		} else if sound {
			outcomes = append(outcomes, out)
		}
	}
	fmt.Printf("verdicts: deployments: %d deployments, %d disagree\n", o.size, len(errs))
	return outcomes, errors.Join(errs...)
}

// layout puts a scenario's listener, routes, cluster and assignment inline or into files of their own.
func (g *generator) layout(s *scenario) *layout {
	action := tree{"cluster": "web"}
	if s.match != nil {
		action["metadata_match"] = labels(s.match)
	}
	l := &layout{
		listener: listener([]any{tree{"match": tree{"prefix": "/"}, "route": action}}),
		cluster:  s.cluster, assignment: s.assignment, files: map[string]tree{},
	}
	source := func(name, message string, resource tree) tree {
		name += pick(g, ".json", ".yaml")
		resource["@type"] = "type.googleapis.com/envoy.config." + message
		l.files[name] = tree{"resources": []any{resource}}
		return tree{"path_config_source": tree{"path": "./" + name}}
	}
	node, static, dynamic := tree{"id": "edsctl", "cluster": "edsctl"}, tree{}, tree{}
	l.bootstrap = tree{"node": node, "admin": tree{"address": loopback(0)}, "static_resources": static, "dynamic_resources": dynamic}
	clusters := []any{}
	if g.chance(50) {
		node["locality"], l.bootstrap["cluster_manager"] = tree{"zone": pick(g, "a", "b")}, tree{"local_cluster_name": "local"}
		clusters = append(clusters, tree{"name": "local", "load_assignment": tree{"cluster_name": "local", "endpoints": g.groups(1, 4)}})
	}
	if g.chance(50) {
		runtime := tree{"upstream.healthy_panic_threshold": pick(g, 0, 90), "upstream.zone_routing.min_cluster_size": 1}
		l.bootstrap["layered_runtime"] = tree{"layers": []any{tree{"name": "static", "static_layer": runtime}}}
	}
	l.cluster["name"], l.assignment["cluster_name"] = "web", pick(g, "web", "web-service")
	if s.static {
		l.cluster["load_assignment"] = l.assignment
	} else {
		l.cluster["type"], l.cluster["eds_cluster_config"] = "EDS", tree{
			"service_name": l.assignment["cluster_name"], "eds_config": source("eds", "endpoint.v3.ClusterLoadAssignment", l.assignment),
		}
	}
	if s.static || g.chance(70) {
		dynamic["cds_config"] = source("cds", "cluster.v3.Cluster", l.cluster)
	} else {
		clusters = append(clusters, l.cluster)
	}
	static["clusters"] = clusters
	manager := l.listener["filter_chains"].([]any)[0].(tree)["filters"].([]any)[0].(tree)["typed_config"].(tree)
	l.routes = manager["route_config"].(tree)
	l.routes["name"], l.routes["validate_clusters"] = "routes", false
	if g.chance(50) {
		delete(manager, "route_config")
		manager["rds"] = tree{"route_config_name": "routes", "config_source": source("rds", "route.v3.RouteConfiguration", l.routes)}
	}
	if g.chance(50) {
		dynamic["lds_config"] = source("lds", "listener.v3.Listener", l.listener)
	} else {
		static["listeners"] = []any{l.listener}
	}
	return l
}

// compare writes the files to dir and fails if the verdicts differ. With traffic, it also fills in the outcome.
func (l *layout) compare(ctx context.Context, o options, dir string, out *outcome, traffic bool) error {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	for name, content := range l.files {
		if err := writeJSON(filepath.Join(dir, name), content); err != nil {
			return err
		}
	}
	if !traffic { // startEnvoy waits for a listener, even if Envoy rejects the one under test
		static := l.bootstrap["static_resources"].(tree)
		spare := listener([]any{})
		spare["name"] = "spare"
		listeners, _ := static["listeners"].([]any)
		static["listeners"] = append(listeners, spare)
	}
	address, stop, refusal := startEnvoy(ctx, o.envoy, dir, l.bootstrap)
	if refusal == nil {
		defer stop()
		refusal = rejectedUpdates(ctx, dir)
	}
	var report struct {
		Resources []struct {
			Verdicts struct {
				Envoy struct{ Verdict, Message string }
			}
		}
	}
	if err := runEdsctl(ctx, &report, "validate", dir, "--envoy-version", fmt.Sprint("1.", o.minor)); err != nil {
		return err
	}
	var predicted error
	for _, r := range report.Resources {
		if v := r.Verdicts.Envoy; v.Verdict != "accept" && v.Verdict != "not_applicable" {
			predicted = errors.New(v.Message)
		}
	}
	if (predicted == nil) != (refusal == nil) || traffic && refusal != nil {
		return fmt.Errorf("edsctl: %v; Envoy: %v", predicted, refusal)
	}
	if !traffic {
		return nil
	}
	args := []string{"simulate", dir, "--name", "web", "--envoy-version", fmt.Sprint("1.", o.minor)}
	for key, value := range out.scenario.match {
		args = append(args, "--metadata-match", fmt.Sprintf("%s=%q", key, value))
	}
	var simulation struct{ Results []*simulate.Result }
	if err := runEdsctl(ctx, &simulation, args...); err != nil {
		return err
	}
	if len(simulation.Results) != 1 {
		return fmt.Errorf("got %d results, want 1", len(simulation.Results))
	}
	out.expected = simulation.Results[0]
	if strings.Contains(out.expected.Policy, "weighted") {
		time.Sleep(1200 * time.Millisecond) // until the policy's first weight update
	}
	o.requests /= 4
	return out.send(address, "/", o, nil)
}

// rejectedUpdates returns the failure counters of the subscriptions of the Envoy in dir, or nil if all are zero.
func rejectedUpdates(ctx context.Context, dir string) error {
	admin, err := envoyrun.AdminOf(filepath.Join(dir, "envoy.json"))
	if err != nil {
		return err
	}
	if stats := get(ctx, admin, "/stats?usedonly&filter=update_(rejected|failure)$"); stats != "" {
		return errors.New(stats)
	}
	return nil
}

// runEdsctl runs a command and decodes its JSON output.
func runEdsctl(ctx context.Context, result any, args ...string) error {
	var stdout, stderr bytes.Buffer
	env := console.Env{
		Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" },
		UserConfigDir: func() (string, error) { return "", os.ErrNotExist },
	}
	if code := cli.Main(ctx, env, append(args, "--output", "json")); code > 1 {
		return fmt.Errorf("edsctl %s: exit code %d: %s", args[0], code, &stderr)
	}
	return json.Unmarshal(stdout.Bytes(), result)
}
