// Package testshared finds the Envoy files that were collected from public repositories. Their licences keep them out of this one.
package testshared

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// RealWorld returns the directory of the files, or false if EDSCTL_SHARED is not set. A wrong value fails the test.
func RealWorld(t testing.TB) (dir string, isSet bool) {
	t.Helper()
	shared := os.Getenv("EDSCTL_SHARED")
	if shared == "" {
		return "", false
	}

	dir = filepath.Join(shared, "realworld")
	if err := checkDirectory(dir); err != nil {
		t.Fatalf("EDSCTL_SHARED: %v", err)
	}
	return dir, true
}

func checkDirectory(dir string) error {
	if !filepath.IsAbs(dir) {
		return fmt.Errorf("%s must be an absolute path, because each package's tests run in a different directory", dir)
	}

	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	if len(entries) == 0 {
		return fmt.Errorf("%s is empty", dir)
	}
	return nil
}
