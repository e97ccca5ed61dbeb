package eds

import (
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Config is a part of Envoy's configuration besides clusters and assignments: a bootstrap, a listener from LDS or a
// route configuration from RDS.
type Config struct {
	// Entry says where the part is, which bootstrap it belongs to and what the decoder found in it. It is an absent
	// resource that is not listed in File.Resources.
	Entry *Resource
	// Message is a Bootstrap, Listener or RouteConfiguration of the v3 API. It is nil if the entry only carries the
	// problems of an LDS or RDS file.
	Message proto.Message
	// Unchecked is set if Envoy is not given the part as written, so validation does not apply: it is in a config dump,
	// in a Kubernetes object that a controller completes, or is merged into another bootstrap.
	Unchecked bool
	// Inactive is set if the entry only carries a problem that a running proxy reports, such as a rejected listener. Message
	// then gives at most the type.
	Inactive bool
	// Fact is behind the problem of an inactive entry, if that is about the state of a running client.
	Fact *admindump.Fact
}

// Listener is a static or dynamic listener.
type Listener struct {
	Message   *listenerv3.Listener
	File      string     // as shown to the user
	Bootstrap *Bootstrap // that holds it or leads to its file; nil if there is none
}

// RouteConfig is a route configuration that listeners refer to by name.
type RouteConfig struct {
	Message   *routev3.RouteConfiguration
	File      string     // as shown to the user
	Bootstrap *Bootstrap // that leads to its file or is in the same dump; nil if there is none
}

// Bootstraps returns the bootstraps in the file, including those without static clusters and those in config dumps.
func (f *File) Bootstraps() []*Bootstrap {
	var out []*Bootstrap
	for _, c := range f.Configs {
		if _, ok := c.Message.(*bootstrapv3.Bootstrap); ok {
			out = append(out, c.Entry.Bootstrap)
		}
	}
	return out
}

// Listeners returns the listeners in the file and in the LDS files that were followed from it.
func (f *File) Listeners() []Listener {
	var out []Listener
	for _, c := range f.Configs {
		switch m := c.Message.(type) {
		case *bootstrapv3.Bootstrap:
			for _, static := range m.GetStaticResources().GetListeners() {
				out = append(out, Listener{static, c.Entry.File, c.Entry.Bootstrap})
			}
		case *listenerv3.Listener:
			if !c.Inactive {
				out = append(out, Listener{m, c.Entry.File, c.Entry.Surroundings()})
			}
		}
	}
	return out
}

// RouteConfigs returns the route configurations in the file and in the RDS files that were followed from it. Those that
// are written inside a listener are not included.
func (f *File) RouteConfigs() []RouteConfig {
	var out []RouteConfig
	for _, c := range f.Configs {
		if m, ok := c.Message.(*routev3.RouteConfiguration); ok && !c.Inactive {
			out = append(out, RouteConfig{m, c.Entry.File, c.Entry.Surroundings()})
		}
	}
	return out
}

// addConfig adds a part of the configuration, which is at node n, to the file.
func (r *reader) addConfig(m proto.Message, n document.Node, problems []diag.Problem) *Config {
	entry := r.newResource(ShapeResponse)
	entry.Absent, entry.Node, entry.Around = true, n, nil
	entry.Source, entry.Origin = FromFile, OriginCDS // Envoy treats unknown fields as in any dynamic resource
	entry.Problems, entry.Unreadable = problems, decode.HasFatal(problems)
	if named, ok := m.(interface{ GetName() string }); ok {
		entry.Name = named.GetName()
	}
	r.blameTemplate(entry, placeholder.Mark.IsAddress) // elsewhere, as in a script or a response body, the text may be literal
	c := &Config{Entry: entry, Message: m}
	r.file.Configs = append(r.file.Configs, c)
	return c
}

// adoptConfigs takes over what a reader found in the string host, which is a value of folder.
func (r *reader) adoptConfigs(inner *reader, host, folder document.Node) {
	for _, c := range inner.file.Configs {
		if !c.Entry.Embedded {
			c.Entry.Embedded, c.Entry.host, c.Entry.folder = true, host, folder
			c.Unchecked = c.Unchecked || isOverride(folder)
		}
		r.file.Configs = append(r.file.Configs, c)
	}
}

// isOverride reports whether a bootstrap that is a value of parent is merged into another one: by Envoy Gateway, or by
// --config-yaml in arguments that also name a file.
func isOverride(parent document.Node) bool {
	return envoyjson.TextOf(parent, "type") == "Merge" || slices.ContainsFunc(envoyjson.Items(parent), func(arg document.Node) bool {
		text := envoyjson.ValueOf(arg).Text
		return text == "-c" || strings.HasPrefix(text, "--config-path")
	})
}
