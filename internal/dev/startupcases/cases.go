// Package startupcases has bootstraps with one mistake each. The offline tests check what validate says about them, and the
// end-to-end tests what Envoy does with them.
package startupcases

import (
	"cmp"
	_ "embed"
	"os"

	"sigs.k8s.io/yaml"
)

//go:embed testdata/cases.yaml
var text []byte

// Case is a bootstrap and its outcome.
type Case struct {
	Name   string
	Set    map[string]string // variables of the template
	Rule   string            // of the warnings and errors, in order; empty if there are none
	Error  string            // with which Envoy stops; empty if it starts
	Outage bool              // Envoy starts, but the first finding is an error
	Status int               // of the response to a request; 0 if there is none
}

// Suite is the content of cases.yaml.
type Suite struct {
	Template string
	Defaults map[string]string
	Cases    []Case
}

// Load returns the cases.
func Load() (*Suite, error) {
	suite := new(Suite)
	return suite, yaml.UnmarshalStrict(text, suite)
}

// Bootstrap fills in the template. vars has the ports ADMIN, LISTENER and BACKEND, and the backend's PIPE.
func (s *Suite) Bootstrap(c Case, vars map[string]string) string {
	var lookup func(string) string
	lookup = func(name string) string { return os.Expand(cmp.Or(c.Set[name], s.Defaults[name], vars[name]), lookup) }
	return os.Expand(s.Template, lookup)
}
