// Package istio answers questions about Kubernetes and Istio objects by having the real istiod translate them. istiod runs in
// the companion program edsctl-istio. This package finds the objects, adds what a cluster would add to them, runs the companion
// and compares its output with what the objects say. It does not model Istio.
package istio

import (
	"bytes"
	"fmt"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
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
	File string
	*k8s.Contents
	Objects []*Object
	// Live is set if the objects were just read from a cluster.
	Live bool
	// Chosen is set if the user named the file or its command, so that it is meant to override earlier definitions.
	Chosen bool
	// Unused is set if the file is not deployed with the renderings. Its objects are only compared.
	Unused    bool
	Treatment rendering.Treatment

	unread []byte // the text of a template or invalid file
}

// Clone returns a copy that a translation can fill in.
func (m *Manifest) Clone() *Manifest {
	clone := *m
	clone.Objects = make([]*Object, len(m.Contents.Objects))
	for i, o := range m.Contents.Objects {
		clone.Objects[i] = &Object{Object: o, manifest: &clone}
	}
	return &clone
}

// HidesObjects reports whether a template or invalid file may have objects that affect traffic.
func (m *Manifest) HidesObjects() bool {
	return MentionsMeshAPI(m.unread) || m.MayHide(append(k8s.PodKinds(), "Service", "Namespace", "Ingress")...)
}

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

// Scan returns the objects in a YAML or JSON text, or nil if the text is not a manifest.
func Scan(file string, data []byte, limits document.Limits) *Manifest {
	data = document.ToUTF8(data)
	if isProgram(file, data) {
		return nil
	}
	contents := k8s.Scan(data, limits)
	if contents == nil {
		return nil
	}
	m := &Manifest{File: file, Contents: contents}
	if !m.Complete() {
		m.unread = data
	}
	return m.Clone()
}

// isProgram reports whether a file is a script, which may quote a manifest or generate one.
func isProgram(file string, data []byte) bool {
	extensions := []string{".sh", ".bash", ".zsh", ".ps1", ".jsonnet", ".libsonnet", ".cue", ".tf", ".py", ".md"}
	return slices.Contains(extensions, path.Ext(file)) || bytes.HasPrefix(data, []byte("#!/"))
}
