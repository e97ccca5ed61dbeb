package policy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	udpav1 "github.com/cncf/xds/go/udpa/type/v1"
	xdsv3 "github.com/cncf/xds/go/xds/type/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	wrrv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/client_side_weighted_round_robin/v3"
	leastrequestv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/least_request/v3"
	pickfirstv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/pick_first/v3"
	ringhashv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/ring_hash/v3"
	wrrlocalityv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/wrr_locality/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
)

// grpcPolicyType is a message that grpc-go turns into an entry of a service config.
type grpcPolicyType struct {
	registered string        // the policy's name in gRPC; empty for a TypedStruct, which names the policy itself
	message    proto.Message // a nil of its type; unset if gRPC does not look at the content
	settings   []grpcSetting // in the order in which gRPC's errors print them
}

// grpcSetting maps a field of such a message to a key of the service config.
type grpcSetting struct {
	field, key string
	absent     any // the value if the field is not set
}

const (
	grpcTypes    = "type.googleapis.com/"
	grpcPolicyAt = grpcTypes + envoyapi.PolicyPackage
)

// grpcPolicyTypes is keyed by whole type URLs, because gRPC compares them as text.
var grpcPolicyTypes = map[string]grpcPolicyType{
	grpcTypes + "xds.type.v3.TypedStruct":        {message: (*xdsv3.TypedStruct)(nil)},
	grpcTypes + "udpa.type.v1.TypedStruct":       {message: (*udpav1.TypedStruct)(nil)},
	grpcPolicyAt + "round_robin.v3.RoundRobin":   {registered: "round_robin"},
	grpcPolicyAt + "wrr_locality.v3.WrrLocality": {registered: "xds_wrr_locality_experimental", message: (*wrrlocalityv3.WrrLocality)(nil)},
	grpcPolicyAt + "pick_first.v3.PickFirst": {"pick_first", (*pickfirstv3.PickFirst)(nil), []grpcSetting{
		{"shuffle_address_list", "shuffleAddressList", false},
	}},
	grpcPolicyAt + "least_request.v3.LeastRequest": {"least_request_experimental", (*leastrequestv3.LeastRequest)(nil), []grpcSetting{
		{"choice_count", "choiceCount", 2},
	}},
	grpcPolicyAt + "ring_hash.v3.RingHash": {"ring_hash_experimental", (*ringhashv3.RingHash)(nil), []grpcSetting{
		{"minimum_ring_size", "minRingSize", DefaultMinimumRingSize},
		{"maximum_ring_size", "maxRingSize", DefaultMaximumRingSize},
	}},
	grpcPolicyAt + "client_side_weighted_round_robin.v3.ClientSideWeightedRoundRobin": {"weighted_round_robin", (*wrrv3.ClientSideWeightedRoundRobin)(nil), []grpcSetting{
		{"enable_oob_load_report", "enableOobLoadReport", nil},
		{"oob_reporting_period", "oobReportingPeriod", nil},
		{"blackout_period", "blackoutPeriod", nil},
		{"weight_expiration_period", "weightExpirationPeriod", nil},
		{"weight_update_period", "weightUpdatePeriod", nil},
		{"error_utilization_penalty", "errorUtilizationPenalty", nil},
	}},
}

// value is what the service config says for a setting. It is nil for a wrapper or a duration of zero, which is left out.
func (s grpcSetting) value(m protoreflect.Message) any {
	fd := m.Descriptor().Fields().ByName(protoreflect.Name(s.field))
	if !m.Has(fd) {
		return s.absent
	}
	v := m.Get(fd).Interface()
	if inner, ok := v.(protoreflect.Message); ok {
		v = inner.Get(inner.Descriptor().Fields().ByNumber(1)).Interface()
		if d, ok := inner.Interface().(*durationpb.Duration); ok {
			v = grpcDuration(d.AsDuration())
		}
	}
	if reflect.ValueOf(v).IsZero() {
		return nil
	}
	if f, ok := v.(float32); ok {
		return float64(f) // errors show the digits of the wider number
	}
	return v
}

