// Package istio answers questions about Kubernetes and Istio objects by having the real istiod translate them. istiod runs in
// the companion program edsctl-istio. This package finds the objects, adds what a cluster would add to them, runs the companion
// and compares its output with what the objects say. It does not model Istio.
package istio

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// API groups.
const (
	groupCore         = ""
	groupIstio        = "networking.istio.io"
	groupGatewayAPI   = "gateway.networking.k8s.io"
	groupEnvoyGateway = "gateway.envoyproxy.io"
	groupKustomize    = "kustomize.config.k8s.io"
)

// Manifest is a file with Kubernetes objects.
type Manifest struct {
	File    string
	Docs    []*document.Document
	Objects []*Object
	// Live is set if the objects were just read from a cluster.
	Live bool
	// Chosen is set if the user named the file or its command, so that it is meant to override earlier definitions.
	Chosen bool
	// Unused is set if the file is not deployed with the renderings. Its objects are only compared.
	Unused    bool
	Kustomize rendering.Treatment

	template bool     // the file has placeholders, and its objects that have one are left out
	broken   *Problem // the syntax error that ended the reading
	unread   []byte   // the text of a template or broken file
	kinds    []string // those in unread
	// mentionsMeshAPI is set if the objects that could not be read may be Istio's or a gateway's.
	mentionsMeshAPI bool
}

// Clone returns a copy that a translation can fill in.
func (m *Manifest) Clone() *Manifest {
	clone := *m
	clone.Objects = make([]*Object, len(m.Objects))
	for i, o := range m.Objects {
		clone.Objects[i] = &Object{Object: o.Object, manifest: &clone}
	}
	return &clone
}

// mayHave reports whether the text that could not be read may have an object of one of some kinds.
func (m *Manifest) mayHave(kinds ...string) bool {
	return slices.ContainsFunc(m.kinds, func(kind string) bool { return kind == "{{" || slices.Contains(kinds, kind) })
}

// HidesObjects reports whether a template or invalid file may have objects that affect traffic.
func (m *Manifest) HidesObjects() bool {
	return !m.Complete() && (m.mentionsMeshAPI || m.mayHave(append(podKinds(), "Service", "Namespace")...))
}

// Conflict reports whether two manifests, either of which may be nil, define the same Service, workload or rule differently.
func Conflict(a, b *Manifest) bool {
	if a == nil || b == nil {
		return false
	}
	defined := map[k8s.ID]*Object{}
	for _, o := range a.Objects {
		defined[o.ID] = o
	}
	return slices.ContainsFunc(b.Objects, func(o *Object) bool {
		other := defined[o.ID]
		return other != nil && (o.isRule() || o.isService() || o.hasPods() && o.Kind != "Pod") && len(k8s.Compare(o.spec(), other.spec())) > 0
	})
}

// FluxTargets returns the namespaces into which Flux applies directories. An empty one leaves the choice to the files.
func FluxTargets(manifests []*Manifest) map[string][]string {
	targets := map[string][]string{}
	for _, o := range inOrderOfApplication(manifests) {
		if o.Is("kustomize.toolkit.fluxcd.io", "Kustomization") {
			directory := path.Join(".", k8s.Text(o.spec(), "path"))
			targets[directory] = append(targets[directory], k8s.Text(o.spec(), "targetNamespace"))
		}
	}
	return targets
}

// Complete reports whether all of the file could be read.
func (m *Manifest) Complete() bool { return !m.template && m.broken == nil }

// Object is a Kubernetes object in a manifest. Translate fills in a namespace that the manifest leaves to kubectl.
type Object struct {
	k8s.Object
	manifest *Manifest
	guessed  bool // neither the object, a Kustomization nor the user gives its namespace
	// doubt is set if a cluster may have the object in another form, and leftOut if it is not translated for that reason.
	doubt   *doubt
	leftOut bool
}

// withPlace is String with the file and line.
func (o *Object) withPlace() string {
	if o.manifest.Live {
		return o.String()
	}
	return fmt.Sprintf("%s (%s:%d)", o, o.manifest.File, o.Span().Start.Line)
}

// seenFrom is withPlace for a message about another object, which may be in the same file.
func (o *Object) seenFrom(other *Object) string {
	if o.manifest == other.manifest && !o.manifest.Live {
		return fmt.Sprintf("%s (line %d)", o, o.Span().Start.Line)
	}
	return o.withPlace()
}

