package eds

import (
	"errors"
	"fmt"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// brokenText is what Envoy says of a broken document; empty when edsctl does not know the type of the place.
func (r *reader) brokenText(w decode.Location, e *document.SyntaxError) string {
	if e.Read == nil {
		return ""
	}
	w.Message = w.Root
	d := r.newDecoder(w)
	d.SyntaxError, d.AllowTypeKey = e.Envoy, true
	if v := envoyjson.ValueOf(e.Read.Root); v.Broken && (v.Text == "" || v.Kind == envoyjson.Null) {
		return d.SyntaxErrorText()
	}
	var m proto.Message = &bootstrapv3.Bootstrap{}
	if w.Root == envoyapi.ResponseMessage {
		m = &discoveryv3.DiscoveryResponse{}
	}
	d.Decode(e.Read.Root, m)
	for _, p := range d.Problems {
		if decode.IsFatal(p.Rule) && p.Envoy.Message != "" {
			return p.Envoy.Message
		}
	}
	return ""
}

// syntax reports text that cannot be parsed.
func (r *reader) syntax(err error, format Format) {
	var se *document.SyntaxError
	if !errors.As(err, &se) {
		se = &document.SyntaxError{Message: err.Error()}
	}
	if marks := r.placeholders(); len(marks) > 0 && r.brokenByTemplate(se.Span.Start.Line) {
		t := templateProblem(marks[0])
		t.Envoy = stage.Syntax.Says(r.syntaxText(se, format))
		r.broken(t)
		return
	}
	rule := se.Rule
	if rule == "" {
		rule = "syntax"
	}
	p := diag.Problem{Rule: rule, Span: se.Span, Message: se.Message, Hint: r.syntaxHint(se, format)}
	if rule == "syntax" {
		if at, found := r.breakingSpace(format); found {
			p.Span, p.Message = at, "a no-break space (U+00A0) is not white space in "+formatWords[format]
			p.Hint = "replace it with an ordinary space; text that is copied from a web page often has several"
		}
	}
	if rule != "limit-exceeded" { // the limits are edsctl's own
		p.Envoy = syntaxStage(rule, format).Says(r.syntaxText(se, format))
	}
	r.broken(p)
}

// syntaxStage returns the stage in which Envoy finds a syntax error of a rule.
func syntaxStage(rule string, format Format) diag.Stage {
	switch {
	case rule == "json-bom":
		return stage.OfRule
	case rule == "nesting-too-deep" && format == JSON:
		return stage.JSON
	}
	return stage.Syntax
}

// syntaxText is what Envoy says of the error. An EDS or CDS file is named in it, a bootstrap is not.
func (r *reader) syntaxText(se *document.SyntaxError, format Format) string {
	w := decode.Location{Root: r.rootMessage()}
	if r.rootMessage() == envoyapi.ResponseMessage && r.source("") != FromREST {
		w.File = r.name
	}

	isNamedFile := r.named && r.depth == 0 && !isStream(r.name)
	if isNamedFile && format == YAML && envoyParser(r.suffix) == JSON {
		if _, err := document.ParseJSON(r.src, r.opts.Limits); err != nil { // what Envoy takes the file for
			errors.As(err, &se)
			format = JSON
		}
	}

	switch {
	case format == JSON:
		if text := notAnObject(r.src); text != "" {
			return w.ParseErrorText(jsonErrorText(w.Root, "", text))
		}
		if text := r.brokenText(w, se); text != "" {
			return text
		}
		return w.ParseErrorText(jsonErrorText(w.Root, jsonPlace(w.Root, se.Path), se.Envoy))
	case w.File != "":
		return "in " + w.File + ", " + se.Envoy
	}
	return se.Envoy
}

// jsonPlace is where an error of the JSON reader is, as protobuf says it. An Any is passed over as a whole before it is
// read, so in a response it is the resource; in a bootstrap it is the field, as far as edsctl models it.
func jsonPlace(root string, path diag.Path) string {
	startsWithItemOf := func(path diag.Path, list string) bool {
		return len(path) > 1 && path[0].Name == list && path[1].Name == ""
	}
	isStatic := len(path) > 0 && envoyjson.SameField(path[0].Name, "static_resources")

	switch {
	case root == envoyapi.ResponseMessage && startsWithItemOf(path, "resources"):
		return fmt.Sprintf(" @ resources[%d]: message google.protobuf.Any", path[1].Index)
	case root == envoyapi.BootstrapMessage && isStatic && startsWithItemOf(path[1:], "clusters"):
		return clusterPlace(path)
	}
	return ""
}

// clusterPlace is the path of a field of a static cluster with its type.
func clusterPlace(path diag.Path) string {
	text := fmt.Sprintf("%s.%s[%d]", path[0].Name, path[1].Name, path[2].Index)
	typ := "message " + envoyapi.ClusterMessage
	md := (&clusterv3.Cluster{}).ProtoReflect().Descriptor()
	for i := 3; i < len(path) && md != nil; i++ {
		fd := md.Fields().ByTextName(path[i].Name)
		if fd == nil {
			fd = md.Fields().ByJSONName(path[i].Name)
		}
		if fd == nil || fd.IsMap() {
			return "" // skipped over, or without a name of its own
		}
		text += "." + path[i].Name
		typ, md = decode.TypeName(fd), fd.Message()
		if i+1 < len(path) && path[i+1].Name == "" {
			i++
			text += fmt.Sprintf("[%d]", path[i].Index)
		}
		if md != nil && decode.HasCustomJSON(md.FullName()) {
			break // an Any is passed over, a wrapper is its value
		}
	}
	return " @ " + text + ": " + typ
}

// jsonErrorText puts a lexer's error into the frame that protobuf gives it. A few texts stand alone.
func jsonErrorText(root, place, cause string) string {
	if cause == "unexpected EOF" || strings.HasPrefix(cause, "extraneous characters") {
		return cause
	}
	return "invalid JSON in " + root + place + ", near <pos>: " + cause
}
