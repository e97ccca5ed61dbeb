package textpb

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/decode"
)

// Reader turns text protobuf into messages. An Any of a contrib or unknown type keeps only its URL.
// Errors are of *textError, at what Envoy refuses the whole text for.
type Reader struct {
	EnvoyVersion int // minor version of Envoy
}

// Unmarshal reads the fields of n into a message that is linked.
func (t *Reader) Unmarshal(n *Node, m proto.Message) error {
	return t.without(n, m, nil)
}

// without reads n into m, but leaves out a field of it.
func (t *Reader) without(n *Node, m proto.Message, left *Node) error {
	src, err := t.rewrite(n, left)
	if err != nil {
		return err
	}
	err = prototext.UnmarshalOptions{Resolver: envoyapi.Types}.Unmarshal(src.out, m)
	if err == nil {
		return nil
	}
	message := decode.ErrorText(err)
	at := n.Start
	if found := textPosition().FindStringSubmatch(message); found != nil {
		line, _ := strconv.Atoi(found[1])
		column, _ := strconv.Atoi(found[2])
		at = src.origin(line, column)
		message = strings.TrimSpace(textPlace().ReplaceAllString(message, ""))
	}
	return &Error{at, message}
}

var (
	textPosition = lazy.Regexp(`\(line (\d+):(\d+)\)`)
	textPlace    = lazy.Regexp(`(syntax error )?\(line \d+:\d+\):?\s*`)
)

// rewritten is a text in which parts were replaced.
type rewrittenText struct {
	out   []byte
	parts []textPart
}

// textPart is where a part of the new text comes from.
type textPart struct{ at, from int }

// origin is the offset in the old text of a place in the new one.
func (r *rewrittenText) origin(line, column int) int {
	at := 0
	for ; line > 1; line-- {
		at += bytes.IndexByte(r.out[at:], '\n') + 1
	}
	for _, c := range string(r.out[at:]) {
		if column--; column < 1 {
			break
		}
		at += len(string(c))
	}
	i := 0
	for i+1 < len(r.parts) && r.parts[i+1].at <= at {
		i++
	}
	return r.parts[i].from + at - r.parts[i].at
}

func (r *rewrittenText) copy(src []byte, from, to int) {
	r.parts = append(r.parts, textPart{len(r.out), from})
	r.out = append(r.out, src[from:to]...)
}

// rewrite is the text of a message in which each Any of a type that is not linked has its bytes instead of its fields.
func (t *Reader) rewrite(n, left *Node) (*rewrittenText, error) {
	from, to := n.inside()
	out := &rewrittenText{}
	var err error
	n.Walk(func(f *Node) bool {
		if err != nil {
			return true
		}
		if f != left && !f.isUnlinked() {
			return true
		}

		out.copy(n.Source.text, from, f.NameOffset)
		out.parts = append(out.parts, textPart{len(out.out), f.NameOffset})
		from = f.End
		if f != left {
			var value []byte
			value, err = t.anyValue(f)
			out.out = append(append(out.out, `type_url:`...), quoteText(f.Name)...)
			out.out = append(append(out.out, ` value:`...), quoteText(string(value))...)
		}
		return false
	})
	out.copy(n.Source.text, from, to)
	return out, err
}

// Walk calls f for the fields below a message, and for those in them where it says so.
func (n *Node) Walk(f func(*Node) bool) {
	for _, child := range n.Fields {
		if f(child) {
			child.Walk(f)
		}
	}
}

// isUnlinked tells whether a field is the content of an Any of a type that is not linked.
func (n *Node) isUnlinked() bool {
	hasTypeURL := n.Bracketed && strings.Contains(n.Name, "/")
	if !hasTypeURL || !n.isMessage || n.inList {
		return false
	}
	_, err := envoyapi.Types.FindMessageByURL(n.Name)
	return err != nil
}

// anyValue are the bytes of a message that is not linked: none where edsctl does not know its fields.
func (t *Reader) anyValue(n *Node) ([]byte, error) {
	if version, ok := envoyapi.ClusterVersionOfURL(n.Name); ok {
		return t.MarshalCluster(n, version)
	}
	return nil, nil
}

// MarshalCluster are the bytes of a Cluster. Its assignment is of an API version.
func (t *Reader) MarshalCluster(n *Node, version envoyapi.APIVersion) ([]byte, error) {
	inner := n.Field("load_assignment")
	writtenAsList := inner != nil && inner.inList
	if version == envoyapi.V3 || writtenAsList {
		inner = nil
	}

	c := &clusterv3.Cluster{}
	if err := t.without(n, c, inner); err != nil {
		return nil, err
	}
	out, err := proto.Marshal(c)
	if err != nil || inner == nil {
		return out, err
	}

	assignment, err := t.bytes(inner, envoyapi.NewAssignment(version))
	return append(protowire.AppendTag(out, envoyapi.LoadAssignmentNumber, protowire.BytesType), assignment...), err
}

// bytes are those of a message that is linked, with their length.
func (t *Reader) bytes(n *Node, m proto.Message) ([]byte, error) {
	if err := t.Unmarshal(n, m); err != nil {
		return nil, err
	}
	b, err := proto.MarshalOptions{AllowPartial: true, Deterministic: true}.Marshal(m)
	return protowire.AppendBytes(nil, b), err
}

// textString is the string that a value is.
func textString(f *Node) (string, error) {
	var s wrapperspb.StringValue
	err := textScalar(f, &s)
	return s.GetValue(), err
}

// textScalar reads a value as that of a wrapper.
func textScalar(f *Node, wrapper proto.Message) error {
	if err := prototext.Unmarshal(append([]byte("value:"), f.source()...), wrapper); err != nil {
		return &Error{f.Start, textPlace().ReplaceAllString(decode.ErrorText(err), "")}
	}
	return nil
}

// quoteText writes bytes as a string of text protobuf.
func quoteText(s string) string {
	var b strings.Builder
	b.WriteByte('"')
	for i := range len(s) {
		c := s[i]
		isPrintable := c >= ' ' && c < 0x7f
		if isPrintable && c != '"' && c != '\\' {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, `\%03o`, c)
		}
	}
	b.WriteByte('"')
	return b.String()
}

// MissingTypes returns the first Any of each type that the stock Envoy certainly does not have.
func MissingTypes(root *Node, version int) (found []*Node) {
	seen := map[string]bool{}
	root.Walk(func(f *Node) bool {
		hasTypeURL := f.Bracketed && strings.LastIndexByte(f.Name, '/') > 0
		if !hasTypeURL || seen[f.Name] {
			return true
		}
		if envoyapi.UnknownTypeReason(envoyapi.MessageName(f.Name), version) != "" {
			seen[f.Name] = true
			found = append(found, f)
		}
		return true
	})
	return found
}
