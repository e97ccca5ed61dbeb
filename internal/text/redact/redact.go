// Package redact removes credentials from Envoy messages, source text and findings before they are printed or recorded.
package redact

import (
	"bytes"
	"encoding/hex"
	"errors"
	"slices"

	udpa "github.com/cncf/xds/go/udpa/annotations"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Placeholder is what Envoy's config dump shows in place of a sensitive value.
const Placeholder = "[redacted]"

// maxDepth bounds the recursion: protobuf's own limit starts again inside every Any.
const maxDepth = 200

// Message returns a copy of m without header values, without credentials in the metadata of nodes and endpoints or the path of
// a health check, and without the fields that Envoy's API marks as sensitive, such as private keys. It looks inside every Any
// of a known type.
func Message[M proto.Message](m M) M {
	m = proto.CloneOf(m)
	new(walker).walk(m.ProtoReflect(), public, 0)
	return m
}

// Dump is like Message, but also removes what Scope hides in scripts, free-form settings and URLs. It suits whole resources that
// are printed. Endpoints and the labels and paths that select them stay, so that the result can be simulated.
func Dump[M proto.Message](m M) M {
	m = proto.CloneOf(m)
	w := walker{scope: &Scope{}}
	w.walk(m.ProtoReflect(), public, 0)
	return m
}

// Exchanged redacts a discovery request or response for a log or a recording. Of a node, it leaves the public values and
// the labels. It drops the payloads of unknown types, in which it cannot find secrets.
func Exchanged(m proto.Message) proto.Message {
	type request interface {
		GetNode() *corev3.Node
		GetErrorDetail() *status.Status
	}
	sent, isRequest := m.(request)
	if !isRequest {
		m = proto.Clone(m)
		w := walker{scope: &Scope{}, dropsUnknown: true}
		w.walk(m.ProtoReflect(), public, 0)
		return m
	}

	// A scope would take xdstp names for URLs with tokens, and the reason of a NACK for a script.
	m = Recorded(m)
	if node := m.(request).GetNode(); node != nil {
		node.Metadata = shownMetadata(sent.GetNode())
	}
	if nack := m.(request).GetErrorDetail(); nack != nil {
		nack.Message = Prose(nack.GetMessage())
	}
	return m
}

// Recorded is like Message, but also drops the payloads of unknown types. Unlike Exchanged, it keeps names, versions and nonces.
func Recorded(m proto.Message) proto.Message {
	m = proto.Clone(m)
	w := walker{dropsUnknown: true}
	w.walk(m.ProtoReflect(), public, 0)
	return m
}

// InMessage returns the secrets that Message would remove, except for the values of ordinary headers.
func InMessage(m proto.Message) Secrets {
	w := walker{collect: true}
	w.walk(m.ProtoReflect(), public, 0)
	return newSecrets(w.values)
}

// Applied reports whether Message or Envoy has replaced a value in m.
func Applied(m proto.Message) bool {
	data, err := proto.Marshal(m)
	return err == nil && bytes.Contains(data, []byte(Placeholder))
}

// secrecy says which of the text below a field is secret.
type secrecy uint8

const (
	public    secrecy = iota
	labels            // that which Text would hide; most keys of endpoint metadata are ordinary labels
	untyped           // that whose key or form suggests a credential
	sensitive         // all
)

// walker redacts a message in place, or only collects its secrets.
type walker struct {
	collect      bool
	dropsUnknown bool // the payload of an Any of an unknown type
	values       []string
	scope        *Scope // of the value that is visited; nil unless free text is searched there
}

// walk reports whether it changed m.
func (w *walker) walk(m protoreflect.Message, level secrecy, depth int) (changed bool) {
	if w.collect && (depth > maxDepth || m.Descriptor().Name() == "ClusterLoadAssignment") {
		return false
	}
	if depth > maxDepth {
		proto.Reset(m.Interface())
		return true
	}
	if packed, ok := m.Interface().(*anypb.Any); ok {
		return w.walkAny(packed, level, depth)
	}

	outer := w.scope
	defer func() { w.scope = outer }()
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		w.scope = nil
		if outer != nil && !selectsEndpoints(fd) {
			w.scope = new(outer.Field(m, fd))
		}
		changed = w.walkField(m, fd, v, max(level, w.secrecyOf(m, fd)), depth) || changed
		return true
	})
	return changed
}

