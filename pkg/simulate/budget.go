package simulate

import (
	"cmp"
	"sync/atomic"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// docs/reference/inputs.md#size-limits gives the total.
const (
	// maxTableEntries take a few seconds to build.
	maxTableEntries = 50_000_000
	// ordinaryEntries is a little more than the default Maglev tables of three priorities. The work for clusters with no more
	// than that is in proportion to the input, so a site may have any number of them.
	ordinaryEntries = 200_000
)

// Budget bounds the entries of the hash rings and Maglev tables that the simulations of a run build. The zero value is unspent,
// and it is safe for concurrent use. A nil Budget applies the limit to each simulation on its own.
type Budget struct{ spent atomic.Int64 }

// Check returns an lb.ErrLimit if the budget has no room for more entries. Check(0) tells whether a simulation was refused.
func (b *Budget) Check(entries int64) error {
	if b != nil {
		entries += b.spent.Load()
	}
	if entries > maxTableEntries {
		const format = "%w: the hash rings and Maglev tables of this run have at least %d entries in total, and the limit is %d"
		return hint.Errorf(format, lb.ErrLimit, entries, maxTableEntries)
	}
	return nil
}

func (b *Budget) spend(entries int64) error {
	if b == nil {
		return b.Check(entries)
	}
	b.spent.Add(charged(entries))
	return b.Check(0)
}

// charged returns how much of a budget one simulation of a cluster takes.
func charged(entries int64) int64 {
	if entries <= ordinaryEntries {
		return 0
	}
	return entries
}

// TableCost returns how much of a Budget the simulation of an assignment will take, without building a table.
func TableCost(r *eds.Resource, client diag.Client, o *Options) int64 {
	balancing := policy.ForEnvoy(clusterOf(r), cmp.Or(o.EnvoyVersion, envoyapi.NewestEnvoy))
	if client != diag.Envoy || balancing.Find("ring_hash", "maglev") == nil {
		return 0
	}

	in, err := plainInput(r, o)
	if err != nil {
		return 0 // the simulation reports it
	}
	model, err := envoy.Build(in)
	if err != nil {
		return 0
	}
	return charged(model.TableEntries())
}

// FailureTableCost returns how much room in a Budget one failure needs. It is simulated twice, but ordinary tables count only
// once, because an entry of theirs takes half as long.
func (r *Result) FailureTableCost() int64 { return r.tableEntries + charged(r.tableEntries) }

// buildModel returns Envoy's model once the budget has room for its tables.
func (s *run) buildModel(in envoy.Input) (*envoy.Model, error) {
	if s.o.SmallTables {
		in.Policy.Hash.MinimumRingSize = atMost(in.Policy.Hash.MinimumRingSize, lb.DefaultTableSize)
		in.Policy.Hash.MaximumRingSize = atMost(cmp.Or(in.Policy.Hash.MaximumRingSize, new(uint64(lb.DefaultMaximumRingSize))), lb.DefaultTableSize)
		in.Policy.Hash.TableSize = atMost(in.Policy.Hash.TableSize, lb.DefaultTableSize)
	}

	model, err := envoy.Build(in)
	if err != nil {
		return nil, err
	}
	return model, s.o.Budget.spend(model.TableEntries())
}

func atMost(size *uint64, limit uint64) *uint64 {
	if size != nil && *size > limit {
		return &limit
	}
	return size
}