// grpcChoice is the entry that gRPC takes from a list of policies.
type grpcChoice struct {
	grpcPolicyType           // its message is the decoded one
	at             diag.Path // of the typed_config
}

// grpcChain is the choices from the outermost list to the innermost. All but the last are wrr_locality.
type grpcChain []grpcChoice

// grpcConvert returns the service config that grpc-go makes of a list of policies, its meaning and where its parts came from.
func grpcConvert(client grpclib.Client, list *clusterv3.LoadBalancingPolicy, at diag.Path) (config json.RawMessage, p Config, chain grpcChain, cause *Refusal) {
	chain, cause = grpcSelect(client, list, at)
	wrappers := chain
	if cause == nil {
		wrappers = chain[:len(chain)-1]
		config, p, cause = chain[len(chain)-1].leaf(client)
	}
	for _, c := range slices.Backward(wrappers) {
		if cause != nil {
			cause.Message = "error converting endpoint picking policy: " + cause.Message + " for <dump>"
			continue
		}
		outer := c.policy()
		outer.LocalityWeighted = true
		outer.adopt(p)
		config, p = grpcEntry(c.registered, grpcJSON(map[string]json.RawMessage{"childPolicy": config})), outer
	}
	return config, p, chain, cause
}

// grpcSelect follows wrr_locality inwards. With a refusal, the chain is the wrappers around the list that has the fault.
func grpcSelect(client grpclib.Client, list *clusterv3.LoadBalancingPolicy, at diag.Path) (chain grpcChain, cause *Refusal) {
	for len(chain) < grpcMaxDepth {
		c, cause := grpcFirstSupported(client, list, at)
		if cause != nil {
			return chain, cause
		}
		chain = append(chain, c)
		wrapper, ok := c.message.(*wrrlocalityv3.WrrLocality)
		if !ok {
			return chain, nil
		}
		list, at = wrapper.GetEndpointPickingPolicy(), c.at.Field("endpoint_picking_policy")
	}
	return chain, &Refusal{Rule: grpcUnsupported, Path: at, Message: "lb policy <dump> exceeds max depth supported: 16 layers"}
}

// grpcFirstSupported decodes the first entry that gRPC has a policy for.
func grpcFirstSupported(client grpclib.Client, list *clusterv3.LoadBalancingPolicy, at diag.Path) (grpcChoice, *Refusal) {
	none := &Refusal{Rule: grpcUnsupported, Path: at, Message: "no supported policy found in policy list +<dump>"}
	for i, item := range list.GetPolicies() {
		config := item.GetTypedExtensionConfig().GetTypedConfig()
		c := grpcChoice{grpcPolicyTypes[config.GetTypeUrl()], at.Field("policies").Index(i).Field("typed_extension_config.typed_config")}
		if c.message != nil {
			c.message = c.message.ProtoReflect().New().Interface()
			if text := grpcDecode(config.GetValue(), c.message); text != "" {
				return c, &Refusal{Rule: "cluster-constraint", Path: c.at, Message: text}
			}
		}
		if s, ok := c.message.(envoyapi.TypedStruct); ok {
			c.registered = envoyapi.MessageName(s.GetTypeUrl())
		}
		switch name := grpcCustom[c.registered]; {
		case name == "least_request" && client.Has(grpclib.LacksLeastRequest):
			none.Words = needsFallback
		case name != "":
			return c, nil
		}
	}
	return grpcChoice{}, none
}

func (c grpcChoice) policy() Config {
	return Config{Name: grpcCustom[c.registered], FromExtension: true, Path: c.at, ConfigPath: c.at}
}

