package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

// runGRPCAggregates compares aggregate clusters over random members with grpc-go.
func runGRPCAggregates(ctx context.Context, o options) ([]outcome, error) {
	return runRoutedGRPC(ctx, o, func(g *generator, i, refused int) *routedScenario {
		return g.grpcAggregateScenario(fmt.Sprintf("grpc-aggregate-%03d", i), refused)
	})
}

// runGRPCRoutes compares random route tables with grpc-go.
func runGRPCRoutes(ctx context.Context, o options) ([]outcome, error) {
	return runRoutedGRPC(ctx, o, func(g *generator, i, _ int) *routedScenario {
		return g.routeScenario(fmt.Sprintf("grpc-route-%03d", i), true)
	})
}

func runRoutedGRPC(ctx context.Context, o options, generate func(g *generator, i, refused int) *routedScenario) (outcomes []outcome, err error) {
	servers, err := startGRPCServers()
	if err != nil {
		return nil, err
	}
	defer servers.stop()
	g := &generator{rng: rand.New(rand.NewPCG(o.seed, 4)), port: servers.port}
	for i := range o.size {
		s := generate(g, i, servers.refused)
		if !strings.Contains(s.name, o.only) {
			continue
		}
		if err := s.publish(servers.control); err != nil {
			return outcomes, fmt.Errorf("%s: %w", s.name, err)
		}
		got, err := s.compare(ctx, o, "grpc-go", 10000, func(p probe, out *outcome) error { return p.call(ctx, servers.control, out) })
		outcomes = append(outcomes, got...)
		if err != nil {
			return outcomes, err
		}
	}
	return outcomes, nil
}

// publish serves the scenario over xDS: static clusters become EDS clusters, and each host gets a listener.
func (s *routedScenario) publish(control *controlPlane) error {
	for _, c := range s.clusters {
		cluster, err := message(c, &clusterv3.Cluster{})
		if err != nil {
			return err
		}
		if cla := cluster.GetLoadAssignment(); cla != nil {
			useEDS(cluster)
			if err := control.add(cluster.GetName(), cla); err != nil {
				return err
			}
		}
		if err := control.add(cluster.GetName(), cluster); err != nil {
			return err
		}
	}
	for _, p := range s.probes {
		l, err := message(tree{"name": p.host, "api_listener": tree{"api_listener": s.proxy}}, &listenerv3.Listener{})
		if err != nil {
			return err
		}
		if err := control.add(p.host, l); err != nil {
			return err
		}
	}
	return nil
}

// call repeats the probe as an RPC on a new channel.
func (p probe) call(ctx context.Context, control *controlPlane, out *outcome) error {
	conn, err := control.dial(p.host)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	for _, h := range p.headers {
		name, value, _ := strings.Cut(h, ": ")
		ctx = metadata.AppendToOutgoingContext(ctx, name, value)
	}
	if err := p.warmUp(ctx, conn, out); err != nil {
		return err
	}
	for range out.requests {
		got, err := invoke(ctx, conn, p.path)
		if err != nil {
			return err
		}
		out.counts[got]++
	}
	return nil
}

// warmUp makes uncounted RPCs until the channel has connected to the endpoints with a sizeable share, or time runs out.
func (p probe) warmUp(ctx context.Context, conn *grpc.ClientConn, out *outcome) error {
	waiting := map[string]bool{}
	for _, e := range out.expected.Endpoints {
		if e.Share > 0.005 {
			waiting[e.Address] = true
		}
	}
	for i, end := 0, time.Now().Add(5*time.Second); i < out.requests/10 || len(waiting) > 0 && time.Now().Before(end); i++ {
		got, err := invoke(ctx, conn, p.path)
		if err != nil {
			return err
		}
		delete(waiting, got)
	}
	return nil
}
