// Package hostfield names the fields of a host or its group, and writes a user's text to them with the right type.
// Every command that makes or changes a host does so through Setting.Write.
package hostfield

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Owner is the kind of message that has a field.
type Owner int

// The owners of fields.
const (
	Host  Owner = iota // LbEndpoint
	Group              // LocalityLbEndpoints
)

func (o Owner) descriptor() protoreflect.MessageDescriptor {
	if o == Group {
		return (*endpointv3.LocalityLbEndpoints)(nil).ProtoReflect().Descriptor()
	}
	return (*endpointv3.LbEndpoint)(nil).ProtoReflect().Descriptor()
}

// Message is a host or a group.
type Message interface {
	proto.Message
	GetMetadata() *corev3.Metadata
}

// The names of the fields that have verbs of their own.
const (
	Weight = "weight"
	Health = "health"
)

// Field is a field of the API or a label.
type Field struct {
	Name  string // in its shortest spelling
	Label Label  // zero for a field of the API

	path []protoreflect.FieldDescriptor // from the owner to the field; nil for a label
}

// IsLabel reports whether the field is a key of filter_metadata.
func (f Field) IsLabel() bool { return f.path == nil }

// IsInEndpoint reports whether the field is a part of the message Endpoint, which an endpoint_name stands for.
func (f Field) IsInEndpoint() bool { return !f.IsLabel() && f.path[0].Name() == "endpoint" }

var (
	capital     = lazy.Regexp(`([a-z\d])([A-Z])`)
	labelPrefix = lazy.Regexp(`^metadata\.(filter(_m|M)etadata(\.|$))?`)
	typedPrefix = lazy.Regexp(`^metadata\.typed(_filter_m|FilterM)etadata(\.|$)`)
	placeName   = lazy.Regexp(`^(priority|region|zone|sub_zone|locality(\..*)?)$`)
	addressName = lazy.Regexp(`^(endpoint|endpoint_name|port|port_value|address(\.socket_address(\.(address|port_value|named_port))?|\.pipe(\.path)?|\.envoy_internal_address.*)?)$`)
)

// Parse finds a field by its short name or its path in the API. The error for a field that cannot be written says what to use
// instead.
func Parse(name string, owner Owner) (Field, error) {
	if prefix := labelPrefix().FindString(name); prefix != "" && !typedPrefix().MatchString(name) {
		label, err := parseLabel(name[len(prefix):])
		return label.Field(), err
	}
	if owner == Host && isUsualLabel(name) {
		return Label{SubsetNamespace, name}.Field(), nil
	}

	short := canonicalName(name, owner)
	if err := checkOtherVerbs(short); err != nil {
		return Field{}, err
	}
	path := findPath(short, owner)
	switch {
	case slices.ContainsFunc(path, endsPaths):
		return Field{}, hint.With(fmt.Errorf("cannot set %q: paths stop at lists, Any, LEDS and maps other than labels", name),
			"to change it in an editor, run 'edsctl edit FILE' without a verb")
	case path == nil:
		return Field{}, unknownField(name, short, owner)
	}
	return Field{Name: short, path: path}, nil
}

// canonicalName is shortName for a name in any letter case.
func canonicalName(name string, owner Owner) string {
	return shortName(strings.ToLower(capital().ReplaceAllString(name, "${1}_$2")), owner)
}

func shortName(name string, owner Owner) string {
	switch {
	case name == "load_balancing_weight", name == "locality_weight" && owner == Group:
		return Weight
	case name == "health_status":
		return Health
	}
	return strings.TrimPrefix(name, "endpoint.")
}

// checkOtherVerbs refuses the fields that identify a host or its group, because changing them takes more than one write.
func checkOtherVerbs(name string) error {
	switch {
	case placeName().MatchString(name):
		return hint.Errorf("cannot set %q; to change the locality or priority, use move", name)
	case addressName().MatchString(name):
		return hint.Errorf("cannot set %q; to change the address or port, use replace", name)
	}
	return nil
}

// findPath returns the fields that a short name leads through, up to one that ends paths, or nil if one is unknown.
func findPath(name string, owner Owner) (path []protoreflect.FieldDescriptor) {
	words := strings.Split(cmp.Or(map[string]string{Weight: "load_balancing_weight", Health: "health_status"}[name], name), ".")
	message := owner.descriptor()
	if message.Fields().ByName(protoreflect.Name(words[0])) == nil {
		words = slices.Insert(words, 0, "endpoint")
	}
	for _, word := range words {
		if message == nil {
			return nil
		}
		field := message.Fields().ByName(protoreflect.Name(word))
		if field == nil {
			return nil
		}
		path = append(path, field)
		if endsPaths(field) {
			break
		}
		message = nil
		if scalarOf(field) == nil {
			message = field.Message()
		}
	}
	return path
}

// endsPaths reports whether a path cannot name a single value in a field. lb_config has LEDS, and a list of endpoints.
func endsPaths(field protoreflect.FieldDescriptor) bool {
	oneof := field.ContainingOneof()
	isLBConfig := oneof != nil && oneof.Name() == "lb_config"
	return field.Cardinality() == protoreflect.Repeated || isLBConfig
}

// scalarOf returns the field that holds the value: the field itself, the one inside a wrapper, or nil for another message.
func scalarOf(field protoreflect.FieldDescriptor) protoreflect.FieldDescriptor {
	switch message := field.Message(); {
	case message == nil:
		return field
	case message.ParentFile().Path() == "google/protobuf/wrappers.proto":
		return message.Fields().ByName("value")
	}
	return nil
}

// Names lists the scalar fields that can be written, apart from labels.
func Names(owner Owner) []string { return namesIn(owner.descriptor(), "", owner) }

func namesIn(message protoreflect.MessageDescriptor, prefix string, owner Owner) (names []string) {
	for i := range message.Fields().Len() {
		field := message.Fields().Get(i)
		path := prefix + string(field.Name())
		switch short := shortName(path, owner); {
		case endsPaths(field):
		case scalarOf(field) == nil:
			names = append(names, namesIn(field.Message(), path+".", owner)...)
		case checkOtherVerbs(short) == nil:
			names = append(names, short)
		}
	}
	return names
}

func unknownField(name, short string, owner Owner) error {
	err := fmt.Errorf("unknown field %q", name)
	nearest, isNear := diag.Nearest(short, append(Names(owner), "load_balancing_weight", "health_status"))
	switch {
	case findPath(shortName(short, Group), Group) != nil:
		return hint.With(err, "it is a field of localities; use --locality")
	case findPath(short, Host) != nil:
		return hint.With(err, "it is a field of endpoints; leave out --locality")
	case isNear:
		return hint.With(err, fmt.Sprintf("did you mean %q?", nearest))
	}
	return hint.With(err, LabelHint(name), "'edsctl edit --help' describes the fields")
}
