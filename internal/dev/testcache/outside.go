package testcache

import (
	"flag"
	"log"
	"os"
	"path/filepath"
	"testing"
)

// go test starts a test program in the directory of its package.
var packageDir, errPackageDir = os.Getwd()

// RunOutsideCheckout runs a package's tests in a temporary directory. Call it from TestMain.
//
// edsctl looks for a git work tree around its working directory and its inputs. In the checkout it would examine .git, and go test
// would repeat the tests after every git command that writes there.
func RunOutsideCheckout(m *testing.M) {
	flag.Parse()
	if flag.Lookup("test.fuzz").Value.String() != "" { // failing inputs are saved below the working directory
		m.Run()
		return
	}

	dir, err := os.MkdirTemp("", "edsctl-test")
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	const corpus = "testdata/fuzz"
	if _, err := os.Stat(corpus); err == nil {
		if err := os.CopyFS(filepath.Join(dir, corpus), os.DirFS(corpus)); err != nil {
			log.Fatal(err)
		}
	}
	if err := os.Chdir(dir); err != nil {
		log.Fatal(err)
	}
	m.Run()
}

// Path returns the absolute path for a name that is relative to the package's directory.
func Path(t testing.TB, name string) string {
	t.Helper()
	if errPackageDir != nil {
		t.Fatal(errPackageDir)
	}
	return filepath.Join(packageDir, name)
}

// Copy returns a temporary copy of a directory, named as for Path. Pass the copy to edsctl, so that it does not search the checkout.
func Copy(t testing.TB, name string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), filepath.Base(name))
	if err := os.CopyFS(dir, os.DirFS(Path(t, name))); err != nil {
		t.Fatal(err)
	}
	return dir
}
