package assertion

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// kind is a type of JSON, as messages name it.
type kind string

const (
	unknownKind kind = ""
	boolKind    kind = "a boolean"
	numberKind  kind = "a number"
	stringKind  kind = "a string"
	listKind    kind = "a list"
	objectKind  kind = "an object"
)

// role is what a value stands for, where that matters to comparisons or to finding mistakes.
type role uint8

const (
	noRole role = iota
	shareRole
	countRole // a value of count or healthy, or one that is computed from it
	addressRole
	healthRole
	localityRole
	endpointsRole // the list of endpoints, or one that is made from it
)

// description is what is known about a value before the run. The zero description says nothing.
type description struct {
	kind       kind
	role       role
	fields     map[string]description // of an object; nil if it can have any
	item       *description           // of a list; nil if the list is empty
	words      []string               // all that a field can be, if they are few
	literals   []string               // the quoted strings that a part of an expression stands for
	mayBeEmpty bool                   // of an address
	isOptional bool                   // JSON can leave the field out
}

// resultFields describes the variables of an expression.
var resultFields = sync.OnceValue(func() map[string]description {
	fields := describe(reflect.TypeFor[simulate.Result](), objects{}).fields
	delete(fields, "environments") // only reports have it
	return fields
})

// Variables returns the names of a result's fields, sorted.
func Variables() []string { return slices.Sorted(maps.Keys(resultFields())) }

// IsShare reports whether a variable is a fraction of the requests.
func IsShare(variable string) bool { return resultFields()[variable].role == shareRole }

// objects holds the structs that have been met, because a result can contain another.
type objects map[reflect.Type]description

func describe(t reflect.Type, seen objects) description {
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Pointer:
		return describe(t.Elem(), seen)
	case t.Kind() == reflect.Struct:
		return describeStruct(t, seen)
	case t.Kind() == reflect.Slice:
		return listOf(describe(t.Elem(), seen))
	case t.Kind() == reflect.Map:
		return description{kind: objectKind}
	case t.Kind() == reflect.String:
		return description{kind: stringKind}
	case t.Kind() == reflect.Bool:
		return description{kind: boolKind}
	case zero.CanInt(), zero.CanUint(), zero.CanFloat():
		return description{kind: numberKind}
	}
	return description{}
}

func describeStruct(t reflect.Type, seen objects) description {
	if d, ok := seen[t]; ok {
		return d
	}
	d := description{kind: objectKind, fields: map[string]description{}}
	if t == reflect.TypeFor[simulate.LocalityID]() || t == reflect.TypeFor[simulate.Locality]() {
		d.role = localityRole
	}
	seen[t] = d

	for _, f := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}

		field := withMeaning(describe(f.Type, seen), t, f.Type, name)
		if strings.Contains(options, "string") {
			field.kind = stringKind
		}
		isBehindPointer := len(f.Index) > 1 && t.Field(f.Index[0]).Type.Kind() == reflect.Pointer
		field.isOptional = isBehindPointer || strings.Contains(options, "omit")
		d.fields[name] = field
	}
	return d
}

// withMeaning adds what the Go type of a field does not say.
func withMeaning(d description, owner, t reflect.Type, name string) description {
	switch name {
	case "endpoints":
		if d.kind == listKind {
			d.role = endpointsRole
		}
	case "address":
		d.role = addressRole
		d.mayBeEmpty = owner == reflect.TypeFor[simulate.Key]()
	case "health_status":
		d.role = healthRole
		for _, n := range slices.Sorted(maps.Keys(corev3.HealthStatus_name)) {
			d.words = append(d.words, corev3.HealthStatus_name[n])
		}
	case "class":
		d.role = healthRole
		d.words = []string{
			simulate.ClassHealthy, simulate.ClassDegraded, simulate.ClassUnhealthy, simulate.ClassExcluded, simulate.ClassDuplicate, simulate.ClassIgnored,
		}
	case "verdict":
		for _, verdict := range []diag.VerdictKind{diag.Accept, diag.Rejected, diag.Crashes, diag.Ignored, diag.NotApplicable, diag.Unknown} {
			d.words = append(d.words, string(verdict))
		}
	case "share", "busy_share", "peak_share", "sampled_share", "configured", "cross_zone", "lost", "to_dead", "fail_reported", "fail_unreported",
		"dropped", "dropped_as_written", "unavailable", "local_reply", "untraced", "success", "failed":
		if t.Kind() == reflect.Float64 { // an integer of the same name counts requests or hosts
			d.role = shareRole
		}
	}
	return d
}

func listOf(item description) description { return description{kind: listKind, item: &item} }

// element describes the items of a list.
func (d description) element() description {
	if d.item == nil {
		return description{}
	}
	return *d.item
}

func (d description) fieldNames() []string { return slices.Sorted(maps.Keys(d.fields)) }

// forms says what a value can be, in words that can follow "is".
func (d description) forms() string {
	switch {
	case d.words != nil:
		return "one of " + strings.Join(d.words, ", ")
	case d.role == shareRole:
		return "a number from 0 to 1"
	case d.role == addressRole:
		return "IP:PORT, NAME:PORT or the path of a socket"
	case d.fields != nil:
		return "an object with the fields " + strings.Join(d.fieldNames(), ", ")
	}
	return string(d.kind)
}

// Field describes a field for the help.
type Field struct {
	Name, Values string
	IsOptional   bool
}

// EndpointFields returns the fields of an endpoint, sorted by name.
func EndpointFields() (fields []Field) {
	endpoint := describe(reflect.TypeFor[simulate.Endpoint](), objects{})
	for _, name := range endpoint.fieldNames() {
		d := endpoint.fields[name]
		fields = append(fields, Field{Name: name, Values: d.forms(), IsOptional: d.isOptional})
	}
	return fields
}
