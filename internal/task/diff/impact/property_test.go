package impact

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/dev/fieldchange"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/pkg/eds"
)

func bootstrapMessage(t *testing.T) *bootstrapv3.Bootstrap {
	b := eds.NewLoader(eds.Options{}).Load("envoy.yaml", []byte(bootstrapText(t)), true).Bootstraps()[0]
	for _, c := range b.Clusters {
		b.Message.StaticResources.Clusters = append(b.Message.StaticResources.Clusters, c.Message)
	}
	return b.Message
}

func TestEveryChangedFieldIsReported(t *testing.T) {
	t.Parallel()
	base, before := bootstrapMessage(t), fileSet{"envoy.yaml": bootstrapText(t)}
	// These can change without a change of meaning: Envoy ignores total_weight and the names of static layers, and an empty
	// message equals a missing one for the others.
	meaningless := regexp.MustCompile(`\.total_weight$|layers\[\d\]\.name$|^cluster_manager$|load_assignment\.policy$`)
	seeds := uint64(testsample.Count(50, 250))
	if testing.Short() { // the race detector makes each comparison about ten times slower
		seeds = 25
	}
	var compared uint64
	for seed := range seeds {
		changed, path := fieldchange.Changer{
			Rand:  rand.New(rand.NewPCG(seed, 0)),
			Allow: func(string, protoreflect.FieldDescriptor) bool { return true },
			Text:  func(_ protoreflect.FieldDescriptor, old string) string { return old + "x" },
		}.Change(base)
		data, err := protojson.Marshal(changed)
		if err != nil || meaningless.MatchString(path) { // an empty Value has no JSON form
			continue
		}
		compared++
		report := compareFiles(t, before, fileSet{"envoy.json": string(data)})
		changes := changesOf(slices.Concat(report.Results, report.Other))
		if len(changes) == 0 {
			t.Errorf("seed %d: a change of %s is not reported", seed, path)
		}
		for _, c := range changes {
			if c.File == "" || c.Effect == "" {
				t.Errorf("seed %d: a change of %s has no file or no effect: %+v", seed, path, c)
			}
		}
	}
	if compared < seeds*4/5 {
		t.Errorf("only %d of %d changes were compared", compared, seeds)
	}
}

func TestRewritingIsNoChange(t *testing.T) {
	t.Parallel()
	before := fileSet{"envoy.yaml": bootstrapText(t)}
	unordered := []protoreflect.Name{"clusters", "listeners", "endpoints", "lb_endpoints", "virtual_hosts", "domains"}
	for seed := range uint64(20) {
		rng, rewritten := rand.New(rand.NewPCG(seed, 0)), proto.Message(bootstrapMessage(t))
		for range 20 {
			fieldchange.Visit(rewritten, func(_ string, m protoreflect.Message) bool {
				f := m.Descriptor().Fields().ByName(unordered[rng.IntN(len(unordered))])
				if f == nil || !m.Has(f) || m.Descriptor().Name() == "WeightedCluster" {
					return false
				}
				list := m.Mutable(f).List()
				rng.Shuffle(list.Len(), func(i, j int) {
					a, b := list.Get(i), list.Get(j)
					list.Set(i, b)
					list.Set(j, a)
				})
				return true
			})
		}
		data, err := protojson.MarshalOptions{
			UseProtoNames: rng.IntN(2) == 0, UseEnumNumbers: rng.IntN(2) == 0, EmitDefaultValues: rng.IntN(2) == 0, Multiline: rng.IntN(2) == 0,
		}.Marshal(rewritten)
		must(t, err)
		report := compareFiles(t, before, fileSet{"proxy/envoy.json": string(data)})
		if changes := changesOf(slices.Concat(report.Results, report.Other)); len(changes) > 0 {
			t.Errorf("seed %d: %+v", seed, changes)
		}
	}
}
