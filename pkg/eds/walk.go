package eds

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// maxEmbedding is how many texts inside texts are looked into.
const maxEmbedding = 3

// listForObject is protobuf's error for a list in place of a message.
const listForObject = "unexpected character: '['; expected '{'"

// documents reads the documents of a text. broken: it goes on with something that is none.
func (r *reader) documents(docs []*document.Document, broken bool) (first Shape) {
	r.file.Docs = append(r.file.Docs, docs...)
	first = r.firstShape(docs, broken)
	own := first // of the first document
	if len(docs) == 0 || !docs[0].Root.IsValid() || isScalarRoot(docs[0].Root) {
		if first == noShape {
			first = r.laterShape(docs)
		}
		if r.kind != "" || r.named && r.depth == 0 || first != own { // it is meant as an Envoy file
			r.noMapping(docs)
		}
	} else if envoyjson.IsSequence(docs[0].Root) {
		if later := r.laterShape(docs); later != noShape { // Envoy stops at the list
			first = later
			r.noMapping(docs)
		}
	}
	for i, doc := range docs {
		if !doc.Root.IsValid() {
			continue
		}
		before := len(r.file.Resources)
		outer := r.around
		isIgnored := i > 0 && first.readByEnvoy() && !r.streamed && doc.Format == document.YAML
		switch {
		case i == 0:
			r.document(doc, own)
		case isIgnored && r.opts.Shape != "" && r.rootShape(doc.Root) == noShape:
			// The option describes the file. Other text after it does not have that shape too.
		default:
			r.document(doc, r.shapeOf(doc))
		}
		if isIgnored {
			r.laterDocument(doc, before)
		}
		r.around = outer
	}
	r.markTemplate()
	return first
}

// firstShape is the shape of the first document. Envoy reads no other of a YAML file, so one that shows nothing of its
// own, such as a bootstrap's node, is what the rest of the file is.
func (r *reader) firstShape(docs []*document.Document, broken bool) Shape {
	if len(docs) == 0 || !docs[0].Root.IsValid() {
		return noShape
	}
	root := docs[0].Root
	first := r.shapeOf(docs[0])
	if first != noShape || docs[0].Format != document.YAML || !envoyjson.IsMapping(root) {
		return first
	}
	if shape := r.laterShape(docs); shape != noShape {
		return shape
	}
	if broken && (r.rootMessage() == envoyapi.BootstrapMessage || onlyKeys(root, BootstrapFields()...)) {
		return ShapeBootstrap
	}
	return noShape
}

// laterShape is the first shape that Envoy reads among the YAML documents after the first.
func (r *reader) laterShape(docs []*document.Document) Shape {
	for i, doc := range docs {
		if shape := r.shapeOf(doc); i > 0 && doc.Format == document.YAML && doc.Root.IsValid() && shape.readByEnvoy() {
			return shape
		}
	}
	return noShape
}

// readByEnvoy tells whether Envoy itself reads files of the shape.
func (s Shape) readByEnvoy() bool {
	switch s {
	case ShapeBootstrap, ShapeResponse, ShapeDeltaResponse, ShapeCDS:
		return true
	}
	return false
}

// laterDocument marks the resources of a document that Envoy never reads, those from before on. Without any, what it
// holds is lost to the others.
func (r *reader) laterDocument(doc *document.Document, before int) {
	span := doc.Span()
	span.End = diag.Position{Line: span.Start.Line, Column: span.Start.Column + len("---")}
	p := unseen(span)
	found := r.file.Resources[before:]
	if len(found) == 0 && envoyjson.IsMapping(doc.Root) && doc.Root.First().IsValid() {
		r.tail(p)
		return
	}
	for i, res := range found {
		if i == 0 {
			res.Problems = append([]diag.Problem{p}, res.Problems...)
		} else {
			res.Around = append([]diag.Problem{p}, res.Around...)
		}
	}
}

// unseen is the problem of what follows the first document.
func unseen(at diag.Span) diag.Problem {
	p := diag.Problem{
		Rule: "multi-document", Span: at,
		Message: "Envoy reads only the first document of a YAML file and ignores the rest",
	}
	p.Envoy = stage.Syntax.Says("")
	return p
}

