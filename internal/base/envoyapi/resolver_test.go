package envoyapi

import (
	"errors"
	"slices"
	"testing"

	_ "google.golang.org/grpc/health/grpc_health_v1" // stands for what an importing program links
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

func TestResolver(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]error{
		"envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext": nil,
		"envoy.api.v2.ClusterLoadAssignment":                           nil,
		"udpa.type.v1.TypedStruct":                                     nil,
		"google.protobuf.StringValue":                                  nil,
		"envoy.config.core.v3.HealthStatus":                            protoregistry.NotFound, // an enum
		"grpc.health.v1.HealthCheckRequest":                            protoregistry.NotFound,
	} {
		if _, err := Types.FindMessageByURL("type.googleapis.com/" + name); !errors.Is(err, want) {
			t.Errorf("FindMessageByURL(%s) = %v, want %v", name, err, want)
		}
	}
}

func TestPackagesAreLinked(t *testing.T) {
	t.Parallel()
	if !slices.IsSorted(v3Packages) {
		t.Error("v3Packages is not sorted")
	}
	for _, pkg := range slices.Concat(v3Packages, otherPackages) {
		if protoregistry.GlobalFiles.NumFilesByPackage(protoreflect.FullName(pkg)) == 0 {
			t.Errorf("no file of %s is linked", pkg)
		}
	}
}
