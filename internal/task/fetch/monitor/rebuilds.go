package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// checkRebuilds looks at the clusters that a CDS response makes Envoy build, and forgets those that it removes.
func (w *Watcher) checkRebuilds(ev *xds.Event, before clusterSet) {
	for _, c := range ev.Clusters {
		built := w.held().byName[c.Name]
		isBuilt := built != nil && built != before.byName[c.Name] && built.message == c.Message
		isWatched := len(w.Names) == 0 || slices.Contains(w.Names, c.Service)
		if !isBuilt || !isWatched || w.Checker.named.Excludes(c.Message) {
			continue
		}

		var old *clusterv3.Cluster
		if built.isChanged {
			old = before.byName[c.Name].message
		}
		if fields := reorderedFields(old, c.Message); len(fields) > 0 && w.Checker.shows(cmp.Or(c.Service, c.Name)) {
			w.warnOnce(ev, CodeReordered, c.Name, cmp.Or(c.Service, c.Name), fmt.Sprintf("the server changed only the order within %s of cluster %q; "+
				"Envoy rebuilds the cluster and drains its connections", strings.Join(fields, ", "), c.Name))
		}
		w.awaitAssignment(ev, built)
	}

	for name := range before.byName {
		if w.held().byName[name] == nil {
			delete(w.current().timers, timerKey{CodeWarming, name})
		}
	}
}

// awaitAssignment starts a timer for a new version of a cluster, if Envoy would wait for its assignment without a timeout.
func (w *Watcher) awaitAssignment(ev *xds.Event, c *cluster) {
	name := c.message.GetName()
	r, key := w.current(), timerKey{CodeWarming, name}
	delete(r.timers, key)

	timeout := c.message.GetEdsClusterConfig().GetEdsConfig().GetInitialFetchTimeout()
	waitsForever := c.isWarming && timeout != nil && timeout.AsDuration() <= 0
	mayHaveComeFirst := len(w.Names) > 0 && !w.isAtRisk(c) // a named assignment does not wait for its cluster
	if !waitsForever || !r.streaming || mayHaveComeFirst {
		return
	}

	text := fmt.Sprintf("no assignment followed the new cluster %q, whose initial_fetch_timeout is 0s; Envoy has no such cluster until one does", name)
	if c.isChanged {
		text = fmt.Sprintf("no assignment followed the change of cluster %q, whose initial_fetch_timeout is 0s; "+
			"until one does, Envoy keeps the old settings and withholds its CDS ACK", name)
	}

	w.setTimer(key, timer{from: ev.Time, due: ev.Time.Add(grace), name: c.service, fire: func(out Event) {
		out.Kind, out.Version, out.Text = Stalled, ev.Version, text
		w.Emit(out)
	}})
}

// reorderedFields returns the fields that differ, if two versions of a cluster differ only in the order of their lists.
func reorderedFields(old, next *clusterv3.Cluster) []string {
	if old == nil || !proto.Equal(envoyapi.Normalized(old, sortLists), envoyapi.Normalized(next, sortLists)) {
		return nil
	}
	old, next = envoyapi.WithSortedExtensions(old), envoyapi.WithSortedExtensions(next)
	var fields []string
	for field, value := range next.ProtoReflect().Range {
		if !value.Equal(old.ProtoReflect().Get(field)) {
			fields = append(fields, string(field.Name()))
		}
	}
	return slices.Sorted(slices.Values(fields))
}

func sortLists(value protoreflect.Value) {
	list, ok := value.Interface().(protoreflect.List)
	if !ok {
		return
	}
	type item struct {
		key   string
		value protoreflect.Value
	}
	items := make([]item, list.Len())
	for i := range items {
		items[i] = item{list.Get(i).String(), list.Get(i)}
		if m, ok := items[i].value.Interface().(protoreflect.Message); ok {
			data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m.Interface())
			items[i].key = string(data)
		}
	}
	slices.SortFunc(items, func(a, b item) int { return strings.Compare(a.key, b.key) })
	for i, item := range items {
		list.Set(i, item.value)
	}
}
