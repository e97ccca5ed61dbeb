package route

import (
	"fmt"
	"maps"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/grpclib"
)

const (
	httpFilterPackage = "envoy.extensions.filters.http."
	overridesField    = "typed_per_filter_config"
	extProcVariable   = "GRPC_EXPERIMENTAL_XDS_EXT_PROC_ON_CLIENT"
	extAuthzVariable  = "GRPC_EXPERIMENTAL_XDS_EXT_AUTHZ_ON_CLIENT"
)

// grpcFilterType says where grpc-go accepts one type of filter configuration.
type grpcFilterType struct {
	inListener, inRoute bool
	serverOnly          bool
	variable            string        // the environment variable that enables it, if it needs one
	trait               grpclib.Trait // that of the libraries which have it, unless grpc-go does
	unchecked           string        // the filter's name, if grpc-go has rules for its settings that edsctl lacks
}

func (t grpcFilterType) isEnabled(client grpclib.Client) bool {
	if t.trait != 0 {
		return client.Has(t.trait)
	}
	return t.variable == "" || client.Env.Enables(t.variable)
}

var grpcFilterTypes = map[protoreflect.FullName]grpcFilterType{
	httpFilterPackage + "router.v3.Router":                  {inListener: true},
	httpFilterPackage + "fault.v3.HTTPFault":                {inListener: true, inRoute: true},
	httpFilterPackage + "gcp_authn.v3.GcpAuthnFilterConfig": {inListener: true, inRoute: true, unchecked: "gcp_authn"},
	httpFilterPackage + "rbac.v3.RBAC":                      {inListener: true, serverOnly: true, unchecked: "rbac"},
	httpFilterPackage + "rbac.v3.RBACPerRoute":              {inRoute: true, unchecked: "rbac"},
	httpFilterPackage + "ext_proc.v3.ExternalProcessor":     {inListener: true, variable: extProcVariable, unchecked: "ext_proc"},
	httpFilterPackage + "ext_proc.v3.ExtProcPerRoute":       {inRoute: true, variable: extProcVariable, unchecked: "ext_proc"},

	httpFilterPackage + "stateful_session.v3.StatefulSession":         {inListener: true, trait: grpclib.HasSessionFilter, unchecked: "stateful_session"},
	httpFilterPackage + "stateful_session.v3.StatefulSessionPerRoute": {inRoute: true, trait: grpclib.HasSessionFilter, unchecked: "stateful_session"},
}

// findGRPCFilter looks up a configuration. grpc-go finds the filter that a TypedStruct names, but none of its filters can read one.
func findGRPCFilter(config *anypb.Any, client grpclib.Client) (t grpcFilterType, known bool) {
	name := fieldclass.ConfigType(config)
	t, known = grpcFilterTypes[name]
	if !t.isEnabled(client) {
		return grpcFilterType{variable: t.variable}, false
	}
	if name != config.MessageName() {
		return grpcFilterType{}, known
	}
	return t, known
}

// GRPCFilterVerdict is what a grpc-go client does with an HTTP filter. The zero value means that it runs the filter.
type GRPCFilterVerdict struct {
	Skipped bool
	Problem string // why it rejects the listener
	Refusal string // the same in grpc-go's words
}

// CheckGRPCFilter judges one filter of an API listener, apart from its position.
func CheckGRPCFilter(f *hcmv3.HttpFilter, client grpclib.Client) GRPCFilterVerdict {
	config := f.GetTypedConfig()
	t, known := findGRPCFilter(config, client)
	url := config.GetTypeUrl()
	if name := fieldclass.ConfigType(config); name != config.MessageName() {
		url = envoyapi.URLPrefix + string(name)
	}
	missing := fmt.Sprintf("gRPC has no client filter for %q, which is not marked is_optional", f.GetName())
	switch {
	case f.GetName() == "":
		return GRPCFilterVerdict{Problem: "an HTTP filter has no name", Refusal: "filter missing name field"}
	case known && !t.inListener:
		return GRPCFilterVerdict{
			Problem: fmt.Sprintf("gRPC cannot configure filter %q with %s", f.GetName(), describeFilterConfig(config)),
			Refusal: fmt.Sprintf("error parsing config for filter %q", url),
		}
	case known && !t.serverOnly:
		return GRPCFilterVerdict{}
	case f.GetIsOptional():
		return GRPCFilterVerdict{Skipped: true}
	case known:
		return GRPCFilterVerdict{Problem: missing, Refusal: fmt.Sprintf("HTTP filter %q not supported client-side", f.GetName())}
	}
	return GRPCFilterVerdict{Problem: missing, Refusal: fmt.Sprintf("no filter implementation found for %q", url)}
}

// unsupportedOverride names the first filter configuration that grpc-go rejects, or returns "".
func unsupportedOverride(configs map[string]*anypb.Any, client grpclib.Client) string {
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		config, wrapper := configs[name], &routev3.FilterConfig{}
		if config.UnmarshalTo(wrapper) == nil {
			config = wrapper.GetConfig()
		}
		isDisabled := wrapper.GetDisabled() && (client.Env.Enables(extProcVariable) || client.Env.Enables(extAuthzVariable))
		t, known := findGRPCFilter(config, client)
		switch {
		case isDisabled, !known && wrapper.GetIsOptional():
		case config.GetTypeUrl() == "":
			return fmt.Sprintf("an override of filter %q with neither config nor is_optional", name)
		case !t.isEnabled(client):
			return fmt.Sprintf("the filter configuration %s without %s=true", describeFilterConfig(config), t.variable)
		case !t.inRoute:
			return "the filter configuration " + describeFilterConfig(config)
		case config.MessageName().Name() == "RBACPerRoute" && len(config.GetValue()) == 0: // grpc-go's parser panics
			return "an RBACPerRoute without rbac"
		}
	}
	return ""
}

func describeFilterConfig(config *anypb.Any) string {
	name := fieldclass.ConfigType(config)
	if name != config.MessageName() {
		return fmt.Sprintf("%s in a %s", name.Name(), config.MessageName().Name())
	}
	return string(name.Name())
}

// noteUncheckedGRPCFilters looks at the listener and all its routes, because grpc-go rejects them as a whole.
func (s *splitter) noteUncheckedGRPCFilters() {
	c := s.chain.representative()
	c.findUnchecked.Do(func() {
		collect := func(v envoyapi.Visit) bool {
			t := grpcFilterTypes[proto.MessageName(v.Message)]
			if t.unchecked != "" && !slices.Contains(c.unchecked, t) {
				c.unchecked = append(c.unchecked, t)
			}
			return t.unchecked == ""
		}
		for _, f := range c.HTTP.GetHttpFilters() {
			envoyapi.Walk(f, nil, collect)
		}
		for _, host := range c.Config.GetVirtualHosts() {
			envoyapi.Walk(host, nil, collect)
		}
	})
	for _, t := range c.unchecked {
		if t.isEnabled(s.grpc()) {
			s.note("settings-unchecked", "the shares assume that gRPC accepts the settings of the %s filter, which were not checked", t.unchecked)
		}
	}
}
