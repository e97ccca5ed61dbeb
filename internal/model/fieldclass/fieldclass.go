// Package fieldclass says what each field, filter and runtime key on a request's path can do to requests. Whatever it
// does not know is assumed to matter.
package fieldclass

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Class says what a setting can do to requests.
type Class uint8

// The classes. All but Irrelevant can affect requests.
const (
	// Irrelevant settings only observe requests, like logs and statistics.
	Irrelevant Class = iota
	// Requests settings can affect requests but not the shares of first attempts, like timeouts, TLS and rewrites.
	Requests
	// Shares settings can change the shares and are not modelled. A simulation must name them.
	Shares
	// Modelled settings are read by the simulation.
	Modelled
)

var classNames = [...]string{Irrelevant: "irrelevant", Requests: "requests", Shares: "shares", Modelled: "modelled"}

//go:embed fields.txt
var tableText string

// The sections of the table that are not messages.
const (
	filterSection  = "filters"
	runtimeSection = "runtime"
)

// fieldTable is the content of fields.txt.
type fieldTable struct {
	classes  map[string]map[string]Class // by section and name
	limits   map[protoreflect.FullName]limit
	selects  map[protoreflect.FullName]bool
	purposes map[string]Purpose // by FilterKind
}

var table = sync.OnceValue(func() fieldTable {
	t := fieldTable{map[string]map[string]Class{}, map[protoreflect.FullName]limit{}, map[protoreflect.FullName]bool{}, map[string]Purpose{}}
	var section string
	for line := range strings.Lines(tableText) {
		switch words := strings.Fields(line); {
		case len(words) == 0 || words[0] == "#":
		case len(words) == 1:
			section = words[0]
		default:
			for _, entry := range words[1:] {
				t.add(section, words[0], entry)
			}
		}
	}
	return t
})

func (t fieldTable) add(section, keyword, entry string) {
	name, unset, _ := strings.Cut(entry, "=")
	field := protoreflect.FullName("envoy." + section + "." + name)
	switch keyword {
	case "limits", "timeouts":
		t.limits[field] = limit{unset: unset, zeroDisables: keyword == "timeouts"}
	case "selects":
		t.selects[field] = true
	case string(Pins), string(Aborts), string(Throttles):
		t.purposes[name] = Purpose(keyword)
	default:
		if t.classes[section] == nil {
			t.classes[section] = map[string]Class{}
		}
		t.classes[section][name] = Class(slices.Index(classNames[:], keyword))
	}
}

// Selects reports whether a field helps to choose the route, cluster or host of a request, other than by being the match
// or the clusters of a route.
func Selects(field protoreflect.FieldDescriptor) bool { return table().selects[field.FullName()] }

// SelectsByName is Selects for a field of which only the name is known.
func SelectsByName(name string) bool {
	for field := range table().selects {
		if string(field.Name()) == name {
			return true
		}
	}
	return false
}

func shortName(name protoreflect.FullName) string { return strings.TrimPrefix(string(name), "envoy.") }

// Field returns the class of a field in a message that is itself of class outer. Start with Modelled at a bootstrap,
// listener, route configuration or cluster, and pass each result on to the fields inside. Where the message is the
// configuration of a filter, outer is the result of Filter.
func Field(outer Class, field protoreflect.FieldDescriptor) Class {
	class, listed := table().classes[shortName(field.ContainingMessage().FullName())][string(field.Name())]
	if !listed {
		return outer
	}
	return min(outer, class) // nothing inside a setting has more effect than the setting
}

// RuntimeKey returns the class of a key of Envoy's runtime. Routes and clusters can name keys of their own, so an unknown
// key can affect requests.
func RuntimeKey(key string) Class {
	for pattern, class := range table().classes[runtimeSection] {
		prefix, wildcard := strings.CutSuffix(pattern, "*")
		matchesWildcard := wildcard && strings.HasPrefix(key, prefix)
		if key == pattern || matchesWildcard {
			return class
		}
	}
	return Requests
}