// tail reports what follows the first document, where no resource of its own can carry the problem.
func (r *reader) tail(p diag.Problem) {
	if len(r.file.Resources) == 0 {
		r.broken(p)
		return
	}
	p.Envoy.Stage = stage.Never // it does not touch those that were read
	for _, res := range r.file.Resources {
		res.Around = append(res.Around[:len(res.Around):len(res.Around)], p)
	}
}

func isScalarRoot(n document.Node) bool { return n.Target().Kind() == document.Scalar }

// noMapping reports a file that is empty or starts with a bare scalar or a list.
func (r *reader) noMapping(docs []*document.Document) {
	isJSON := len(docs) > 0 && docs[0].Format == document.JSON || r.suffix != "" && envoyParser(r.suffix) == JSON
	p := diag.Problem{Rule: "yaml-document", Message: "the document is not a mapping"}
	if len(docs) == 0 || !docs[0].Root.IsValid() || envoyjson.ValueOf(docs[0].Root).Kind == envoyjson.Null {
		p.Message = "the document is empty"
	}
	if len(docs) > 0 && docs[0].Root.IsValid() {
		p.Span, p.Hint = docs[0].Root.Span(), addressListHint(docs[0].Root)
	}
	w := decode.Location{Root: r.rootMessage()}
	if w.Root == envoyapi.ResponseMessage && r.source("") != FromREST {
		w.File = r.name
	}
	text := "Unable to convert YAML as JSON: " + string(r.src[:min(len(r.src), 200)])
	if w.File != "" {
		text = "in " + w.File + ", " + text
	}
	if isJSON {
		text = w.ParseErrorText(jsonErrorText(w.Root, "", cmp.Or(notAnObject(r.src), "unexpected EOF")))
	} else if len(docs) > 0 && envoyjson.IsSequence(docs[0].Root) {
		text = w.ParseErrorText(jsonErrorText(w.Root, "", listForObject))
	}
	p.Envoy = stage.Syntax.Says(text)
	r.broken(p)
}

// shapeOf is the shape of a document, as given or by its keys.
func (r *reader) shapeOf(doc *document.Document) Shape {
	if r.kind != "" {
		return ShapeResponse
	}
	shape := r.opts.Shape
	if shape == "" || r.depth > 0 {
		shape = r.rootShape(doc.Root)
	}
	if shape == noShape && nearlyResponse(doc.Root) {
		return ShapeResponse
	}
	if shape == noShape && r.opts.Source == FromFile && r.named && r.depth == 0 && !r.isMarked() {
		return ShapeResponse // said to be an EDS file
	}
	return shape
}

// document reads the assignments of one document.
func (r *reader) document(doc *document.Document, shape Shape) {
	root := doc.Root
	if envoyjson.Has(root, "format_version") && envoyjson.IsMapping(root) {
		return // a report of edsctl's own, from an earlier run in the same folder
	}
	r.noteLeniences(doc)
	if r.opts.Shape == "" && r.kind == "" && r.clientStatus(root) {
		return
	}
	if shape == ShapeList && r.opts.Shape == "" {
		r.listedBootstrap(root)
	}
	r.listedResponses(doc)
	r.shape(root, shape)
	for i, n := range listedConfigs(root) {
		r.decodeConfig(n, newConfigMessage(n, true), i)
		r.file.AllClusters = true
	}
}

// listedBootstrap reports a bootstrap that stands in a list, where Envoy wants the message itself.
func (r *reader) listedBootstrap(list document.Node) {
	for _, item := range envoyjson.Items(list) {
		if recognise(item) != ShapeBootstrap {
			continue
		}
		p := diag.Problem{Rule: "yaml-document", Span: list.Span(), Message: "a bootstrap must be a mapping, not a list"}
		w := decode.Location{Root: envoyapi.BootstrapMessage}
		p.Envoy = stage.Syntax.Says(w.ParseErrorText(jsonErrorText(w.Root, "", listForObject)))
		r.around = append(r.around[:len(r.around):len(r.around)], p)
		return
	}
}