// walkField reports whether it changed v, which is the value of a field of m. The walker has the scope of that field.
func (w *walker) walkField(m protoreflect.Message, fd protoreflect.FieldDescriptor, v protoreflect.Value, level secrecy, depth int) (changed bool) {
	visit := func(v protoreflect.Value, level secrecy, set func(protoreflect.Value)) {
		switch value := v.Interface().(type) {
		case protoreflect.Message:
			changed = w.walk(value, level, depth+1) || changed
		case string:
			if text := w.redacted(fd, value, level); text != value {
				set(protoreflect.ValueOfString(text))
				changed = true
			}
		case []byte:
			if text := w.redacted(fd, string(value), level); text != string(value) {
				set(protoreflect.ValueOfBytes([]byte(text)))
				changed = true
			}
		}
	}

	switch {
	case fd.IsList():
		for i := range v.List().Len() {
			visit(v.List().Get(i), level, func(to protoreflect.Value) { v.List().Set(i, to) })
		}
	case fd.IsMap():
		scope := w.scope
		for key, entry := range v.Map().Range {
			level := secrecyOfEntry(level, fd, key.String(), entry)
			if scope != nil {
				w.scope = new(scope.Entry(fd, v.Map(), key.String()))
			}
			visit(entry, level, func(to protoreflect.Value) { v.Map().Set(key, to) })
		}
	default:
		visit(v, level, func(to protoreflect.Value) { m.Set(fd, to) })
	}
	return changed
}

// hides reports whether a text is secret at this level.
func (level secrecy) hides(text string) bool {
	switch level {
	case sensitive:
		return true
	case public:
		return false
	}
	return hasForm(text)
}

// redacted returns what takes the place of a text. If the walker only collects secrets, that is the text itself.
func (w *walker) redacted(fd protoreflect.FieldDescriptor, text string, level secrecy) string {
	secret := level.hides(text)
	switch {
	case w.scope != nil && fd.Parent().Name() == "Payload" && isHex(text): // the health check must stay valid
		return hex.EncodeToString([]byte(Placeholder))
	case secret && !w.collect:
		return Placeholder
	case w.scope != nil && fd.Name() == "path": // of a file, or of a request, whose query may hold a token
		return Scope{}.Text(fd, text)
	case !w.collect && fd.Name() == "path" && fd.Parent().Name() == "HttpHealthCheck":
		return Scope{}.Text(fd, text)
	case !secret && w.scope == nil, isLabel(fold(string(fd.Name()))):
		return text
	case secret:
		w.values = append(w.values, text)
		return text
	}
	return w.scope.Text(fd, text)
}

func isHex(text string) bool {
	_, err := hex.DecodeString(text)
	return err == nil
}

// selectsEndpoints reports whether a field holds endpoints, or labels or patterns that decide which of them gets a request.
func selectsEndpoints(fd protoreflect.FieldDescriptor) bool {
	switch fd.Parent().Name() {
	case "ClusterLoadAssignment":
		return true
	case "RouteMatch":
		return fd.Name() == "safe_regex"
	case "TransportSocketMatch":
		return fd.Name() == "match"
	}
	return fd.Name() == "metadata_match" || fd.Name() == "default_subset" || HoldsPlainPatterns(fd)
}

// walkAny keeps the original bytes unless there is something to redact.
func (w *walker) walkAny(packed *anypb.Any, level secrecy, depth int) bool {
	inner, err := unpack(packed)
	if err != nil {
		erase := level == sensitive && !w.collect || w.dropsUnknown && errors.Is(err, protoregistry.NotFound)
		if erase {
			packed.Value = nil
		}
		return erase
	}
	if !w.walk(inner.ProtoReflect(), level, depth+1) {
		return false
	}
	packed.Value, err = (proto.MarshalOptions{Deterministic: true}).Marshal(inner)
	if err != nil {
		packed.Value = nil
	}
	return true
}

// unpack is envoyapi.Unpack, but also knows the old names of the types that a replay reads. They are compatible on the wire.
func unpack(packed *anypb.Any) (proto.Message, error) {
	m, err := envoyapi.Unpack(packed)
	if !errors.Is(err, protoregistry.NotFound) {
		return m, err
	}

	url := packed.GetTypeUrl()
	if version, ok := envoyapi.VersionOfURL(url); ok {
		m = envoyapi.NewAssignment(version)
	} else if _, ok := envoyapi.ClusterVersionOfURL(url); ok {
		m = &clusterv3.Cluster{}
	} else if _, ok := envoyapi.WrapperVersionOfURL(url); ok {
		m = &discoveryv3.Resource{}
	} else {
		return nil, err
	}
	return m, proto.Unmarshal(packed.GetValue(), m)
}

