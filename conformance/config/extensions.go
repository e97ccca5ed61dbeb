package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/anypb"
)

// extensionPlaces maps the packages of a kind of extension to the messages in the valid bootstrap that they can replace.
var extensionPlaces = []struct {
	packages *regexp.Regexp
	replaces []protoreflect.Name
}{
	{regexp.MustCompile(`^envoy\.extensions\.filters\.http\.\w+\.v3$`), []protoreflect.Name{"Buffer", "BufferPerRoute"}},
	{regexp.MustCompile(`^envoy\.extensions\.filters\.network\.\w+\.v3$`), []protoreflect.Name{"ConnectionLimit", "TcpProxy"}},
	{regexp.MustCompile(`^envoy\.extensions\.filters\.listener\.`), []protoreflect.Name{"TlsInspector"}},
	{regexp.MustCompile(`^envoy\.extensions\.access_loggers\.`), []protoreflect.Name{"StdoutAccessLog"}},
	{regexp.MustCompile(`^envoy\.extensions\.transport_sockets\.`), []protoreflect.Name{"DownstreamTlsContext", "UpstreamTlsContext"}},
	{regexp.MustCompile(`^envoy\.extensions\.compression\..*\.compressor\.`), []protoreflect.Name{"Gzip"}},
	{regexp.MustCompile(`^envoy\.extensions\.resource_monitors\.`), []protoreflect.Name{"FixedHeapConfig"}},
	{regexp.MustCompile(`^envoy\.(extensions\.stat_sinks|config\.metrics)\.`), []protoreflect.Name{"MetricsServiceConfig"}},
	{regexp.MustCompile(`^envoy\.(extensions\.tracers|config\.trace)\.`), []protoreflect.Name{"ZipkinConfig"}},
}

// cloudExtension matches extensions that are never configured, because they may look for credentials on the network.
var cloudExtension = regexp.MustCompile(`/(aws|gcp|alts|s2a|xray)`)

// brokenExtensions returns a bootstrap for each extension and place, in which the extension's message breaks a constraint.
// This finds the extensions that do not validate their configuration.
func (m mutator) brokenExtensions(valid []byte) ([]testCase, error) {
	var cases []testCase
	for _, place := range extensionPlaces {
		for _, desc := range outermostMessages(place.packages) {
			broken := m.breakConstraint(desc)
			if broken == nil {
				continue
			}
			for _, old := range place.replaces {
				c, err := variant(valid, func(sites []site) string {
					s := sites[slices.IndexFunc(sites, func(s site) bool { return s.desc.Name() == old })]
					clear(s.object)
					maps.Copy(s.object, broken)
					return fmt.Sprintf("%s: replace by a broken %s", old, desc.FullName())
				})
				if err != nil {
					return nil, err
				}
				cases = append(cases, c)
			}
		}
	}
	return cases, nil
}

// breakConstraint returns a typed_config that decodes but is not valid, or nil if it finds none.
func (m mutator) breakConstraint(desc protoreflect.MessageDescriptor) map[string]any {
	for range 100 {
		object := map[string]any{"@type": "type.googleapis.com/" + desc.FullName()}
		m.setField(site{object, desc})
		var packed anypb.Any
		if data, err := json.Marshal(object); err != nil || protojson.Unmarshal(data, &packed) != nil {
			continue
		}
		message, _ := packed.UnmarshalNew() // just encoded
		if v, ok := message.(interface{ Validate() error }); ok && v.Validate() != nil {
			return object
		}
	}
	return nil
}

// outermostMessages returns the messages in the matching v3 packages, except those that are only parts of others.
func outermostMessages(packages *regexp.Regexp) []protoreflect.MessageDescriptor {
	var all []protoreflect.MessageDescriptor
	parts := map[protoreflect.MessageDescriptor]bool{}
	for file := range protoregistry.GlobalFiles.RangeFiles {
		if file.Package().Name() != "v3" || !packages.MatchString(string(file.Package())) || cloudExtension.MatchString(file.Path()) {
			continue
		}
		for i := range file.Messages().Len() {
			desc := file.Messages().Get(i)
			all = append(all, desc)
			if strings.Contains(string(desc.Name()), "Route") {
				continue // a per-route configuration often holds the filter's own message
			}
			for k := range desc.Fields().Len() {
				parts[desc.Fields().Get(k).Message()] = true
			}
		}
	}
	slices.SortFunc(all, func(a, b protoreflect.MessageDescriptor) int { return cmp.Compare(a.FullName(), b.FullName()) })
	return slices.DeleteFunc(all, func(d protoreflect.MessageDescriptor) bool { return parts[d] })
}
