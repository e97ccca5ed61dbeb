// Package envoyapi links Envoy's API and resolves its message types by name.
package envoyapi

//go:generate go run generate.go -o imports.go

import (
	"slices"
	"strings"

	_ "github.com/envoyproxy/go-control-plane/envoy/api/v2"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/anypb"

	// Types outside the v3 API that an Any may hold; see otherPackages.
	_ "google.golang.org/genproto/googleapis/rpc/errdetails"
	_ "google.golang.org/protobuf/types/known/apipb"
	_ "google.golang.org/protobuf/types/known/fieldmaskpb"

	_ "github.com/edsctl/edsctl/pkg/api/envoy/api/v3alpha"
)

// otherPackages lists the proto packages that are resolved besides v3Packages.
var otherPackages = []string{
	"google.protobuf", "google.rpc",
	"envoy.api.v2", "envoy.api.v2.core", "envoy.api.v2.endpoint",
	"envoy.api.v3alpha", "envoy.api.v3alpha.core", "envoy.api.v3alpha.endpoint",
}

// Types is the resolver for protojson, prototext and proto options.
var Types Resolver

// Resolver finds the types that this package links. It hides everything else in the global registry, so that a file
// decodes in the same way whatever else the program links.
type Resolver struct{}

// FindMessageByName returns the named message type, or protoregistry.NotFound.
func (Resolver) FindMessageByName(name protoreflect.FullName) (protoreflect.MessageType, error) {
	mt, err := protoregistry.GlobalTypes.FindMessageByName(name)
	if err != nil {
		return nil, protoregistry.NotFound
	}
	pkg := string(mt.Descriptor().ParentFile().Package())
	if _, isV3 := slices.BinarySearch(v3Packages, pkg); !isV3 && !slices.Contains(otherPackages, pkg) {
		return nil, protoregistry.NotFound
	}
	return mt, nil
}

// FindMessageByURL returns the message type of a type URL, or protoregistry.NotFound.
func (r Resolver) FindMessageByURL(url string) (protoreflect.MessageType, error) {
	return r.FindMessageByName(protoreflect.FullName(url[strings.LastIndexByte(url, '/')+1:]))
}

// FindExtensionByName finds nothing: Envoy's messages have no proto2 extensions.
func (Resolver) FindExtensionByName(protoreflect.FullName) (protoreflect.ExtensionType, error) {
	return nil, protoregistry.NotFound
}

// FindExtensionByNumber finds nothing, like FindExtensionByName.
func (Resolver) FindExtensionByNumber(protoreflect.FullName, protoreflect.FieldNumber) (protoreflect.ExtensionType, error) {
	return nil, protoregistry.NotFound
}

// Unpack returns the message in an Any. The error is protoregistry.NotFound if Types does not have its type.
func Unpack(a *anypb.Any) (proto.Message, error) {
	return anypb.UnmarshalNew(a, proto.UnmarshalOptions{Resolver: Types})
}
