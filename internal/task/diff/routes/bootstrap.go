package routes

import (
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// compareBootstraps compares everything in the bootstraps of a pair but their listeners and clusters.
func (c *Comparer) compareBootstraps(p match.ProxyPair) {
	before, after := c.Old.BootstrapOf(p.Old), c.New.BootstrapOf(p.New)
	was, now := c.Old.Places[before], c.New.Places[after]
	r := result.New("bootstrap", was.File, now.File)

	hasBoth := before != nil && after != nil
	hasNeither := before == nil && after == nil
	switch {
	case hasNeither || !match.IncludesEnvoy(match.ClientsOfProxies(p)):
	case hasBoth && (c.HasServedSide() || isFullDump(c.Old.Side) != isFullDump(c.New.Side)):
		c.Skip("one version comes from a source that does not show all of it", "the bootstrap")
	case hasBoth:
		r.Changes = append(r.Changes, c.bootstrapChanges(p, before, after)...)
	case !c.BothWhole():
		c.Skip("only one version has it", "the bootstrap")
	case before == nil:
		r.Changes = []diff.Change{c.Located(diff.Change{Kind: result.KindFile, Text: "added", Effect: diff.Computed}, was, now)}
	default:
		r.Changes = []diff.Change{c.Located(diff.Change{Kind: result.KindFile, Text: "removed", Effect: diff.Computed}, was, now)}
		reason := result.NewReason(result.ReasonRemoved, was.File, r.Changes[0], "the bootstrap is removed")
		r.AddReason(reason.ForReview("no proxy still starts from it"))
	}
	c.Add(r)
}

// bootstrapChanges lists the differences between two bootstraps, except those that are listed with a cluster.
func (c *Comparer) bootstrapChanges(p match.ProxyPair, before, after *bootstrapv3.Bootstrap) (changes []diff.Change) {
	skip := []string{"StaticResources.listeners", "StaticResources.clusters", "RuntimeLayer.static_layer"}
	if c.Old.IsDumped(p.Old) || c.New.IsDumped(p.New) { // Envoy describes its build in the node
		skip = append(skip, "Node.user_agent_name", "Node.user_agent_build_version", "Node.extensions")
	}
	if hasOnlyStaticLayers(before) && hasOnlyStaticLayers(after) { // only the resulting values matter
		skip = append(skip, "LayeredRuntime.layers")
	}

	was, now := c.Old.Places[before], c.New.Places[after]
	areRunning := c.Old.IsDumped(p.Old) && c.New.IsDumped(p.New)
	old, current := c.alignSecrets(p, before, after)
	for _, d := range protodiff.Compare(comparableBootstrap(old), comparableBootstrap(current), skip...) {
		change := measure.ChangeOf(c.Comparison, diff.Bootstrap, &d, was, now)
		movesNode := d.Through("node") && d.Through("locality")
		affectsZones := movesNode || d.Through("local_cluster_name")
		if affectsZones && p.New.Complete() {
			change.Effect = diff.Computed
		} else if d.Through("node") && areRunning { // they show what each node was sent
			change.Effect = diff.NoEffect
		} else if movesAdmin(&d, before) && !areRunning { // two proxies on one host cannot have the same address
			change.Effect = diff.NotComputed
		}
		changes = append(changes, change)
	}

	changes = append(changes, c.runtimeChanges(p, now.Field("layered_runtime"))...)
	return slices.DeleteFunc(changes, c.listedWithCluster)
}

// movesAdmin reports whether a difference takes the admin interface from its address. It serves no requests itself, but
// readiness probes use it, and whoever reaches it controls the proxy.
func movesAdmin(d *protodiff.Difference, before *bootstrapv3.Bootstrap) bool {
	isOfAddress := d.Name() == "admin" || strings.HasPrefix(d.Name()+".", "admin.address.")
	return isOfAddress && before.GetAdmin().GetAddress() != nil
}

// alignSecrets redacts both messages if only one is from a config dump, in which Envoy has hidden the secrets.
func (c *Comparer) alignSecrets(p match.ProxyPair, before, after proto.Message) (was, now proto.Message) {
	if isFullDump(c.Old.Side) != isFullDump(c.New.Side) {
		was, now = source.AsInFullDump(before), source.AsInFullDump(after)
		if !proto.Equal(was, before) || !proto.Equal(now, after) {
			c.Skip("fetch hides them", "secrets, the values of headers and the settings of unknown types")
		}
		return was, now
	}

	if c.Old.IsDumped(p.Old) == c.New.IsDumped(p.New) {
		return before, after
	}
	if !redact.Applied(before) && !redact.Applied(after) {
		return before, after
	}

	c.Skip("a config dump hides them", "secrets and the values of headers")
	return redact.Message(before), redact.Message(after)
}

func comparableBootstrap(m proto.Message) proto.Message {
	return side.WithContainers(m, "static_resources", "dynamic_resources", "cluster_manager", "node", "layered_runtime")
}

func hasOnlyStaticLayers(b *bootstrapv3.Bootstrap) bool {
	isDynamic := func(l *bootstrapv3.RuntimeLayer) bool { return l.GetStaticLayer() == nil }
	return !slices.ContainsFunc(b.GetLayeredRuntime().GetLayers(), isDynamic)
}

// runtimeChanges compares the values of the runtime keys, which can be spelled in several ways and override each other.
func (c *Comparer) runtimeChanges(p match.ProxyPair, at side.Place) (changes []diff.Change) {
	was, now := p.Old.Bootstrap.Runtime(), p.New.Bootstrap.Runtime()
	for _, d := range protodiff.Compare(&structpb.Struct{Fields: was}, &structpb.Struct{Fields: now}) {
		key := d.NewPath[0].Name
		change := diff.Change{Kind: diff.Bootstrap, Field: "runtime key " + key, Old: d.Old, New: d.New, Effect: diff.NotComputed}
		isSimulated := p.New.Complete() && slices.Contains(simulate.RuntimeKeys(), key)
		if isSimulated || p.New.RoutesRead(key) || c.hasSimulated(change, at.File) {
			change.Effect = diff.Computed
		} else if fieldclass.RuntimeKey(key) == fieldclass.Irrelevant {
			change.Effect = diff.NoEffect
		}
		changes = append(changes, c.Located(change, side.Place{}, at.Join(p.New.RuntimePath(key))))
	}
	return changes
}

// hasSimulated reports whether the traffic of a cluster shows the change of a runtime key of its own, as for maintenance mode.
func (c *Comparer) hasSimulated(key diff.Change, file string) bool {
	isKey := func(shown diff.Change) bool {
		return shown.Field == key.Field && shown.File == file && shown.Effect == diff.Computed
	}
	return slices.ContainsFunc(c.Report.Results, func(r *result.Result) bool { return slices.ContainsFunc(r.Changes, isKey) })
}

// listedWithCluster reports whether a change of a bootstrap is already shown with a cluster whose traffic it moves.
func (c *Comparer) listedWithCluster(change diff.Change) bool {
	return change.Effect == diff.Computed && slices.ContainsFunc(c.Report.Results, func(r *result.Result) bool {
		i := slices.IndexFunc(r.Changes, func(shown diff.Change) bool {
			return shown.Kind == diff.Bootstrap && shown.File == change.File && strings.HasPrefix(change.Field, shown.Field)
		})
		if i >= 0 {
			r.Changes[i].Line = change.Line
		}
		return i >= 0
	})
}
