package workspace

import (
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/eds"
)

// SkippedProgram is the SkipReason of a script or similar file that defines no Envoy configuration.
const SkippedProgram = "program without Envoy configuration"

// generatorGlobs match the programs that commonly write Envoy's configuration, from a here-document or in their own language.
func generatorGlobs() []string {
	return []string{"*.{sh,bash,tf,jsonnet,libsonnet,cue}", "Dockerfile", "Containerfile", "*.Dockerfile"}
}

func isGenerator(name string) bool { return input.Match(generatorGlobs(), name) }

// definesEnvoyKey matches a key that starts a line or a mapping and has a block for its value. A script that only queries a
// config dump has the same words in other places.
var definesEnvoyKey = lazy.Regexp(`(?m)(^[ \t-]*|['"{][ \t]*)\\?"?((static|dynamic)_resources|load_assignment|lb_endpoints|filter_chains|virtual_hosts)\\?"?((:| +=)[ \t]*([\[{]|\r?$|\\n)| +\{)`)

// DefinesEnvoy reports whether a text in any language has a block of Envoy's configuration.
func DefinesEnvoy(text []byte) bool { return definesEnvoyKey().Match(text) }

// parseGenerator treats a program with Envoy configuration as a template that cannot be checked, so that runs name it.
func (w *Workspace) parseGenerator(name string, data []byte) *File {
	f := &File{File: &eds.File{Name: name}, Data: data, Profile: w.config.ProfileFor(name), original: data}
	if mayHoldEnvoy(name, data) && DefinesEnvoy(data) {
		f.template = &template{isSource: true, isGenerator: true, unevaluated: true}
		f.template.variables = w.unsetVariables(placeholder.FindInTemplate(data))
	} else {
		f.Skipped, f.SkipReason = true, SkippedProgram
	}
	return f
}
