package main

import (
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

func TestFuzzRunner(t *testing.T) {
	testcache.DependOn(t, "../../.ci/fuzz")
	testscript.Run(t, testscript.Params{
		Files: []string{"../../testdata/ci/fuzz.txtar"},
		Setup: func(env *testscript.Env) error {
			checkout, err := filepath.Abs("../..")
			env.Setenv("CHECKOUT", checkout)
			return err
		},
	})
}