func (w *walker) secrecyOf(m protoreflect.Message, fd protoreflect.FieldDescriptor) secrecy {
	secret := IsSensitive(fd)
	switch m := m.Interface().(type) {
	case *routev3.HeaderMatcher:
		secret = fd.Name() != "name" && IsSecretHeader(m.GetName())
	case *routev3.QueryParameterMatcher:
		secret = fd.Name() != "name" && IsSecretHeader(m.GetName())
	case *corev3.HeaderValue:
		if secret && w.collect {
			secret = IsSecretHeader(m.GetKey()) || hasForm(m.GetValue())
		}
	}

	switch {
	case secret:
		return sensitive
	case fd.Parent().Name() == "Node" && fd.Name() == "metadata":
		return untyped
	case fd.Name() == "metadata" && (fd.Parent().Name() == "LbEndpoint" || fd.Parent().Name() == "LocalityLbEndpoints"):
		return labels
	}
	return public
}

// secrecyOfEntry returns the secrecy of one entry of a map whose field has the given level.
func secrecyOfEntry(level secrecy, fd protoreflect.FieldDescriptor, key string, entry protoreflect.Value) secrecy {
	switch {
	case level == public, level == sensitive:
		return level
	case fd.Parent().Name() == "Metadata" && level == labels:
		if key == "envoy.lb" || key == "envoy.transport_socket_match" { // they select hosts, hash keys and sockets
			return public
		}
		if namesTable(fold(key)) {
			return sensitive
		}
		return level
	case isMapping(entry) && namesTable(fold(key)):
		return sensitive
	case holdsSecrets(fold(key)), level == untyped && IsSecretHeader(key):
		return sensitive
	case isText(entry) && (isSecret(fold(key)) || isSecretHeaderKey(key, false, true)):
		return sensitive
	}
	return level
}

// isMapping reports whether the entry of a map is a Struct.
func isMapping(entry protoreflect.Value) bool {
	m, isMessage := entry.Interface().(protoreflect.Message)
	if !isMessage {
		return false
	}
	value, _ := m.Interface().(*structpb.Value)
	return value.GetStructValue() != nil
}

// isText reports whether the entry of a map is a string, or a list with strings.
func isText(entry protoreflect.Value) bool {
	m, isMessage := entry.Interface().(protoreflect.Message)
	if !isMessage {
		return true
	}
	value, _ := m.Interface().(*structpb.Value)
	return hasString(value)
}

func hasString(v *structpb.Value) bool {
	return v.GetStringValue() != "" || slices.ContainsFunc(v.GetListValue().GetValues(), hasString)
}

// IsSensitive reports whether a field may hold a secret, whatever the rest of its message says.
func IsSensitive(fd protoreflect.FieldDescriptor) bool {
	// The API does not mark these, but they are where tokens for control planes and health checks go.
	switch fd.Parent().Name() {
	case "HeaderValue":
		return fd.Name() != "key"
	case "CallCredentials":
		return true
	}
	return isMarked(fd)
}

// scriptOrPrivateURL matches text of several lines, and URLs with a user or a query.
var scriptOrPrivateURL = lazy.Regexp(`\n|://.*@|\?.*=`)

// MayBeSecret reports whether the text of a field can hold a credential although the API does not mark it: free-form
// settings, inline files and the values that requests are matched against. It suits output that can do without the value.
func MayBeSecret(fd protoreflect.FieldDescriptor, text string) bool {
	switch fd.Parent().Name() {
	case "Value", "StringValue", "StringMatcher", "HeaderMatcher", "RegexMatcher", "Payload", "KeyValuePair", "QueryParameter":
		return fd.Name() != "name" && fd.Name() != "key"
	}

	name := fold(string(fd.Name()))
	if holdsSecrets(name) || isSecret(name) || name == "sourcecode" || name == "accesskeyid" {
		return true
	}
	if isUpstreamPath(name) && len(findGenerated(text)) > 0 {
		return true
	}
	return scriptOrPrivateURL().MatchString(text) || hasForm(text)
}

// HoldsPlainPatterns reports whether the matchers in a field are for origins, paths or names, which are not credentials. For
// a text inside such a field, pass the field itself to MayBeSecret.
func HoldsPlainPatterns(fd protoreflect.FieldDescriptor) bool {
	switch fd.Name() {
	case "allow_origin_string_match", "additional_origins", "match_subject_alt_names", "match_typed_subject_alt_names",
		"principal_name", "requested_server_name", "url_path", "regex_rewrite", "allowed_headers", "disallowed_headers",
		"allowed_upstream_headers", "allowed_client_headers", "host_rewrite_path_regex":
		return true
	}
	return false
}

func isMarked(fd protoreflect.FieldDescriptor) bool {
	marked, _ := proto.GetExtension(fd.Options(), udpa.E_Sensitive).(bool)
	return marked
}
