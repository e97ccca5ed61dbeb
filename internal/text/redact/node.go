package redact

import (
	"maps"
	"math"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Privacy says why a value in the metadata of a node is not public.
type Privacy int

// The reasons, by their precedence within a list.
const (
	isPublic    Privacy = iota
	Dispensable         // it is redacted already, or istiod does not define it
	Doubtful            // it may be a secret, and a server may as well choose its answer by it
	Credential
)

// PrivateKey is a key of node metadata whose value is not public.
type PrivateKey struct {
	Path    []string
	Privacy Privacy
}

// PublicNode returns a copy of a node that has only its public metadata, and the keys that it lacks. The other keys of a nested
// mapping stay, because a server may choose its answer by them.
func PublicNode(node *corev3.Node) (_ *corev3.Node, removed []PrivateKey) {
	node = proto.CloneOf(node)
	nodeJudge{isIstio: isIstioNode(node)}.eachPrivate(node.GetMetadata(), nil, func(parent *structpb.Struct, key PrivateKey) {
		delete(parent.Fields, key.Path[len(key.Path)-1])
		removed = append(removed, key)
	})
	return node, removed
}

// HasCredential reports whether the metadata of a node, which may be nil, has a recognized credential.
func HasCredential(node *corev3.Node) bool {
	_, removed := PublicNode(node)
	return slices.ContainsFunc(removed, func(key PrivateKey) bool { return key.Privacy == Credential })
}

// shownMetadata returns a copy of a node's metadata with a placeholder for each value that is neither public nor a label.
func shownMetadata(node *corev3.Node) *structpb.Struct {
	metadata := proto.CloneOf(node.GetMetadata())
	nodeJudge{isIstio: isIstioNode(node), showsLabels: true}.eachPrivate(metadata, nil, func(parent *structpb.Struct, key PrivateKey) {
		parent.Fields[key.Path[len(key.Path)-1]] = structpb.NewStringValue(Placeholder)
	})
	return metadata
}

type nodeJudge struct {
	isIstio     bool
	showsLabels bool // a short value under an unknown key may be a label or a PIN, so no server gets it
}

// eachPrivate visits the private keys of a mapping in order. visit may change the key that it gets.
func (j nodeJudge) eachPrivate(mapping *structpb.Struct, parent []string, visit func(*structpb.Struct, PrivateKey)) {
	for _, key := range slices.Sorted(maps.Keys(mapping.GetFields())) {
		value, path := mapping.Fields[key], append(slices.Clip(parent), key)
		if value.GetStructValue() != nil && !namesCredential(key) {
			j.eachPrivate(value.GetStructValue(), path, visit)
		} else if privacy := j.privacyOf(path, value); privacy != isPublic {
			visit(mapping, PrivateKey{path, privacy})
		}
	}
}

// privacyOf judges a value as a whole.
func (j nodeJudge) privacyOf(path []string, value *structpb.Value) Privacy {
	text := value.GetStringValue()
	switch {
	case isSwitch(value):
		return isPublic
	case strings.Contains(text, Placeholder):
		return Dispensable
	case hasForm(text), Prose(text) != text: // such as the JSON in an annotation
		return Credential
	case j.isIstio && text != "" && isIstioSetting(path):
		return isPublic
	case namesCredential(path[len(path)-1]):
		return Credential
	case value.GetListValue() != nil, value.GetStructValue() != nil:
		return j.privacyOfParts(path, value)
	case isKnownPath(path), isPlace(path[len(path)-1], text):
		return isPublic
	case isShortLabel(value) && j.showsLabels, text == "true", text == "false":
		return isPublic
	case j.isIstio:
		return Dispensable
	}
	return Doubtful
}

// privacyOfParts judges a list, or a mapping in one, by its most private part.
func (j nodeJudge) privacyOfParts(path []string, value *structpb.Value) (most Privacy) {
	for _, item := range value.GetListValue().GetValues() {
		most = max(most, j.privacyOf(path, item))
	}
	for key, field := range value.GetStructValue().GetFields() {
		most = max(most, j.privacyOf(append(slices.Clip(path), key), field))
	}
	return most
}

func namesCredential(key string) bool { return IsSecretHeader(key) || holdsSecrets(fold(key)) }

// isSwitch reports whether a value is a boolean or null, which is no secret under any key.
func isSwitch(value *structpb.Value) bool {
	switch value.GetKind().(type) {
	case *structpb.Value_BoolValue, *structpb.Value_NullValue:
		return true
	}
	return false
}

var shortWord = lazy.Regexp(`^[\w.-]{0,12}$`)

// isShortLabel reports whether a string or a number is too short to be a generated secret.
func isShortLabel(value *structpb.Value) bool {
	return shortWord().MatchString(value.GetStringValue()) && math.Abs(value.GetNumberValue()) < 1e6
}

var (
	placeKey  = lazy.Regexp(`(region|zone|^az)$`)
	placeName = lazy.Regexp(`^[a-z][a-z\d-]{0,29}$`) // too short for a UUID or a 128-bit key
)

// isPlace reports whether a value is a region or a zone, whose name is often longer than a label. The key must say so, because
// a passphrase can look the same.
func isPlace(key, text string) bool {
	return placeKey().MatchString(fold(key)) && placeName().MatchString(text)
}
