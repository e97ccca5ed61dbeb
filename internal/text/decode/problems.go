package decode

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// UnpackErrorText begins the error of an assignment whose binary form cannot be read (MessageUtil::unpackTo).
const UnpackErrorText = "Unable to unpack as envoy.config.endpoint.v3.ClusterLoadAssignment: <dump>"

// problem makes a problem about the node n at the decoder's current path.
func (d *Decoder) problem(n document.Node, rule, format string, args ...any) diag.Problem {
	return diag.Problem{Rule: rule, Path: d.path(), Span: n.Span(), Message: fmt.Sprintf(format, args...)}
}

func (d *Decoder) add(p diag.Problem) {
	if strings.Contains(p.Message, `\u00a0`) { // in a quoted name or value
		p.Hint = `\u00a0 is a no-break space; replace it with an ordinary space, or delete it`
	}
	d.abridge(&p)
	d.Problems = append(d.Problems, p)
}

// suggest gives a problem the scalar to write instead, and a hint that says so.
func suggest(p *diag.Problem, scalar string) { p.Replacement, p.Hint = scalar, "write "+scalar }

// hardProblem adds a problem that makes the text unreadable for Envoy.
func (d *Decoder) hardProblem(p diag.Problem) {
	d.Unreadable = true
	d.add(p)
}

// typeError reports a value that Envoy's reader refuses; cause is the end of Envoy's text.
func (d *Decoder) typeError(n document.Node, message, cause string) {
	p := d.problem(n, "value-type", "%s", message)
	p.Envoy.Message = d.jsonText(cause)
	d.hardProblem(p)
}

// unexpected reports a value of the wrong JSON kind, want being the character that should have come.
func (d *Decoder) unexpected(v envoyjson.Value, want string) {
	kinds := map[string]string{"{": "a mapping", `"`: "a string"}
	got := map[envoyjson.Kind]string{envoyjson.Null: "null", envoyjson.Bool: "a boolean", envoyjson.Number: "a number", envoyjson.String: "a string", envoyjson.Object: "a mapping", envoyjson.Array: "a list"}
	what := "the value"
	if len(d.frames) > 0 {
		top := d.frames[len(d.frames)-1]
		what = fmt.Sprintf("%q", top.written())
		if top.info != nil && top.info.Descriptor.IsList() {
			what = "each entry of " + what
		}
	}
	d.typeError(v.Node, fmt.Sprintf("%s must be %s, not %s", what, kinds[want], got[v.Kind]),
		fmt.Sprintf("unexpected character: '%s'; expected '%s'", v.FirstChar(), want))
}

// jsonText is Envoy's whole error for the value being read: with the path as written and its type.
func (d *Decoder) jsonText(cause string) string {
	return d.parseText(d.invalidText(cause))
}

// invalidText is protobuf's part of it. The position that stands at <pos> counts in Envoy's own copy of the document.
func (d *Decoder) invalidText(cause string) string {
	var b strings.Builder
	b.WriteString("invalid JSON in " + d.Location.Root)
	at := d.Location.Path
	typ := ""
	for i, f := range d.frames {
		if i > 0 || at != "" {
			at += "."
		}
		at += f.written()
		if i := f.index + f.lists; i >= 0 {
			at += fmt.Sprintf("[%d]", i)
		}
		if typ = f.typ; f.info != nil {
			typ = TypeName(f.info.Descriptor)
		}
	}
	if at != "" {
		b.WriteString(" @ " + at)
		if typ == "" {
			typ = "message " + d.Location.Message
		}
		b.WriteString(": " + typ)
	}
	b.WriteString(", near <pos>: " + cause)
	return b.String()
}

// parseText frames an error of the JSON reader as Envoy logs it.
func (d *Decoder) parseText(reason string) string { return d.Location.ParseErrorText(reason) }

// TypeName is the type of a field as protobuf's JSON reader prints it.
func TypeName(fd protoreflect.FieldDescriptor) string {
	switch {
	case fd.Enum() != nil:
		return "enum " + string(fd.Enum().FullName())
	case fd.Message() != nil:
		return "message " + string(fd.Message().FullName())
	}
	return fd.Kind().String()
}

const disableOverprovisioningHint = "delete it; to stop gradual failover, set a very large overprovisioning_factor"

const mergeKeyText = "Envoy does not support YAML merge keys: `<<` is an unknown field and its values are lost"

// unknownField reports a key that is no field of md.
func (d *Decoder) unknownField(e entry, md protoreflect.MessageDescriptor) {
	rule, message, hint := "unknown-field", fmt.Sprintf("%s has no field %q", md.Name(), e.text()), ""
	replaced := replacedNames[md.FullName()][e.text()]
	var guess fieldGuess
	switch {
	case e.info != nil:
		message = fmt.Sprintf("%q is unknown to Envoy before 1.%d", e.info.Descriptor.Name(), e.info.Since)
	case e.text() == "<<" && e.key.Document().Format == document.YAML:
		rule, message = "merge-key", mergeKeyText
	case e.text() == "disable_overprovisioning" || e.text() == "disableOverprovisioning":
		message = fmt.Sprintf("%q was removed in v3 and never had an effect in Envoy", e.text())
		hint = disableOverprovisioningHint
		if md.Name() == "Policy" {
			rule = "disable-overprovisioning-removed"
		}
	case e.text() == "value" && d.AllowTypeKey && len(d.frames) == 0:
		hint = "the fields of the message belong next to \"@type\""
	case e.text() == "config" && md.Fields().ByName("typed_config") != nil:
		replaced = `use "typed_config"`
		fallthrough
	case replaced != "":
		message, hint = fmt.Sprintf("%s no longer has the field %q", md.Name(), e.text()), replaced
	default:
		guess = guessField(d.frames, md, e.text())
		hint = cmp.Or(guess.hint, flatKeyHint(md, e.text()))
	}

	name, _ := rewritten(e.text())
	p := d.problem(e.key, rule, "%s", message)
	p.Path = append(p.Path, diag.Step{Name: e.text()})
	p.Hint = hint
	p.Replacement = guess.rename
	p.Meant = guess.meant
	p.RemovedAPI = replaced != "" || wasRemoved(md, e.text())
	if rule == "disable-overprovisioning-removed" {
		p.RemovedAPI = md.Parent().Name() == "ClusterLoadAssignment" && d.keepDisableOverprovisioning(envoyjson.ValueOf(e.value))
	}
	p.Envoy = stage.UnknownName.Says(d.Location.UnknownFieldText(d.invalidIn(md, fmt.Sprintf("no such field: '%s'", name))))
	d.add(p)

	d.unknownUTF8(e.key, e.text())
	d.skipValue(e.value)
}