// listedResponses reports a JSON array of several responses, unless they were saved from a server. A referenced file has an
// error instead.
func (r *reader) listedResponses(doc *document.Document) {
	isArray := doc.Format == document.JSON && envoyjson.IsSequence(doc.Root)
	if !isArray || r.kind != "" || r.opts.Shape != "" {
		return
	}

	count := 0
	for _, n := range envoyjson.Items(doc.Root) {
		seemsFile := r.infersDelivery() && envoyjson.TextOf(n, "nonce") == ""
		isFile := seemsFile || r.opts.Source == FromFile
		if isFile && envoyjson.Has(n, "resources") && evidentShape(n) == ShapeResponse {
			count++
		}
	}
	if count > 1 {
		r.around = append(slices.Clip(r.around), diag.Problem{
			Rule: "response-list", Span: doc.Root.Span(), Message: "the file is a list of responses, which Envoy cannot load",
			Hint: "put each response in its own file, without a list around it",
		})
	}
}

// shape reads a node that is known to be of a shape.
func (r *reader) shape(n document.Node, shape Shape) {
	if (shape == ShapeAssignment || shape == ShapeAny) && r.infersDelivery() && isDumpedAssignment(n) {
		r.add(r.dumpedAssignment(n, nil))
		return
	}
	switch shape {
	case ShapeHostStatus:
		r.hostStatus(n)
	case ShapeBootstrap:
		r.bootstrap(n)
	case ShapeResponse, ShapeDeltaResponse, ShapeCDS:
		r.response(n, shape)
	case ShapeConfigDump:
		r.configDump(n)
	case ShapeList:
		for _, item := range envoyjson.Items(n) {
			if s := r.rootShape(item); s != noShape && s != ShapeEmbedded {
				r.shape(item, s)
			} else {
				r.search(item, 1)
			}
		}
	case ShapeAssignment:
		version := r.opts.APIVersion
		r.add(r.assignment(n, placement{shape: ShapeAssignment, version: version, where: r.assignmentWire(0, "")}))
	case ShapeAny, ShapeResource:
		r.alone(n)
	case ShapeCluster:
		r.cluster(n, r.clusterPlace(ShapeCluster, 0))
	default:
		if r.isMarked() || isCiliumConfig(n) || mayHoldKeys(n) || isOutput(r.name) {
			r.search(n, 0)
		}
	}
}

func (r *reader) add(res *Resource) { r.file.Resources = append(r.file.Resources, res) }

// search looks for assignments anywhere in a tree of another kind: a Kubernetes object, a dump of a control plane.
func (r *reader) search(n document.Node, depth int) {
	if depth > 64 || isFragment(n) {
		return
	}
	n = n.Target()
	switch n.Kind() {
	case document.Mapping:
		if isCiliumConfig(n) {
			r.ciliumConfig(n)
			return
		}
		if s := evidentShape(n); depth > 0 && s != noShape && s != ShapeEmbedded {
			r.shape(n, s)
			return
		}
		r.noteObject(n)
		r.noteKeys(n)
		for k := n.First(); k.IsValid(); k = k.Next().Next() {
			key, _ := envoyjson.KeyText(k)
			if v := k.Next().Target(); v.Kind() == document.Scalar {
				r.embedded(n, key, v)
			} else if !envoyjson.SameField(key, "dns_cache_config") { // has a name and DNS settings, like a cluster
				r.search(v, depth+1)
			}
		}
	case document.Sequence:
		for c := n.First(); c.IsValid(); c = c.Next() {
			if v := c.Target(); v.Kind() == document.Scalar {
				r.embedded(n, "", v)
			} else {
				r.search(v, depth+1)
			}
		}
	}
}

// noteLeniences reports what protobuf's reader tolerates in a JSON document.
func (r *reader) noteLeniences(doc *document.Document) {
	r.around = slices.Clip(r.around)
	for _, l := range doc.Leniences() {
		r.around = append(r.around, diag.Problem{Rule: "json-lenient", Span: l.Span, Message: l.What + ": Envoy accepts this, but it is not standard JSON"})
	}
}
