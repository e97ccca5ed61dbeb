package fieldclass

import (
	"math"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

func descriptor(t *testing.T, name string) protoreflect.MessageDescriptor {
	t.Helper()
	found, err := envoyapi.Types.FindMessageByName(protoreflect.FullName("envoy." + name))
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return found.Descriptor()
}

func packed(t *testing.T, typeName, fields string) *anypb.Any {
	t.Helper()
	var a anypb.Any
	text := `{"@type": "` + envoyapi.URLPrefix + typeName + `"` + strings.TrimSuffix(", "+fields, ", ") + `}`
	if err := (protojson.UnmarshalOptions{Resolver: envoyapi.Types}).Unmarshal([]byte(text), &a); err != nil {
		t.Fatal(err)
	}
	return &a
}

// A newer API must not add a field silently.
func TestEveryFieldHasAClass(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"config.bootstrap.v3.Bootstrap", "config.listener.v3.Listener", "config.listener.v3.FilterChain", "config.cluster.v3.Cluster",
		"config.route.v3.RouteConfiguration", "config.route.v3.VirtualHost", "config.route.v3.Route", "config.route.v3.RouteAction",
		"extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", "extensions.filters.network.tcp_proxy.v3.TcpProxy",
	} {
		if table().classes[name] == nil {
			t.Errorf("%s is not in fields.txt", name)
		}
	}
	for name, classes := range table().classes {
		for entry, class := range classes {
			if class > Modelled {
				t.Errorf("%s: %s has an unknown class", name, entry)
			}
		}
		if name == filterSection || name == runtimeSection {
			continue
		}
		fields := descriptor(t, name).Fields()
		for i := range fields.Len() {
			if _, listed := classes[string(fields.Get(i).Name())]; !listed {
				t.Errorf("%s has no class in fields.txt", fields.Get(i).FullName())
			}
		}
		for entry := range classes {
			if fields.ByName(protoreflect.Name(entry)) == nil {
				t.Errorf("%s has no field %s", name, entry)
			}
		}
	}
}

func TestField(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]Class{
		"admin.address.socket_address":                                            Irrelevant,
		"static_resources.listeners.stat_prefix":                                  Irrelevant,
		"static_resources.listeners.address.socket_address":                       Modelled,
		"static_resources.listeners.filter_chain_matcher.on_no_match":             Shares,
		"static_resources.clusters.connect_timeout.seconds":                       Requests,
		"static_resources.clusters.health_checks.event_log_path":                  Irrelevant,
		"static_resources.clusters.circuit_breakers.thresholds.priority":          Modelled,
		"static_resources.clusters.circuit_breakers.per_host_thresholds.priority": Requests,
	} {
		class, message := Modelled, descriptor(t, "config.bootstrap.v3.Bootstrap")
		for name := range strings.SplitSeq(path, ".") {
			field := message.Fields().ByName(protoreflect.Name(name))
			class, message = Field(class, field), field.Message()
		}
		if class != want {
			t.Errorf("%s is %s, want %s", path, class, want)
		}
	}
}

func TestFilter(t *testing.T) {
	t.Parallel()
	const http = "envoy.extensions.filters.http."
	bare := func(name string) *anypb.Any { return &anypb.Any{TypeUrl: envoyapi.URLPrefix + name} }
	typed := func(wrapper, name string) *anypb.Any {
		return packed(t, wrapper+".TypedStruct", `"type_url": "`+envoyapi.URLPrefix+name+`"`)
	}
	for _, c := range []struct {
		name   string
		config *anypb.Any
		want   Class
	}{
		{"r", bare(http + "router.v3.Router"), Modelled},
		{"envoy.filters.http.router", nil, Modelled},
		{"envoy.filters.http.router", bare(http + "lua.v3.Lua"), Shares},
		{"istio.stats", bare(http + "lua.v3.Lua"), Shares},
		{"istio.stats", typed("udpa.type.v1", http+"wasm.v3.Wasm"), Irrelevant},
		{"plugin", typed("udpa.type.v1", http+"wasm.v3.Wasm"), Shares},
		{"a", bare("istio.envoy.config.filter.http.alpn.v2alpha1.FilterConfig"), Irrelevant},
		{"s", typed("xds.type.v3", "stats.PluginConfig"), Irrelevant},
		{"m", typed("udpa.type.v1", "io.istio.http.peer_metadata.Config"), Irrelevant},
		{"m", typed("udpa.type.v1", "envoy.tcp.metadataexchange.config.MetadataExchange"), Irrelevant},
		{"b", packed(t, "envoy.config.route.v3.FilterConfig", `"config": {"@type": "`+envoyapi.URLPrefix+http+`buffer.v3.BufferPerRoute"}`), Requests},
		{"cilium.l7policy", bare("cilium.L7Policy"), Shares},
		{"from-ecds", nil, Shares},
	} {
		if got := Filter(c.name, c.config); got != c.want {
			t.Errorf("%s with %v is %s, want %s", c.name, c.config, got, c.want)
		}
	}
}

func TestRuntimeKey(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]Class{
		"upstream.maintenance_mode.web": Modelled, "tracing.random_sampling": Irrelevant, "tracing": Requests, "routing.canary": Requests,
		"envoy.reloadable_features.strip_path_parameters_per_segment": Shares,
	} {
		if got := RuntimeKey(key); got != want {
			t.Errorf("%s is %s, want %s", key, got, want)
		}
	}
}

func TestUnmodelled(t *testing.T) {
	t.Parallel()
	const maglev = `{"@type": "` + envoyapi.URLPrefix + envoyapi.PolicyPackage + `maglev.v3.Maglev", "consistent_hashing_lb_config": {"hash_balance_factor": 150}}`
	for _, c := range []struct {
		message *anypb.Any
		want    []string
	}{
		{packed(t, envoyapi.ClusterMessage, `"connect_timeout": "1s", "alt_stat_name": "a"`), nil},
		{packed(t, envoyapi.ClusterMessage, `"load_balancing_policy": {"policies": [{"typed_extension_config": {"typed_config": `+maglev+`}}]}`), []string{"hash_balance_factor"}},
		{packed(t, "envoy.config.listener.v3.Listener", `"use_original_dst": true, "fcds_config": {}`), []string{"fcds_config", "use_original_dst"}},
		{packed(t, "envoy.config.listener.v3.Listener", `"use_original_dst": false`), nil},
		{packed(t, "envoy.config.route.v3.RouteConfiguration", `"virtual_hosts": [{"matcher": {}}]`), nil},
	} {
		if got := Unmodelled(c.message); !slices.Equal(got, c.want) {
			t.Errorf("%v: got %q, want %q", c.message, got, c.want)
		}
	}
}

func TestMarkedFieldsExist(t *testing.T) {
	t.Parallel()
	field := func(name protoreflect.FullName) protoreflect.FieldDescriptor {
		f := descriptor(t, shortName(name.Parent())).Fields().ByName(name.Name())
		if f == nil {
			t.Fatalf("there is no field %s", name)
		}
		return f
	}
	for name := range table().selects {
		field(name)
	}
	for name, l := range table().limits {
		if m := field(name).Message(); m == nil || m.Name() != "Duration" && m.Name() != "UInt32Value" {
			t.Errorf("%s is neither a duration nor a count", name)
		}
		if l.unset != "" && math.IsNaN(l.defaultValue()) {
			t.Errorf("%s has the invalid default %q", name, l.unset)
		}
	}
}

func (c Class) String() string { return classNames[c] }
