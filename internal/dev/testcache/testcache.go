// Package testcache tells go test about inputs that it cannot see.
//
// A cached result is discarded when a file in the module changes, but only if the test's own process has opened or examined that
// file. What a child process reads is not recorded. For inputs outside the module, see .ci/test-inputs.
package testcache

import (
	"io/fs"
	"path/filepath"
	"testing"
)

// DependOn makes the test run again after a change to one of the files, or to anything below one of the directories.
func DependOn(t testing.TB, paths ...string) {
	t.Helper()
	for _, path := range paths {
		// The walk examines the path and opens each directory, which records the size and time of every entry.
		err := filepath.WalkDir(path, func(_ string, _ fs.DirEntry, err error) error { return err })
		if err != nil {
			t.Fatal(err)
		}
	}
}
