package simulate

import (
	"errors"
	"fmt"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

func ringOf(size int) string {
	return fmt.Sprintf("lb_policy: RING_HASH, ring_hash_lb_config: {minimum_ring_size: %d}", size)
}

func maglevOf(size int) string {
	return fmt.Sprintf(`load_balancing_policy: {policies: [{typed_extension_config: {name: maglev, typed_config: {
  "@type": type.googleapis.com/envoy.extensions.load_balancing_policies.maglev.v3.Maglev, table_size: %d}}}]}`, size)
}

func TestLargeTableIsALimitAndNoRejection(t *testing.T) {
	t.Parallel()
	const prime = 8_388_617
	large := firstCluster(t, memberYAML("s", "HH", maglevOf(prime), ""))
	if _, err := FromResource(large, diag.Envoy, nil); !errors.Is(err, lb.ErrLimit) {
		t.Errorf("got error %v", err)
	}
	if r, err := FromResource(large, diag.Envoy, &Options{SmallTables: true}); err != nil || r.tableEntries != lb.DefaultTableSize {
		t.Errorf("with small tables: got %+v and error %v", r, err)
	}

	for health, c := range map[string]struct {
		size       int
		isAccepted bool
	}{"H": {prime, true}, "HH": {prime + 1, false}} {
		r, err := FromResource(firstCluster(t, memberYAML("s", health, maglevOf(c.size), "")), diag.Envoy, nil)
		if err != nil || r.Accepted() != c.isAccepted {
			t.Errorf("%s with %d entries: got %+v and error %v", health, c.size, r, err)
		}
	}
}

func TestBudgetCountsOnlyLargeTables(t *testing.T) {
	t.Parallel()
	const size = 2 * ordinaryEntries
	ordinary := firstCluster(t, memberYAML("s", "HH", "lb_policy: MAGLEV", ""))
	large := firstCluster(t, memberYAML("s", "HH", ringOf(size), ""))
	o := &Options{Budget: &Budget{}}
	o.Budget.spent.Store(maxTableEntries - size)

	if free, cost := TableCost(ordinary, diag.Envoy, o), TableCost(large, diag.Envoy, o); free != 0 || cost != size {
		t.Errorf("got costs of %d and %d", free, cost)
	}
	if _, err := FromResource(large, diag.Envoy, o); err != nil {
		t.Errorf("the last ring that fits: %v", err)
	}
	if _, err := FromResource(ordinary, diag.Envoy, o); err != nil {
		t.Errorf("an ordinary table: %v", err)
	}
	if _, err := FromResource(large, diag.Envoy, o); !errors.Is(err, lb.ErrLimit) || o.Budget.Check(0) == nil {
		t.Errorf("one ring too many: got error %v, and then %v", err, o.Budget.Check(0))
	}
}

func TestSweepIsRefusedBeforeItsFirstStep(t *testing.T) {
	t.Parallel()
	const size = 2 * ordinaryEntries
	large := firstCluster(t, memberYAML("s", "HH", ringOf(size), ""))
	all, err := selector.Parse("all")
	if err != nil {
		t.Fatal(err)
	}

	o := &Options{Budget: &Budget{}}
	o.Budget.spent.Store(maxTableEntries - 3*size)
	_, _, err = RunSweep(inEnvoy(large), o, all)
	if left := maxTableEntries - o.Budget.spent.Load(); !errors.Is(err, lb.ErrLimit) || left != 2*size {
		t.Errorf("got error %v with %d entries left", err, left)
	}
}
