package testshared

import (
	"path/filepath"
	"testing"
)

func TestCheckDirectory(t *testing.T) {
	empty := t.TempDir()
	for dir, isValid := range map[string]bool{
		filepath.Dir(empty):             true,
		empty:                           false,
		filepath.Join(empty, "missing"): false,
		".":                             false,
	} {
		if err := checkDirectory(dir); (err == nil) != isValid {
			t.Errorf("%s: got the error %v, want valid = %t", dir, err, isValid)
		}
	}
}
