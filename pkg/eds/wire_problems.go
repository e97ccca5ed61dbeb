package eds

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
)

// wireProblems reports what Envoy says of the fields of a binary message and of those in it: numbers that it does not
// know, and deprecated fields.
func (r *reader) wireProblems(m protoreflect.Message, path diag.Path, parents []string) []diag.Problem {
	if decode.IsPlain(m) {
		return nil
	}
	var out []diag.Problem
	name := string(m.Descriptor().FullName())
	if unknown := m.GetUnknown(); len(unknown) > 0 {
		var numbers []string
		for len(unknown) > 0 {
			num, _, n := protowire.ConsumeField(unknown)
			if n < 0 {
				break
			}
			numbers = append(numbers, fmt.Sprint(num))
			unknown = unknown[n:]
		}
		p := diag.Problem{Rule: "unknown-field", Path: path, Message: fmt.Sprintf("%s has no field number %s", m.Descriptor().Name(), strings.Join(numbers, ", "))}
		if strings.HasSuffix(name, "ClusterLoadAssignment.Policy") && len(numbers) == 1 && numbers[0] == "5" {
			_, kind, _ := protowire.ConsumeTag(m.GetUnknown())
			p.Rule, p.RemovedAPI = "disable-overprovisioning-removed", kind == protowire.VarintType
			p.Message = "field 5 of the policy is v2's \"disable_overprovisioning\", which was removed in v3 and never had an effect in Envoy"
		}
		p.Envoy = stage.UnknownField.Says(unknownNumberText(name, parents, numbers))
		out = append(out, p)
	}
	for _, f := range r.schema.Lookup(m.Descriptor()).Recent {
		if r.opts.EnvoyVersion < f.Since && m.Has(f.Descriptor) {
			p := diag.Problem{Rule: "unknown-field", Path: path.Field(string(f.Descriptor.Name())), Message: fmt.Sprintf("%q is unknown to Envoy before 1.%d", f.Descriptor.Name(), f.Since)}
			p.Envoy = stage.UnknownField.Says(unknownNumberText(name, parents, []string{fmt.Sprint(f.Descriptor.Number())}))
			if r.text != nil { // whose reader knows no name that the message does not have
				p.Envoy = r.unreadText(append(slices.Clip(parents), name))
			}
			out = append(out, p)
		}
	}
	parents = append(parents[:len(parents):len(parents)], name)
	known := r.schema.Lookup(m.Descriptor()).Fields
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		if fd.Message() == nil && !known[string(fd.Name())].IsDeprecated() {
			return true
		}
		at := path.Field(string(fd.Name()))
		if known[string(fd.Name())].IsDeprecated() {
			out = append(out, decode.DeprecatedProblem(fd, at))
		}
		switch {
		case fd.IsMap() && fd.MapValue().Message() != nil:
			v.Map().Range(func(k protoreflect.MapKey, mv protoreflect.Value) bool {
				out = append(out, r.wireProblems(mv.Message(), at.Key(k.String()), parents)...)
				return true
			})
		case fd.IsList() && fd.Message() != nil:
			for i := range v.List().Len() {
				out = append(out, r.wireProblems(v.List().Get(i).Message(), at.Index(i), parents)...)
			}
		case fd.Message() != nil && !fd.IsMap():
			out = append(out, r.wireProblems(v.Message(), at, parents)...)
		}
		return true
	})
	return out
}

// unreadText is what Envoy says of text proto with a name that it does not know, in a message in these.
func (r *reader) unreadText(parents []string) diag.Override {
	root := envoyapi.ResponseMessage
	if len(parents) > 0 && parents[0] == envoyapi.BootstrapMessage {
		root = envoyapi.BootstrapMessage
	}
	reject := diag.Reject
	o := r.textProblem("", "", diag.Span{}, root).Envoy
	o.Effect = &reject
	return o
}

func unknownNumberText(name string, parents, numbers []string) string {
	chain := "root"
	if len(parents) > 0 {
		chain = strings.Join(parents, "::")
	}
	return fmt.Sprintf("type %s(%s) with unknown field set {%s}", name, chain, strings.Join(numbers, ", "))
}