// leaf converts the innermost choice.
func (c grpcChoice) leaf(client grpclib.Client) (json.RawMessage, Config, *Refusal) {
	p := c.policy()
	refuse := func(rule, field, format string, args ...any) (json.RawMessage, Config, *Refusal) {
		return nil, Config{}, &Refusal{Rule: rule, Path: c.at.Field(field), Message: fmt.Sprintf(format, args...)}
	}

	switch m := c.message.(type) {
	case envoyapi.TypedStruct: // its value is the configuration as it stands
		text, err := json.Marshal(m.GetValue())
		if err != nil {
			return refuse("cluster-constraint", "value", "error converting custom lb policy %s: %s for <dump>", GRPCError(err), m.GetTypeUrl())
		}
		p, _ = grpcService(c.registered, text, c.at.Field("value"))
		return grpcEntry(c.registered, text), p, nil
	case *pickfirstv3.PickFirst:
		p.Shuffle = m.GetShuffleAddressList()
	case *leastrequestv3.LeastRequest:
		if n := m.GetChoiceCount().GetValue(); n != 0 { // a 0 is left out, so the default counts
			p.ChoiceCount = &n
		}
	case *ringhashv3.RingHash:
		isDefault := m.GetHashFunction() == ringhashv3.RingHash_DEFAULT_HASH && client.Has(grpclib.AllowsDefaultHash)
		if m.GetHashFunction() != ringhashv3.RingHash_XX_HASH && !isDefault {
			return refuse("grpc-ring-hash-function", "hash_function", "unsupported ring_hash hash function %v", m.GetHashFunction())
		}
		p.LocalityWeighted = true
		p.Hash = &HashConfig{Function: "XX_HASH", MinimumRingSize: optional(m.GetMinimumRingSize()), MaximumRingSize: optional(m.GetMaximumRingSize())}
	}

	var members []string
	for _, s := range c.settings {
		v := s.value(c.message.ProtoReflect())
		if v == nil {
			continue
		}
		text, err := json.Marshal(v)
		if err != nil { // only the penalty can be NaN or infinite
			return refuse("cluster-constraint", s.field, "error marshaling JSON for type *converter.wrrLBConfig: %v", err)
		}
		members = append(members, fmt.Sprintf("%q:%s", s.key, text))
	}
	return grpcEntry(c.registered, []byte("{"+strings.Join(members, ",")+"}")), p, nil
}

// locate is the path in the cluster of a path in the service config.
func (chain grpcChain) locate(config diag.Path) diag.Path {
	const perWrapper = 3 // childPolicy[0].name
	depth := min(len(config)/perWrapper, len(chain)-1)
	c, config := chain[depth], config[depth*perWrapper:]
	if _, ok := c.message.(envoyapi.TypedStruct); ok {
		return c.at.Field("value").Join(config)
	}
	for _, s := range c.settings {
		if len(config) > 0 && config[0].Name == s.key {
			return c.at.Field(s.field)
		}
	}
	return c.at
}

// grpcDecode decodes the message of an Any and tells what grpc-go says when it cannot; empty when it can.
func grpcDecode(b []byte, m proto.Message) string {
	if err := proto.Unmarshal(b, m); err != nil {
		return GRPCUnmarshalText + GRPCError(err)
	}
	return ""
}

const GRPCUnmarshalText = "failed to unmarshal resource: "

// GRPCError is the text of an error of protobuf with single plain blanks: they differ from build to build.
func GRPCError(err error) string {
	return strings.ReplaceAll(strings.ReplaceAll(err.Error(), "\u00a0", " "), "  ", " ")
}

func grpcEntry(name string, config []byte) json.RawMessage {
	return fmt.Appendf(nil, "[{%q: %s}]", name, config)
}

// grpcJSON writes a value that has nothing in it that JSON cannot have.
func grpcJSON(v any) []byte {
	text, _ := json.Marshal(v)
	return text
}

// grpcPretty writes JSON as grpc-go prints it, with one blank for each run of white space.
func grpcPretty(config []byte) string {
	var out bytes.Buffer
	if json.Indent(&out, config, "", "") != nil {
		return string(config)
	}
	return strings.ReplaceAll(out.String(), "\n", " ")
}
