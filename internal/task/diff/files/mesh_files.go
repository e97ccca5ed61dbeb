package files

import (
	"bytes"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// mentionsMesh finds a text with objects or settings of a mesh, or with objects from which a controller generates routes.
var mentionsMesh = lazy.Matcher(`apiVersion"?:\s*["']?((networking|security|extensions|install)\.istio\.io|`+
	`gateway\.(networking\.k8s|envoyproxy)\.io|flagger\.app|serving\.knative\.dev)/|\bmeshConfig"?:|(?m:^ +mesh: [|>])|`+
	`ingress(\.class|ClassName)["']?:\s*["']?istio`, "istio", "gateway.", "flagger.app", "knative.dev", "meshConfig", "mesh: ")

// meshContent is what a file has for a mesh or a gateway.
type meshContent struct {
	objects []*meshObject
	quoted  string // a digest of the strings with objects that a deployment tool will read, such as inline patches
	envoy   string // a digest of the other objects that name Envoy's types
}

// readMesh finds the mesh objects of a file. ok is false if it is invalid or a template, and so can only be compared as text.
func readMesh(file string, data []byte) (content meshContent, ok bool) {
	docs, err := k8s.Parse(data, document.Limits{})
	if err != nil || bytes.Contains(data, []byte("#@")) {
		return content, false
	}
	objects := k8s.Objects(docs...)
	if len(objects) > 0 && bytes.Contains(data, []byte("{{")) {
		if m := k8s.Scan(data, document.Limits{}); m != nil && !m.Complete() {
			return content, false
		}
	}

	var d envoyjson.Digester
	for _, o := range objects {
		if isMeshObject(o) {
			content.objects = append(content.objects, &meshObject{Object: o, file: file})
			continue
		}
		content.search(file, o.Node, true)
		if envoyType().Match(sourceOf(o.Node)) {
			content.envoy += d.Digest(o.Node)
		}
	}

	for _, doc := range docs {
		if len(k8s.Objects(doc)) > 0 {
			continue
		}
		content.search(file, doc.Root, input.Match([]string{"*values*", "kustomization.*"}, file))
		if text := sourceOf(doc.Root); envoyType().Match(text) && !mentionsMesh(text) {
			content.envoy += d.Digest(doc.Root)
		}
	}
	return content, true
}

func isMeshObject(o k8s.Object) bool {
	return mentionsMesh([]byte("apiVersion: "+o.APIVersion)) || istio.IsMeshConfigMap(o) || istio.IsIngress(o)
}

// search finds the objects inside a value. Those in strings count only if the value is deployed, which a workflow is not.
func (content *meshContent) search(file string, n document.Node, deployed bool) {
	if n.Kind() == document.Scalar && deployed && mentionsMesh(n.TextBytes()) {
		content.quoted += textDigest(".yaml", n.TextBytes())
	}
	if n.Kind() == document.Alias {
		return
	}
	// A reference to an object has an apiVersion too, but no spec.
	if k8s.Child(n, "spec").IsValid() {
		if o := k8s.ObjectOf(n); isMeshObject(o) {
			content.objects = append(content.objects, &meshObject{Object: o, file: file, nested: true})
			return
		}
	}
	if settings := k8s.Child(n, "meshConfig"); settings.Kind() == document.Mapping && settings.IsValid() { // values of istiod's chart
		o := k8s.Object{ID: k8s.ID{Kind: "Istio", Name: "meshConfig"}, Node: settings}
		content.objects = append(content.objects, &meshObject{Object: o, file: file, nested: true})
	}
	for child := n.First(); child.IsValid(); child = child.Next() {
		content.search(file, child, deployed)
	}
}

// sourceOf returns the text of a node as it is written.
func sourceOf(n document.Node) []byte {
	if !n.IsValid() {
		return nil
	}
	start, end := n.Offsets()
	return n.Document().Source()[start:end]
}
