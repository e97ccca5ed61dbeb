//go:build e2e

package e2e

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/protobuf/types/known/durationpb"
)

// rolling returns three hosts, of which each step replaces one.
func rolling(step int) []string {
	var hosts []string
	for i := range 3 {
		hosts = append(hosts, fmt.Sprint("127.0.1.", 1+(step+i)%250))
	}
	return hosts
}

// correctServers start a control plane without a fault, and return the change that it makes ten times a second.
var correctServers = map[string]func(*plane) func(step int){
	"one version for all types": func(p *plane) func(int) {
		p.run()
		return func(step int) {
			p.edit("cart", func(c *clusterv3.Cluster) { c.ConnectTimeout = durationpb.New(time.Duration(1+step/3) * time.Second) })
			p.assign("cart", rolling(step)...).push(cds, eds)
		}
	},
	"delta with clusters that come and go": func(p *plane) func(int) {
		p.delta().run()
		return func(step int) {
			p.remove(fmt.Sprint("job", step/5-1)).add(fmt.Sprint("job", step/5), "127.0.0.3")
			p.assign("cart", rolling(step)...).push(cds, eds)
		}
	},
	"a maximum connection age": func(p *plane) func(int) {
		p.options = []grpc.ServerOption{grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionAge: 2 * time.Second, MaxConnectionAgeGrace: time.Second})}
		p.run().awaitCount("cluster_manager.cds.update_failure")
		return func(step int) { p.assign("cart", rolling(step)...).push(eds) }
	},
	"only changed assignments, in any order": func(p *plane) func(int) {
		assignments := cache.NewLinearCache(eds)
		p.must(assignments.UpdateResource("web", p.assignments["web"]))
		p.must(assignments.UpdateResource("cart", p.assignments["cart"]))
		p.source = &cache.MuxCache{
			Classify:      func(r *cache.Request) string { return fmt.Sprint(r.GetTypeUrl() == eds) },
			ClassifyDelta: func(r *cache.DeltaRequest) string { return fmt.Sprint(r.GetTypeUrl() == eds) },
			Caches:        map[string]cache.Cache{"true": assignments, "false": p.cache},
		}
		p.run()
		random := rand.New(rand.NewPCG(1, 2))
		return func(step int) {
			hosts := rolling(step)
			random.Shuffle(len(hosts), func(i, j int) { hosts[i], hosts[j] = hosts[j], hosts[i] })
			if err := assignments.UpdateResource("cart", p.assign("cart", hosts...).assignments["cart"]); err != nil {
				p.t.Error(err)
			}
		}
	},
}

func TestCorrectServersGetNoCause(t *testing.T) {
	for name, begin := range correctServers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPlane(t)
			change := begin(p)
			p.why().want(t, 0, "no cause found", "agrees with")
			watch := p.watch()
			watch.waitFor(t, `"event":"update"`)
			p.repeat(change)
			p.sendTraffic()
			for range 3 {
				p.why().want(t, 0, "no cause found")
				p.status().want(t, 0, "1 in sync")
			}
			wantNoFault(t, watch)
		})
	}
}

// wantNoFault checks the events of a watch in ndjson.
func wantNoFault(t *testing.T, watch *process) {
	t.Helper()
	for line := range strings.Lines(watch.output()) {
		if strings.Contains(line, `"code":`) || strings.Contains(line, `"event":"warning"`) {
			t.Errorf("watch reports a fault: %s", line)
		}
	}
}
