package eds

import (
	"fmt"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// followListeners loads the LDS file of each bootstrap, and then the RDS files that the listeners reference.
func (f *follower) followListeners() {
	for _, c := range f.file.Configs {
		if m, ok := c.Message.(*bootstrapv3.Bootstrap); ok && !c.Unchecked {
			f.followLDS(c.Entry, m.GetDynamicResources().GetLdsConfig())
		}
	}
	f.followRouteFiles()
}

// followRouteFiles loads each route configuration that the listeners of a bootstrap take from a file, once.
func (f *follower) followRouteFiles() {
	type subscription struct {
		bootstrap  *Bootstrap
		file, name string
	}
	seen := map[subscription]bool{}
	for _, c := range f.file.Configs {
		if c.Unchecked || c.Message == nil || f.isInReferencedKey(c) {
			continue
		}

		var root diag.Path
		if c.Entry.Shape == ShapeBootstrap {
			root = root.Field("bootstrap")
		}

		envoyapi.Walk(c.Message, root, func(v envoyapi.Visit) bool {
			manager, ok := v.Message.(*hcmv3.HttpConnectionManager)
			if !ok {
				return true
			}

			file, at := sourcePath(manager.GetRds().GetConfigSource(), v.Path.Field("rds.config_source"))
			if s := (subscription{c.Entry.Bootstrap, file, manager.GetRds().GetRouteConfigName()}); !seen[s] {
				seen[s] = true
				f.followRDS(c.Entry, file, at, s.name)
			}
			return false
		})
	}
}

func (f *follower) followLDS(entry *Resource, source *corev3.ConfigSource) {
	file, at := sourcePath(source, diag.Path{}.Field("bootstrap.dynamic_resources.lds_config"))
	ref := xdsfile.Reference{Kind: xdsfile.LDS, Path: file}
	if r := f.readConfigFile(entry, ref, at, &listenerv3.Listener{}); r != nil {
		rejectDuplicateListeners(r.decodedConfigs())
		entry.recordConfigs(ref, r)
		f.addConfigsOf(entry, r.file.Configs)
	}
}

func rejectDuplicateListeners(listeners []*Config) {
	seen := map[string]bool{}
	for _, c := range listeners {
		name := c.Entry.Name
		if seen[name] {
			c.rejectName(fmt.Sprintf("an earlier listener is also named %q", name),
				fmt.Sprintf("Error adding/updating listener(s) %s: duplicate listener %[1]s found", name))
		}
		seen[name] = true
	}
}

func (f *follower) followRDS(entry *Resource, file string, at diag.Path, want string) {
	ref := xdsfile.Reference{Kind: xdsfile.RDS, Path: file, For: want}
	r := f.readConfigFile(entry, ref, at, &routev3.RouteConfiguration{})
	if r == nil {
		return
	}

	switch found := r.decodedConfigs(); {
	case len(found) > 1:
		found[1].rejectName(fmt.Sprintf("an RDS file must contain one route configuration, not %d", len(found)),
			fmt.Sprintf("Unexpected RDS resource length: %d", len(found)))
	case len(found) == 1 && found[0].Entry.Name != want:
		got := found[0].Entry.Name
		found[0].rejectName(fmt.Sprintf("the route configuration is named %q, but the listener asks for %q", got, want),
			fmt.Sprintf("Unexpected RDS configuration (expecting %s): %s", want, got))
	}
	entry.recordConfigs(ref, r)
	r.addMissingRoutes(want)
	f.addConfigsOf(entry, r.file.Configs)
}

// addMissingRoutes adds an empty route configuration if an RDS file lacks the one that its listener asks for. Envoy then starts
// with no routes. Text that was not decoded or rendered may still have them.
func (r *reader) addMissingRoutes(name string) {
	mayHaveRoutes := func(c *Config) bool { return c.Entry.Name == name || c.Entry.Unreadable }
	if slices.ContainsFunc(r.file.Configs, mayHaveRoutes) || HasPlaceholder(name) || len(r.placeholders()) > 0 {
		return
	}

	var problems []diag.Problem
	if len(r.file.Configs) == 0 { // anything else in the file has an error of its own
		problems = append(problems, diag.Problem{
			Rule: "config-file-invalid", Envoy: stage.Never.With(diag.Drop), FailsRequests: true,
			Message: fmt.Sprintf("the RDS file has no route configuration %q, so its listener starts without routes", name),
		})
	}
	r.addConfig(&routev3.RouteConfiguration{Name: name}, document.Node{}, problems)
}

func (c *Config) rejectName(message, says string) {
	c.Entry.Problems = append(c.Entry.Problems, diag.Problem{
		Rule: "config-file-invalid", Path: diag.Path{}.Field("name"), Message: message, Envoy: diag.Override{Message: says},
	})
}

// readConfigFile reads the file that an entry references at a path, whose resources must have the type of want. It returns
// nil if there is no such file.
func (f *follower) readConfigFile(entry *Resource, ref xdsfile.Reference, at diag.Path, want proto.Message) *reader {
	if ref.Path == "" {
		return nil
	}
	file, err := f.open(entry, ref.Path, fileKind(ref.Kind))
	if err != nil {
		entry.reportMissing("config-path-not-found", ref, at, err)
		return nil
	}
	r := &reader{Loader: f.Loader, file: &File{}, name: file.Name, src: f.textOf(file).Source, suffix: suffixOf(ref.Path)}
	problems := envelopeProblems(file)
	if len(file.Docs) > 0 {
		problems = append(problems, r.decodeConfigs(file.Docs[0].Root, want)...)
	} else {
		problems = append(problems, r.unmarshalConfigs(file.Format, want)...)
	}
	if len(problems) > 0 {
		r.addConfig(nil, document.Node{}, problems)
	}
	return r
}

// decodedConfigs leaves out the entry that only carries the problems of the file.
func (r *reader) decodedConfigs() []*Config {
	return slices.DeleteFunc(slices.Clone(r.file.Configs), func(c *Config) bool { return c.Message == nil })
}

// addConfigsOf adds the content of a file that an entry references.
func (f *follower) addConfigsOf(entry *Resource, configs []*Config) {
	for _, c := range configs {
		c.Entry.Bootstrap, c.Entry.Followed, c.Entry.folder = entry.Bootstrap, true, entry.folder
	}
	f.file.Configs = append(f.file.Configs, configs...)
}

// envelopeProblems returns what is wrong with a response apart from its resources, which open took for assignments.
func envelopeProblems(file *File) []diag.Problem {
	if len(file.Resources) == 0 {
		return nil
	}
	first := file.Resources[0]
	problems := slices.Clone(first.Around)
	if first.Response == nil {
		problems = append(problems, first.Problems...)
	}
	return slices.DeleteFunc(problems, func(p diag.Problem) bool { return p.Rule == "any-type-mismatch" })
}

// decodeConfigs adds the resources of a response in YAML or JSON, and returns the problems of those of another type.
func (r *reader) decodeConfigs(response document.Node, want proto.Message) []diag.Problem {
	var problems []diag.Problem
	for i, n := range envoyjson.Items(envoyjson.Child(response, "resources")) {
		if isEmptyEntry(n) {
			r.addConfig(want.ProtoReflect().New().Interface(), n, nil)
			continue
		}

		n = unwrapped(n)
		url := envoyjson.TextOf(n, "@type")
		if hasTypePrefix(url) && envoyapi.MessageName(url) == string(proto.MessageName(want)) {
			r.decodeConfig(n, want.ProtoReflect().New().Interface(), i)
			continue
		}
		problems = append(problems, r.entryTypeProblems(n, i, want)...)
	}
	return problems
}

// entryTypeProblems says why Envoy refuses the i-th entry of a response, which does not have the type of want.
func (r *reader) entryTypeProblems(n document.Node, i int, want proto.Message) []diag.Problem {
	d := r.newDecoder(decode.Location{File: r.name, Root: envoyapi.ResponseMessage, Path: fmt.Sprintf("resources[%d]", i), Message: "google.protobuf.Any", Depth: 2})
	d.Decode(n, &anypb.Any{})
	if d.Unreadable {
		return d.Problems
	}

	if url, at, _ := envoyjson.TypeURL(n); url != "" {
		return []diag.Problem{wrongResourceType(url, at.Span(), want)}
	}
	return nil
}

// unmarshalConfigs is decodeConfigs for binary and text protobuf.
func (r *reader) unmarshalConfigs(format Format, want proto.Message) []diag.Problem {
	unmarshal := proto.Unmarshal
	if format != Binary {
		unmarshal = UnmarshalText
	}
	var response discoveryv3.DiscoveryResponse
	if unmarshal(r.src, &response) != nil {
		return nil // already reported with the envelope
	}
	return r.unpackConfigs(response.GetResources(), want)
}

// unpackConfigs adds the resources that have the type of want, and returns the problems of the others.
func (r *reader) unpackConfigs(resources []*anypb.Any, want proto.Message) []diag.Problem {
	var problems []diag.Problem
	for _, a := range resources {
		if wrapper := new(discoveryv3.Resource); a.UnmarshalTo(wrapper) == nil {
			a = wrapper.GetResource()
		}
		if m := want.ProtoReflect().New(); a.UnmarshalTo(m.Interface()) == nil {
			r.addConfig(m.Interface(), document.Node{}, append(r.wireProblems(m, nil, nil), r.packedProblems(m.Interface())...))
		} else if a != nil {
			problems = append(problems, wrongResourceType(a.GetTypeUrl(), diag.Span{}, want))
		}
	}
	return problems
}

func wrongResourceType(url string, at diag.Span, want proto.Message) diag.Problem {
	name := proto.MessageName(want)
	return diag.Problem{
		Rule: "config-file-invalid", Span: at, Message: fmt.Sprintf("the resource of type %q is not a valid %s", url, name.Name()),
		Envoy: stage.Unpack.Says(fmt.Sprintf("Unable to unpack as %s: <dump>", name)),
	}
}