// keepDisableOverprovisioning writes the field as v2 and v3alpha do, and reports whether they accept its value.
func (d *Decoder) keepDisableOverprovisioning(v envoyjson.Value) (ok bool) {
	if v.Kind != envoyjson.Bool && v.Kind != envoyjson.String {
		return v.Kind == envoyjson.Null
	}
	disabled, ok := quotedBool(v.Text)
	if disabled {
		d.out = envoyapi.AppendDisableOverprovisioning(d.out)
	}
	return ok
}

// wasRemoved reports whether a message of Envoy's API reserves a name, as it does those of its removed fields.
func wasRemoved(md protoreflect.MessageDescriptor, field string) bool {
	return strings.HasPrefix(string(md.FullName()), "envoy.") && md.ReservedNames().Has(protoreflect.Name(field))
}

// invalidIn is invalidText for the message md itself, when no field is being read.
func (d *Decoder) invalidIn(md protoreflect.MessageDescriptor, cause string) string {
	if len(d.frames) == 0 && d.Location.Path != "" {
		return fmt.Sprintf("invalid JSON in %s @ %s: message %s, near <pos>: %s", d.Location.Root, d.Location.Path, md.FullName(), cause)
	}
	return d.invalidText(cause)
}

// skipValue passes over a value that is not decoded; Envoy's limit of nesting applies to it as well.
func (d *Decoder) skipValue(n document.Node) {
	v := envoyjson.ValueOf(n)
	if v.Broken && v.Kind != envoyjson.Object && v.Kind != envoyjson.Array {
		d.broke(n)
		return
	}
	if v.Kind == envoyjson.String {
		d.unknownUTF8(n, v.Text)
	}
	if v.Kind != envoyjson.Object && v.Kind != envoyjson.Array {
		return
	}
	if d.enter(v) {
		for c := v.Node.First(); c.IsValid() && !d.tooDeep; c = c.Next() {
			d.skipValue(c)
		}
	}
	d.leave()
}

// deprecatedField reports a field that Envoy warns about.
func (d *Decoder) deprecatedField(e entry) {
	p := DeprecatedProblem(e.info.Descriptor, d.path())
	p.Span = e.key.Span()
	d.add(p)
}

// DeprecatedProblem is what Envoy says of a deprecated field that is set.
func DeprecatedProblem(fd protoreflect.FieldDescriptor, path diag.Path) diag.Problem {
	md := fd.ContainingMessage()
	p := diag.Problem{Rule: "deprecated-field", Path: path, Message: fmt.Sprintf("field %q of %s is deprecated", fd.Name(), md.Name()), Hint: successor(fd)}
	if fd.FullName() == "envoy.config.endpoint.v3.LocalityLbEndpoints.load_balancer_endpoints" {
		p.Rule, p.Message = "load-balancer-endpoints-ignored", fmt.Sprintf("%q is deprecated and ignored: its endpoints are lost", fd.Name())
	}
	file := fd.ParentFile().Path()
	p.Envoy = stage.UnknownField.Says(fmt.Sprintf("Deprecated field: type %s Using deprecated option '%s' from file %s. This configuration will be removed from Envoy soon. Please see https://www.envoyproxy.io/docs/envoy/latest/version_history/version_history for details. If continued use of this field is absolutely necessary, see https://www.envoyproxy.io/docs/envoy/latest/configuration/operations/runtime#using-runtime-overrides-for-deprecated-features for how to apply a temporary and highly discouraged override.",
		md.FullName(), fd.FullName(), file[strings.LastIndexByte(file, '/')+1:]))
	return p
}

// ErrorText is a protobuf error without the blank that differs from build to build.
func ErrorText(err error) string {
	return strings.TrimPrefix(strings.ReplaceAll(err.Error(), "\u00a0", " "), "proto: ")
}

// RefusesBootstrap tells of a problem in the text of a bootstrap that Envoy does not start with.
func RefusesBootstrap(p diag.Problem) bool {
	switch p.Rule {
	case "unknown-field", "merge-key", "enum-name-unknown":
		return true
	}
	return IsFatal(p.Rule)
}

// HasFatal tells whether one of the problems makes the text unreadable.
func HasFatal(ps []diag.Problem) bool {
	return slices.ContainsFunc(ps, func(p diag.Problem) bool { return IsFatal(p.Rule) })
}

func IsFatal(rule string) bool {
	switch rule {
	case "value-type", "yaml-scalar-type", "yaml-document", "oneof-set-twice", "any-type-missing", "any-type-unknown", "nesting-too-deep", "syntax":
		return true
	}
	return false
}
