package diag

import "testing"

func TestLibraries(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		set   Libraries
		text  string
		first Library
	}{
		{0, "grpc-go", GRPCGo},
		{LibrariesOf(GRPCCore), "grpc-core", GRPCCore},
		{LibrariesOf(GRPCCore, GRPCJava), "grpc-java,grpc-core", GRPCJava},
		{LibrariesOf(GRPCCore, GRPCJava, GRPCGo), "grpc", GRPCGo},
	} {
		if tt.set.String() != tt.text || tt.set.First() != tt.first {
			t.Errorf("got %s, which begins with %s; want %s and %s", tt.set, tt.set.First(), tt.text, tt.first)
		}
	}
}
