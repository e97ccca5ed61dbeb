package main

import (
	"os/exec"
	"testing"
)

// needCompanion skips a test that runs istiod unless edsctl-istio is on PATH, where make test-istio puts it.
func needCompanion(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("edsctl-istio"); err != nil {
		t.Skip("needs edsctl-istio; see make test-istio")
	}
}
