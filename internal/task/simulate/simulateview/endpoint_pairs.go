package simulateview

import (
	"net/netip"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// endpointKey finds the same endpoint in two results, whose clients may spell its address differently. The address tells
// those apart that one host name was resolved to.
type endpointKey struct {
	group, index      int
	cluster, resolved string
	isOnlyBefore      bool // the position is that before an edit
}

func keyOf(e *simulate.Endpoint) endpointKey {
	key := endpointKey{cluster: e.Cluster, group: e.Group, index: e.Index}
	if e.Name != "" {
		key.resolved = e.Address
	}
	return key
}

func keysOf(r *simulate.Result) []endpointKey {
	return grouping.Map(layout.PointersTo(r.Endpoints), keyOf)
}

// endpointIdentity is what an endpoint keeps when an edit changes its position.
type endpointIdentity struct {
	level
	locality simulate.LocalityID
	address  string
}

func identityOf(e *simulate.Endpoint) endpointIdentity {
	address := e.Address
	if parsed, err := netip.ParseAddrPort(address); err == nil {
		address = parsed.String()
	}
	return endpointIdentity{levelOf(e), e.Locality, address}
}

// keysBefore gives each endpoint of before the key that it has in after. Repeats of an address are paired in their order.
func keysBefore(before, after *simulate.Result, isEdited bool) []endpointKey {
	keys := keysOf(before)
	if !isEdited {
		return keys
	}

	unpaired := map[endpointIdentity][]endpointKey{}
	for _, e := range layout.PointersTo(after.Endpoints) {
		id := identityOf(e)
		unpaired[id] = append(unpaired[id], keyOf(e))
	}
	for i := range keys {
		id := identityOf(&before.Endpoints[i])
		if same := unpaired[id]; len(same) > 0 {
			keys[i], unpaired[id] = same[0], same[1:]
		} else {
			keys[i].isOnlyBefore = true
		}
	}
	return keys
}

// listedEndpoint is an endpoint of any column of a table.
type listedEndpoint struct {
	*simulate.Endpoint
	key      *endpointKey
	position int // in the first column that has it
	isAdded  bool
}

// removedHealth is shown as the health of an endpoint that an edit removes.
const removedHealth = "removed"

func isRemoved(e *simulate.Endpoint) bool { return e.Health == removedHealth }

// listEndpoints returns the endpoints of all columns, each once. Those that an edit removes come last.
func (t shareTable) listEndpoints() []listedEndpoint {
	described, before := layout.Partition(t, func(c column) bool { return !c.isBefore })
	columns := slices.Concat(described, before)

	all := make([]listedEndpoint, 0, len(columns[0].keys))
	for at, c := range columns {
		for i := range c.keys {
			e := listedEndpoint{Endpoint: &c.result.Endpoints[i], key: &c.keys[i], position: i}
			if !slices.ContainsFunc(columns[:at], func(earlier column) bool { return earlier.find(e) != nil }) {
				all = append(all, t.withEdit(e))
			}
		}
	}
	return all
}

// withEdit marks an endpoint that an edit adds or removes.
func (t shareTable) withEdit(listed listedEndpoint) listedEndpoint {
	e := listed.Endpoint
	if !listed.key.isOnlyBefore {
		first := t[0]
		listed.isAdded = first.precedesEdit && first.find(listed) == nil && listsCluster(first.result, e.Cluster)
		return listed
	}

	idle := &simulate.Endpoint{Cluster: e.Cluster, Address: e.Address, Priority: e.Priority, Locality: e.Locality, Health: removedHealth}
	if !listsCluster(t.main().result, e.Cluster) { // the endpoint remains, but the route no longer leads to it
		idle.Health, idle.Class, idle.Weight = e.Health, e.Class, e.Weight
	}
	listed.Endpoint = idle
	return listed
}

// listsCluster reports whether a result has the endpoints of a cluster. The name is empty for the result's only one.
func listsCluster(r *simulate.Result, name string) bool {
	if name == "" {
		return hasShares(r)
	}
	return slices.ContainsFunc(r.Clusters, func(c simulate.ClusterShare) bool { return c.Name == name })
}

// remark puts "added" before the reason for the share of a new endpoint.
func (e listedEndpoint) remark(reason string) string {
	if e.isAdded {
		return layout.JoinNonEmpty(", ", "added", reason)
	}
	return reason
}

func (e listedEndpoint) weightText() string {
	if isRemoved(e.Endpoint) {
		return ""
	}
	return strconv.FormatUint(uint64(e.Weight), 10)
}
