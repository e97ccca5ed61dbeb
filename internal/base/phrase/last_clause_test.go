package phrase_test

import (
	"testing"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

func TestLastClause(t *testing.T) {
	for _, tt := range []struct{ message, want string }{
		{
			"Proto constraint validation failed (AValidationError.B: embedded message failed validation | caused by BValidationError.C: too short)",
			"… BValidationError.C: too short",
		},
		{"Proto constraint validation failed (AValidationError.B: too short): <dump>", "… AValidationError.B: too short"},
		{
			"Protobuf message (type A reason INVALID_ARGUMENT: invalid JSON in A, near <pos>: no such field: 'b') has unknown fields",
			"… no such field: 'b'",
		},
		{"Unknown field: type A reason invalid JSON in A, near <pos>: no such field: 'f(x)'", "… no such field: 'f(x)'"},
		{
			"Deprecated field: 'a' from file b.proto. This configuration will be removed from Envoy soon. Please see",
			"Deprecated field: 'a' from file b.proto. …",
		},
		{"malformed IP address: web. Consider setting resolver_name", "malformed IP address: web. Consider setting resolver_name"},
	} {
		if got := phrase.LastClause(tt.message); got != tt.want {
			t.Errorf("phrase.LastClause(%q) = %q, want %q", tt.message, got, tt.want)
		}
	}
}
