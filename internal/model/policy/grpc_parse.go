package policy

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

const grpcUnsupported = "grpc-lb-policy-unsupported"

// grpcParseError is why grpc-go rejects the configuration of a policy.
type grpcParseError struct {
	text, rule string
	at         diag.Path // in the configuration
}

// grpcErrorIf returns an error about a field, or nil if the condition is false.
func grpcErrorIf(condition bool, field, format string, args ...any) *grpcParseError {
	if !condition {
		return nil
	}
	return &grpcParseError{rule: "cluster-constraint", at: diag.Path{}.Field(field), text: fmt.Sprintf(format, args...)}
}

func (e *grpcParseError) withRule(rule string) *grpcParseError {
	if e != nil {
		e.rule = rule
	}
	return e
}

// grpcPolicies is a loadBalancingConfig: candidates in order of preference, each an object with one key.
type grpcPolicies []map[string]json.RawMessage

// choose returns the first entry that names a policy which gRPC has. If there is none, index is the length of the list.
func (l grpcPolicies) choose() (index int, name string) {
	for i, entry := range l {
		for _, name := range slices.Sorted(maps.Keys(entry)) {
			if grpcCustom[name] != "" {
				return i, name
			}
		}
	}
	return len(l), ""
}

// check looks at the chosen entry and at the shape of those before it.
func (l grpcPolicies) check() *grpcParseError {
	const invalid = "invalid loadBalancingConfig: "
	chosen, name := l.choose()
	malformed := slices.IndexFunc(l, func(entry map[string]json.RawMessage) bool { return len(entry) != 1 })
	if malformed >= 0 && malformed <= chosen {
		text := fmt.Sprintf(invalid+"entry %d does not contain exactly 1 policy/config pair: %q", malformed, l[malformed])
		return &grpcParseError{text: text, rule: grpcUnsupported, at: diag.Path{}.Index(malformed)}
	}
	if name == "" {
		var names []string
		for _, entry := range l {
			names = slices.AppendSeq(names, maps.Keys(entry))
		}
		return &grpcParseError{text: fmt.Sprintf(invalid+"no supported policies found in %v", names), rule: grpcUnsupported}
	}
	err := checkGRPCConfig(name, l[chosen][name])
	if err != nil {
		err.text = fmt.Sprintf("error parsing loadBalancingConfig for policy %q: %s", name, err.text)
		err.at = diag.Path{}.Index(chosen).Field(name).Join(err.at)
	}
	return err
}

// parseGRPCList checks the list of one policy that load_balancing_policy was converted to. Paths start inside that policy.
func parseGRPCList(config []byte) *grpcParseError {
	var w grpcWalker
	w.read(config, grpcPolicyList, grpcPlace{})
	if w.fatal != nil && len(w.fatal.at) >= 2 {
		w.fatal.at = w.fatal.at[2:]
	}
	return w.fatal
}

// checkGRPCConfig checks the configuration of one policy against its schema.
func checkGRPCConfig(name string, config []byte) *grpcParseError {
	schema, ok := grpcSchemas[name]
	if !ok {
		return nil
	}
	w := grpcWalker{nested: schema.nested}
	values, _ := w.read(config, &grpcType{name: schema.goType, fields: schema.fields}, grpcPlace{}).(grpcValues)
	if err := cmp.Or(w.fatal, w.mismatch); err != nil {
		err.text = strings.Replace(schema.prefix, "<config>", string(config), 1) + err.text
		return err
	}
	if schema.check == nil {
		return nil
	}
	return schema.check(values)
}

// grpcValues is a decoded object, with its keys spelled as in the schema.
type grpcValues map[string]any

// grpcPlace is where a value is, in the terms of encoding/json's errors.
type grpcPlace struct {
	owner  string // name of the struct
	fields []string
	opaque bool // inside an opaque value
}

// grpcWalker decodes JSON according to a grpcType.
type grpcWalker struct {
	nested   string          // see grpcSchema
	fatal    *grpcParseError // the first error in an opaque value
	mismatch *grpcParseError // the first of the others
}

func (w *grpcWalker) read(text []byte, t *grpcType, place grpcPlace) any {
	place.opaque = place.opaque || t.opaque
	switch {
	case isAbsent(text) && t != grpcSeconds:
		return nil
	case t.leaf != nil:
		value := reflect.New(t.leaf)
		w.decode(text, value.Interface(), t, place)
		return value.Elem().Interface()
	case t == grpcOnlyNull:
		w.decode(text, new(LoadBalancingConfig), t, place)
		return nil
	case t == grpcPolicyList:
		var list grpcPolicies
		if w.decode(text, &list, t, place); w.fatal == nil {
			w.fatal = w.locateChild(list.check(), place)
		}
		return list
	}

	var object map[string]json.RawMessage
	w.decode(text, &object, t, place)
	values := grpcValues{}
	for _, key := range slices.Sorted(maps.Keys(object)) { // the order in which a Struct is written as JSON
		if t.values != nil {
			values[key] = w.read(object[key], t.values, place)
		}
		for name, field := range t.fields {
			if strings.EqualFold(name, key) {
				values[name] = w.read(object[key], field, place.enter(t, name))
			}
		}
	}
	return values
}

func (p grpcPlace) enter(t *grpcType, field string) grpcPlace {
	if !p.opaque {
		_, p.owner, _ = strings.Cut(t.name, ".")
	}
	p.fields = append(slices.Clip(p.fields), field)
	return p
}

// decode unmarshals one level of JSON and records an error as if it had occurred in grpc-go's types.
func (w *grpcWalker) decode(text []byte, into any, t *grpcType, place grpcPlace) {
	err := json.Unmarshal(text, into)
	if err == nil {
		return
	}
	found := &grpcParseError{rule: "cluster-constraint", text: err.Error()}
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		mismatch.Struct, mismatch.Field = place.owner, strings.Join(place.fields, ".")
		found.text = mismatch.Error()
		if t.name != "" && mismatch.Type == reflect.TypeOf(into).Elem() {
			found.text = strings.TrimSuffix(found.text, mismatch.Type.String()) + t.name
		}
	}
	if len(place.fields) > 0 {
		found.at = diag.Path{}.Field(place.fields[0])
	}
	if place.opaque {
		w.fatal = cmp.Or(w.fatal, found)
	} else {
		w.mismatch = cmp.Or(w.mismatch, found)
	}
}

// locateChild makes the error of a child policy, if there is one, an error of its parent.
func (w *grpcWalker) locateChild(err *grpcParseError, place grpcPlace) *grpcParseError {
	switch {
	case err == nil:
	case w.nested != "":
		err.at = diag.Path{}.Field(w.nested)
		if err.rule != grpcUnsupported {
			err.rule = "cluster-constraint"
		}
	case len(place.fields) > 0:
		err.at = diag.Path{}.Field(place.fields[0]).Join(err.at)
	}
	return err
}