func (o *Object) spec() document.Node { return k8s.Child(o.Node, "spec") }

// MentionsMeshAPI reports whether a text may have objects of Istio, Gateway API or Envoy Gateway. It is much faster than Scan.
func MentionsMeshAPI(data []byte) bool {
	data = document.ToUTF8(data)
	if !bytes.Contains(data, []byte("/v1")) { // a faster search, because its first byte is rare
		return false
	}
	return slices.ContainsFunc([]string{groupIstio, groupGatewayAPI, groupEnvoyGateway}, func(group string) bool {
		return bytes.Contains(data, []byte(group+"/v1"))
	})
}

// apiVersionKey matches a text that is meant as a manifest, even if it cannot be parsed.
var apiVersionKey = regexp.MustCompile(`(?m)^[\s{-]*"?apiVersion"?\s*:`)

// kindKey matches the kind of an object in a text that cannot be parsed, or the start of a placeholder for it.
var kindKey = regexp.MustCompile(`(?m)(?:^(?:- )?|[{,]\s*)"?kind"?:\s*["']?(\w+|\{\{)`)

// Scan returns the objects in a YAML or JSON text, including the items of Lists, or nil if the text is not a manifest.
func Scan(file string, data []byte, limits document.Limits) *Manifest {
	data = document.ToUTF8(data)
	if !bytes.Contains(data, []byte("apiVersion")) || isProgram(file, data) {
		return nil
	}
	docs, err := k8s.Parse(data, limits)
	m := &Manifest{File: file, Docs: docs, mentionsMeshAPI: MentionsMeshAPI(data)}
	placeholders := bytes.Contains(data, []byte("{{"))
	for _, doc := range docs {
		if placeholders && hasPlaceholder(doc.Root) {
			m.template = m.template || apiVersionKey.Match(data)
		} else {
			m.add(doc)
		}
	}
	if syntax, ok := errors.AsType[*document.SyntaxError](err); ok && apiVersionKey.Match(data) {
		m.template = placeholders || variable.Match(lineAt(data, syntax.Span.Start.Line))
		if !m.template {
			message := "YAML syntax error: " + syntax.Message
			m.broken = &Problem{Rule: ruleObjectInvalid, Severity: diag.Error, File: file, Span: syntax.Span, Message: message}
		}
	}
	if len(m.Objects) == 0 && m.Complete() {
		return nil
	}
	if !m.Complete() {
		m.unread = data
		for _, match := range kindKey.FindAllSubmatch(data, -1) {
			m.kinds = append(m.kinds, string(match[1]))
		}
	}
	return m
}

// lineAt returns a line by its number, which starts at 1.
func lineAt(data []byte, number int) []byte {
	for line := range bytes.Lines(data) {
		number--
		if number == 0 {
			return line
		}
	}
	return nil
}

// isProgram reports whether a file is a script, which may quote a manifest or generate one.
func isProgram(file string, data []byte) bool {
	extensions := []string{".sh", ".bash", ".zsh", ".ps1", ".jsonnet", ".libsonnet", ".cue", ".tf", ".py", ".md"}
	return slices.Contains(extensions, path.Ext(file)) || bytes.HasPrefix(data, []byte("#!/"))
}

// add adds the objects of a document. One that lacks its apiVersion or kind counts only if it has a name and a spec, unlike
// a Chart.yaml.
func (m *Manifest) add(doc *document.Document) {
	for _, o := range k8s.Objects(doc) {
		if o.APIVersion != "" && o.Kind != "" || o.Name != "" && k8s.Child(o.Node, "spec").IsValid() {
			m.Objects = append(m.Objects, &Object{Object: o, manifest: m})
		}
	}
}

// hasPlaceholder finds the {{ }} of a template that happens to be valid YAML: either as a mapping that is used as a key, or in a
// name. Other strings, such as alert texts and annotations, may contain braces for other programs.
func hasPlaceholder(n document.Node) bool {
	if n.Kind() == document.Mapping && strings.Contains(k8s.Text(n, "name")+k8s.Text(n, "namespace")+k8s.Text(n, "host"), "{{") {
		return true
	}
	isKey := n.Kind() == document.Mapping
	for c := n.First(); n.Kind() != document.Alias && c.IsValid(); c = c.Next() {
		if isKey && c.Kind() == document.Mapping || hasPlaceholder(c) {
			return true
		}
		isKey = n.Kind() == document.Mapping && !isKey
	}
	return false
}
