package redact

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/structpb"
)

// Scope says what is secret at one place in a message, for output that must show as much as it safely can. The zero value is
// the scope of a whole message.
type Scope struct {
	secret bool
	// readable is set where inline data is a script or a log format, and not a key.
	readable bool
}

// IsSecret reports whether nothing in the scope may be shown.
func (s Scope) IsSecret() bool { return s.secret }

// Field returns the scope of a field of m.
func (s Scope) Field(m protoreflect.Message, fd protoreflect.FieldDescriptor) Scope {
	name := fold(string(fd.Name()))
	s.readable = s.readable || name == "textformatsource" || fd.ParentFile().Package().Parent().Name() == "lua"
	switch {
	case s.secret:
	case fd.Parent().Name() == "HeaderValue":
		s.secret = name != "key" && namesSecret(m)
	case IsSensitive(fd):
		s.secret = true
	case strings.HasPrefix(name, "inline"):
		s.secret = !s.readable
	case holdsSecrets(name):
		s.secret = true
	case fd.Kind() == protoreflect.StringKind && (isSecret(name) || name == "accesskeyid"):
		s.secret = true
	case isHeaderValue(name):
		s.secret = namesSecret(m)
	}
	return s
}

// namesSecret reports whether a message describes a header or parameter that is likely to carry a credential.
func namesSecret(m protoreflect.Message) bool {
	for fd, v := range m.Range {
		if name, isText := v.Interface().(string); isText && isHeaderName(fold(string(fd.Name()))) && IsSecretHeader(name) {
			return true
		}
	}
	return false
}

// Entry returns the scope of one entry of a map.
func (s Scope) Entry(fd protoreflect.FieldDescriptor, entries protoreflect.Map, key string) Scope {
	isStruct := fd.Parent().FullName() == "google.protobuf.Struct"
	if !isStruct && fd.MapValue().Message() != nil { // the key names a filter or a provider
		return s
	}

	folded := fold(key)
	switch {
	case s.secret:
	case holdsSecrets(folded), !isHeaderName(folded) && IsSecretHeader(key):
		s.secret = true
	case isStruct && isHeaderValue(folded):
		s.secret = structNamesSecret(entries)
	}
	return s
}

// Namespace returns the scope of one namespace of a host's metadata.
func (s Scope) Namespace(name string) Scope {
	s.secret = s.secret || namesTable(fold(name))
	return s
}

// Label is Entry for a Struct in a host's metadata. There a key such as "author" or "bypass" is no reason to hide a value.
func (s Scope) Label(fd protoreflect.FieldDescriptor, entries protoreflect.Map, key string) Scope {
	value := entries.Get(protoreflect.ValueOfString(key).MapKey())
	isSecretKey := isSecret(fold(key)) || secrecyOfEntry(labels, fd, key, value) == sensitive
	isSecretValue := isHeaderValue(fold(key)) && structNamesSecret(entries)
	s.secret = s.secret || isSecretKey || isSecretValue
	return s
}

// structNamesSecret reports whether a field of a Struct gives the name of a secret header.
func structNamesSecret(fields protoreflect.Map) bool {
	for key, v := range fields.Range {
		name, _ := v.Message().Interface().(*structpb.Value)
		if isHeaderName(fold(key.String())) && IsSecretHeader(name.GetStringValue()) {
			return true
		}
	}
	return false
}

// Text returns the text of a field without its secrets.
func (s Scope) Text(fd protoreflect.FieldDescriptor, text string) string {
	switch {
	case s.secret:
		return Placeholder
	case !IsSensitive(fd) && !MayBeSecret(fd, text):
		return text
	}
	return Script(text)
}
