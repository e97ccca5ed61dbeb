package convert

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/eds"
)

// omit records that something is not in the output.
func (b *batch) omit(file, what string) {
	b.omitted = append(b.omitted, Loss{File: file, Message: what})
}

// omitAll records a list of names, unless it is empty.
func (b *batch) omitAll(file, what string, names []string) {
	if len(names) > 0 {
		slices.Sort(names)
		b.omit(file, what+" ("+strings.Join(slices.Compact(names), ", ")+")")
	}
}

// noteSurroundings records what a file holds besides the messages that are converted.
func (b *batch) noteSurroundings(f Input) {
	name, selected := f.File.Name, b.c.selected(f)
	b.omitted = append(b.omitted, omittedText(f)...)
	if len(selected) < len(withoutRepeats(f.File.Resources)) {
		b.omit(name, "resources with other names")
	}
	var settings, clusters []string
	for _, r := range selected {
		switch {
		case r.Cluster == nil || holdsClusters(b.target.Shape):
		case r.Absent:
			clusters = append(clusters, r.Cluster.Message.GetName())
		default:
			settings = append(settings, setFields(r.Cluster.Message, "load_assignment")...)
		}
	}
	b.omitAll(name, "cluster fields", settings)
	b.omitAll(name, "clusters without endpoints", clusters)
	for _, bootstrap := range f.File.Bootstraps() {
		if b.target.bootstrap == nil {
			b.omitAll(name, "bootstrap fields", BootstrapSettings(bootstrap.Message))
		}
	}
	if slices.ContainsFunc(f.File.Resources, isEnclosed) {
		b.omit(name, "the rest of the enclosing document")
	} else {
		b.omitAll(name, "other content", otherContent(f.File))
	}
}

func isEnclosed(r *eds.Resource) bool { return r.Embedded || !slices.Contains(Shapes(), r.Shape) }

// Encloses reports whether a file has more around its resources than any of the Shapes.
func Encloses(f *eds.File) bool {
	return slices.ContainsFunc(f.Resources, isEnclosed) || len(otherContent(f)) > 0
}

// BootstrapSettings names the fields of a bootstrap other than its static clusters.
func BootstrapSettings(b *bootstrapv3.Bootstrap) []string {
	return append(setFields(b, "static_resources"), setFields(b.GetStaticResources(), "clusters")...)
}

// ClusterSettings names the fields of a cluster that differ from those of any cluster that is made for its assignment.
func ClusterSettings(c *clusterv3.Cluster) []string {
	rest, made := proto.CloneOf(c), newClusterFor(c.GetLoadAssignment())
	if rest.GetName() == made.GetName() {
		rest.Name = ""
	}
	if kind := policy.ClusterType(c); kind == policy.TypeStatic || kind == policy.ClusterType(made) {
		rest.ClusterDiscoveryType = nil
	}
	if proto.Equal(rest.GetConnectTimeout(), made.GetConnectTimeout()) {
		rest.ConnectTimeout = nil
	}
	if proto.Equal(rest.GetCommonLbConfig(), localityWeighting()) {
		rest.CommonLbConfig = nil
	}
	return slices.Sorted(slices.Values(setFields(rest, "load_assignment")))
}

// noteEnvelope records the fields of a response and of its Resource wrappers that are not carried over.
func (b *batch) noteEnvelope(e *envelope) {
	if e.response != nil && b.target.Response == nil {
		b.omitAll(e.file, "response fields", setFields(e.response, "type_url"))
	}
	if len(e.wrappers) == 0 || b.keepsWrappers() {
		return
	}

	var fields []string
	for _, w := range e.wrappers {
		fields = append(fields, setFields(w, "resource")...)
	}
	b.omitAll(e.file, "Resource fields", fields)
}

// keepsWrappers reports whether the output has the Resource wrappers of the input.
func (b *batch) keepsWrappers() bool {
	switch b.target.Shape {
	case eds.ShapeResource, eds.ShapeDeltaResponse:
		return true
	case eds.ShapeResponse:
		return b.allWrapped()
	default:
		return false
	}
}

func (b *batch) allWrapped() bool {
	return !slices.ContainsFunc(b.items, func(it Item) bool { return it.Wrapper != nil && !it.Wrapped })
}

// setFields lists the populated fields of a message, with one exception.
func setFields(m proto.Message, except protoreflect.Name) []string {
	var names []string
	for fd := range m.ProtoReflect().Range {
		if fd.Name() != except {
			names = append(names, string(fd.Name()))
		}
	}
	return names
}

// otherContent names the parts of a text file that are outside every resource, cluster, response and bootstrap.
func otherContent(f *eds.File) []string {
	known := map[document.Node]bool{}
	for _, r := range f.Resources {
		n := r.Node
		if r.Cluster != nil {
			n = r.Cluster.Node
		}
		if r.Bootstrap != nil {
			n = r.Bootstrap.Node
		}
		if r.Response != nil && n.IsValid() {
			n = n.Document().Root
		}
		known[n.Target()] = true
	}

	hasResourceWithoutNode := known[document.Node{}]
	if hasResourceWithoutNode && len(f.Docs) == 1 {
		return nil
	}

	var names []string
	for i, d := range f.Docs {
		if !d.Root.IsValid() {
			continue
		}
		others, found := outside(d.Root, known)
		if !found && d.Root.Kind() != document.Scalar {
			others = []string{fmt.Sprintf("document %d", i+1)}
		}
		names = append(names, others...)
	}
	return names
}

// outside names the branches of n that hold no known node. found reports whether any branch holds one.
func outside(n document.Node, known map[document.Node]bool) (names []string, found bool) {
	if known[n.Target()] {
		return nil, true
	}
	if !isCollection(n) {
		return nil, false
	}

	for child := n.First(); child.IsValid(); child = child.Next() {
		name := "list items"
		if n.Kind() == document.Mapping {
			name, child = child.Target().Text(), child.Next()
		}
		if inner, ok := outside(child, known); ok {
			names, found = append(names, inner...), true
		} else {
			names = append(names, name)
		}
	}
	return names, found
}

func isCollection(n document.Node) bool {
	return n.Kind() == document.Mapping || n.Kind() == document.Sequence
}

// textProtoComment matches a # outside quotes.
var textProtoComment = lazy.Regexp(`(?m)^([^"'#\n]|"(\\.|[^"\\\n])*"|'(\\.|[^'\\\n])*')*#`)

// omittedText lists what is lost whenever a text is parsed and written again.
func omittedText(f Input) []Loss {
	found := map[string]bool{}
	if f.File.Format == eds.TextProto && bytes.Contains(f.Data, []byte("#")) && textProtoComment().Match(f.Data) {
		found["comments"] = true
	}
	for _, d := range f.File.Docs {
		for range d.Comments() {
			found["comments"] = true
			break
		}
		findUnreadKeys(d.Root, found)
	}
	var omitted []Loss
	for _, what := range slices.Sorted(maps.Keys(found)) {
		omitted = append(omitted, Loss{File: f.File.Name, Message: what})
	}
	return omitted
}

// findUnreadKeys adds the kinds of entries below n that Envoy does not read.
func findUnreadKeys(n document.Node, found map[string]bool) {
	if !isCollection(n) {
		return
	}
	seen := map[string]bool{}
	for _, entry := range textedit.Entries(n) {
		switch key, ok := envoyjson.ReadKey(entry.Key); {
		case !ok:
			found["keys tagged !ignore"] = true
		case seen[key]:
			found["repeated keys"] = true
		default:
			seen[key] = true
		}
	}
	for child := n.First(); child.IsValid(); child = child.Next() {
		findUnreadKeys(child, found)
	}
}
