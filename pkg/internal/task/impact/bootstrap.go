package impact

import (
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// compareBootstraps compares everything in the bootstraps of a pair but their listeners and clusters.
func (c *routeComparer) compareBootstraps(p proxyPair) {
	before, after := c.was.bootstrapOf(p.Old), c.now.bootstrapOf(p.New)
	was, now := c.was.places[before], c.now.places[after]
	r := newResult("bootstrap", was.file, now.file)

	hasBoth := before != nil && after != nil
	hasNeither := before == nil && after == nil
	switch {
	case hasNeither || !includesEnvoy(clientsOfProxies(p)):
	case hasBoth && (c.hasServedSide() || c.was.isFullDump() != c.now.isFullDump()):
		c.skip("one side has it only as context", "the bootstrap")
	case hasBoth:
		r.Changes = append(r.Changes, c.bootstrapChanges(p, before, after)...)
	case !c.whole():
		c.skip("only one side has it", "the bootstrap")
	case before == nil:
		r.Changes = []diff.Change{c.located(diff.Change{Kind: kindFile, Text: "added", Effect: diff.Computed}, was, now)}
	default:
		r.Changes = []diff.Change{c.located(diff.Change{Kind: kindFile, Text: "removed", Effect: diff.Computed}, was, now)}
		r.addReason(newReason(reasonRemoved, was.file, r.Changes[0], "the bootstrap is removed").forReview("no proxy still starts from it"))
	}
	c.add(r)
}

// bootstrapChanges lists the differences between two bootstraps, except those that are listed with a cluster.
func (c *routeComparer) bootstrapChanges(p proxyPair, before, after *bootstrapv3.Bootstrap) (changes []diff.Change) {
	skip := []string{"StaticResources.listeners", "StaticResources.clusters", "RuntimeLayer.static_layer"}
	if c.was.dumped(p.Old) || c.now.dumped(p.New) { // Envoy describes its build in the node
		skip = append(skip, "Node.user_agent_name", "Node.user_agent_build_version", "Node.extensions")
	}
	if hasOnlyStaticLayers(before) && hasOnlyStaticLayers(after) { // only the resulting values matter
		skip = append(skip, "LayeredRuntime.layers")
	}

	was, now := c.was.places[before], c.now.places[after]
	old, current := c.alignSecrets(p, before, after)
	for _, d := range protodiff.Compare(comparableBootstrap(old), comparableBootstrap(current), skip...) {
		change := c.changeOf(diff.Bootstrap, &d, was, now)
		movesNode := d.Through("node") && d.Through("locality")
		affectsZones := movesNode || d.Through("local_cluster_name")
		if affectsZones && p.New.Complete() {
			change.Effect = diff.Computed
		} else if d.Through("node") && c.was.dumped(p.Old) && c.now.dumped(p.New) { // they show what each node was sent
			change.Effect = diff.NoEffect
		}
		changes = append(changes, change)
	}

	changes = append(changes, c.runtimeChanges(p, now.field("layered_runtime"))...)
	return slices.DeleteFunc(changes, c.listedWithCluster)
}

// bootstrapRemoved reports whether a whole proxy is gone, which is one reason for the gate and not one for each part.
func (c *comparison) bootstrapRemoved(p proxyPair) bool {
	isGone := p.New == nil && c.was.bootstrapOf(p.Old) != nil
	comparesBootstraps := c.comparesAll() && includesEnvoy(clientsOfProxies(p))
	return isGone && c.whole() && comparesBootstraps
}

// outlivesProxy reports whether a file that a removed bootstrap loaded is still there, so that what it holds is not removed.
func (c *comparison) outlivesProxy(p proxyPair, file string) bool {
	if !c.bootstrapRemoved(p) || file == p.Old.Bootstrap.File {
		return false
	}
	_, err := c.now.Tree.Stat(c.samePath(file))
	return err == nil
}

// clusterOutlivesProxy is outlivesProxy for the cluster of an old resource.
func (c *comparison) clusterOutlivesProxy(old *eds.Resource) bool {
	return old.Cluster != nil && c.outlivesProxy(c.proxiesOf(old), old.Cluster.File)
}

// alignSecrets redacts both messages if only one is from a config dump, in which Envoy has hidden the secrets.
func (c *routeComparer) alignSecrets(p proxyPair, before, after proto.Message) (was, now proto.Message) {
	if c.was.isFullDump() != c.now.isFullDump() {
		was, now = source.AsInFullDump(before), source.AsInFullDump(after)
		if !proto.Equal(was, before) || !proto.Equal(now, after) {
			c.skip("fetch hides them", "secrets, the values of headers and the settings of unknown types")
		}
		return was, now
	}

	if c.was.dumped(p.Old) == c.now.dumped(p.New) {
		return before, after
	}
	if !redact.Applied(before) && !redact.Applied(after) {
		return before, after
	}

	c.skip("a config dump hides them", "secrets and the values of headers")
	return redact.Message(before), redact.Message(after)
}

// withContainers returns a shallow copy of a message in which the named fields are set. They only group other settings, so
// an empty one equals a missing one.
func withContainers(m proto.Message, names ...protoreflect.Name) proto.Message {
	out := envoyapi.ShallowCopy(m).ProtoReflect()
	for _, name := range names {
		out.Mutable(out.Descriptor().Fields().ByName(name))
	}
	return out.Interface()
}

func comparableBootstrap(m proto.Message) proto.Message {
	return withContainers(m, "static_resources", "dynamic_resources", "cluster_manager", "node", "layered_runtime")
}

func hasOnlyStaticLayers(b *bootstrapv3.Bootstrap) bool {
	isDynamic := func(l *bootstrapv3.RuntimeLayer) bool { return l.GetStaticLayer() == nil }
	return !slices.ContainsFunc(b.GetLayeredRuntime().GetLayers(), isDynamic)
}

// runtimeChanges compares the values of the runtime keys, which can be spelled in several ways and override each other.
func (c *routeComparer) runtimeChanges(p proxyPair, at place) (changes []diff.Change) {
	was, now := p.Old.Bootstrap.Runtime(), p.New.Bootstrap.Runtime()
	for _, d := range protodiff.Compare(&structpb.Struct{Fields: was}, &structpb.Struct{Fields: now}) {
		key := d.NewPath[0].Name
		change := diff.Change{Kind: diff.Bootstrap, Field: "runtime key " + key, Old: d.Old, New: d.New, Effect: diff.NotComputed}
		isSimulated := p.New.Complete() && slices.Contains(simulate.RuntimeKeys(), key)
		if isSimulated || p.New.routesRead(key) {
			change.Effect = diff.Computed
		} else if fieldclass.RuntimeKey(key) == fieldclass.Irrelevant {
			change.Effect = diff.NoEffect
		}
		changes = append(changes, c.located(change, place{}, at.join(runtimePath(p.New, key))))
	}
	return changes
}

// runtimePath returns the path of a key in the last static layer that has it, written with dots or nested.
func runtimePath(p *proxy, key string) diag.Path {
	for i, layer := range slices.Backward(p.Bootstrap.Message.GetLayeredRuntime().GetLayers()) {
		path, object, name := diag.Path{}.Field("layers").Index(i).Field("static_layer"), layer.GetStaticLayer(), ""
		for part := range strings.SplitSeq(key, ".") {
			name += part
			if value := object.GetFields()[name]; value != nil {
				path, object, name = path.Key(name), value.GetStructValue(), ""
			} else {
				name += "."
			}
		}
		if name == "" {
			return path
		}
	}
	return nil
}

// routesRead reports whether a runtime key sets a route's fraction or weights, whose effect the route shows.
func (p *proxy) routesRead(key string) bool {
	for _, ch := range p.Chains() {
		for _, host := range ch.Config.GetVirtualHosts() {
			for _, r := range host.GetRoutes() {
				prefix := r.GetRoute().GetWeightedClusters().GetRuntimeKeyPrefix()
				setsWeight := prefix != "" && strings.HasPrefix(key, prefix+".")
				setsFraction := r.GetMatch().GetRuntimeFraction().GetRuntimeKey() == key
				if setsWeight || setsFraction {
					return true
				}
			}
		}
	}
	return false
}

// listedWithCluster reports whether a change of a bootstrap is already shown with a cluster whose traffic it moves.
func (c *routeComparer) listedWithCluster(change diff.Change) bool {
	return change.Effect == diff.Computed && slices.ContainsFunc(c.report.Results, func(r *Result) bool {
		i := slices.IndexFunc(r.Changes, func(shown diff.Change) bool {
			return shown.Kind == diff.Bootstrap && shown.File == change.File && strings.HasPrefix(change.Field, shown.Field)
		})
		if i >= 0 {
			r.Changes[i].Line = change.Line
		}
		return i >= 0
	})
}
