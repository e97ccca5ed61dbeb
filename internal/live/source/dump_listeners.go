package source

import (
	"cmp"
	"maps"
	"slices"

	xdstypev3 "github.com/cncf/xds/go/xds/type/v3"
	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/eds"
)

// fullDumpVersion tells the result of FullDump from a dump of Envoy, which hides less.
const fullDumpVersion = "saved by edsctl"

// staticVersion marks the listeners of a bootstrap in the result of FullDump, which lists all listeners as dynamic.
const staticVersion = "static"

// FullDump is ConfigDump with the listeners, the routes and all settings of the clusters, redacted. It also returns the types
// whose content it left out because edsctl does not know them.
func (s *Snapshot) FullDump() (_ *adminv3.ConfigDump, unknownTypes []string, _ error) {
	d := dump{unknownTypes: map[string]bool{}, isFull: true}
	f := s.File("")
	out := d.build(s, routedStaticClusters(f))
	listeners := adminv3.ListenersConfigDump{VersionInfo: fullDumpVersion}
	for _, l := range f.Listeners() {
		state := &adminv3.ListenersConfigDump_DynamicListenerState{Listener: d.packRedacted(l.Message)}
		if l.Bootstrap != nil && slices.Contains(l.Bootstrap.Message.GetStaticResources().GetListeners(), l.Message) {
			state.VersionInfo = staticVersion
		}
		listeners.DynamicListeners = append(listeners.DynamicListeners, &adminv3.ListenersConfigDump_DynamicListener{
			Name: l.Message.GetName(), ClientStatus: d.status, ActiveState: state,
		})
	}
	var routes adminv3.RoutesConfigDump
	for _, rc := range f.RouteConfigs() {
		routes.DynamicRouteConfigs = append(routes.DynamicRouteConfigs, &adminv3.RoutesConfigDump_DynamicRouteConfig{
			RouteConfig: d.packRedacted(rc.Message), ClientStatus: d.status,
		})
	}
	out.Configs = append(out.Configs, d.pack(&listeners), d.pack(&routes))
	return out, slices.Sorted(maps.Keys(d.unknownTypes)), d.err
}

// withoutRetiredRoutes returns the bootstrap, listeners and routes of a dump that new connections can reach.
func withoutRetiredRoutes(dump *eds.File) []*eds.Config {
	state := dump.State()
	return slices.DeleteFunc(slices.Clone(dump.Configs), func(c *eds.Config) bool {
		routes, ok := c.Message.(*routev3.RouteConfiguration)
		return ok && !c.Inactive && state.IsRetired(routes.GetName())
	})
}

// routedStaticClusters returns the clusters of the bootstrap to which routes lead.
func routedStaticClusters(f *eds.File) (names []string) {
	for _, d := range plan.Alone(f).Deployments {
		for _, c := range cmp.Or(d.Bootstrap, &eds.Bootstrap{}).Clusters {
			if usage := d.Usage(c.Message.GetName()); usage.HTTP || usage.TCP {
				names = append(names, c.Message.GetName())
			}
		}
	}
	return names
}

// IsInFullDump reports whether a resource was read from the result of FullDump.
func IsInFullDump(r *eds.Resource) bool {
	return slices.ContainsFunc(dumpSections(r), func(n document.Node) bool { return envoyjson.TextOf(n, "version_info") == fullDumpVersion })
}

// HasServedListeners reports whether a file has a listener that came from a control plane. isServed says that the file stands for
// a control plane or a gRPC client. Otherwise only a config dump can have one.
func HasServedListeners(f *eds.File, isServed bool) bool {
	i := slices.IndexFunc(f.Configs, func(c *eds.Config) bool {
		_, isListener := c.Message.(*listenerv3.Listener)
		return isListener && !c.Inactive
	})
	if i < 0 {
		return false
	}

	entry := f.Configs[i].Entry
	if IsInFullDump(entry) {
		return slices.ContainsFunc(dumpSections(entry), hasSavedDynamicListener)
	}
	bootstrap := cmp.Or(entry.Surroundings(), &eds.Bootstrap{}).Message
	return isServed || subscription.Entry{Source: bootstrap.GetDynamicResources().GetLdsConfig()}.IsRemote()
}

func hasSavedDynamicListener(section document.Node) bool {
	return slices.ContainsFunc(envoyjson.Items(envoyjson.Child(section, "dynamic_listeners")), func(l document.Node) bool {
		return envoyjson.TextOf(envoyjson.Child(l, "active_state"), "version_info") != staticVersion
	})
}

// AsInFullDump returns a message without what FullDump hides, so that it can be compared with one that was saved.
func AsInFullDump[M proto.Message](m M) M {
	m = redact.Dump(m)
	_ = replaceUnknownTypes(m, map[string]bool{}) // what is not replaced counts as a difference
	return m
}

func (d *dump) packRedacted(m proto.Message) *anypb.Any {
	m = redact.Dump(m)
	d.err = cmp.Or(d.err, replaceUnknownTypes(m, d.unknownTypes))
	return d.pack(m)
}

// replaceUnknownTypes puts an empty TypedStruct in place of each Any of an unknown type, which can be neither redacted nor
// written as text. It adds those types to found.
func replaceUnknownTypes(m proto.Message, found map[string]bool) error {
	return protorange.Options{Resolver: envoyapi.Types}.Range(m.ProtoReflect(), func(path protopath.Values) error {
		inner, isMessage := path.Index(-1).Value.Interface().(protoreflect.Message)
		if !isMessage {
			return nil
		}
		if packed, ok := inner.Interface().(*anypb.Any); ok && packed.GetTypeUrl() != "" {
			if _, err := envoyapi.Unpack(packed); err != nil {
				found[string(packed.MessageName())] = true
				return packed.MarshalFrom(&xdstypev3.TypedStruct{TypeUrl: packed.GetTypeUrl()})
			}
		}
		return nil
	}, nil)
}
