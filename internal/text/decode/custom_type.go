package decode

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// CustomType is the rule of a type that only a custom build of Envoy can have. It is not in the registry: validation either
// drops the problem or reports it as an unknown type, depending on the build.
const CustomType = "custom-type"

// CustomTypeProblem completes a problem with the description of a third-party type.
func CustomTypeProblem(p diag.Problem, name string) diag.Problem {
	p.Rule, p.Type = CustomType, name
	p.Message = fmt.Sprintf("type %q is unknown to the stock Envoy, which cannot load the file", name)
	p.Hint = "if your build of Envoy has this type, list it under flags.custom-type in .edsctl.yaml"
	return p
}

// checkCustomType adds a problem for a third-party type, and reports whether url names one.
func (d *Decoder) checkCustomType(url string, at document.Node) bool {
	if d.IsCustomType == nil || strings.LastIndexByte(url, '/') <= 0 {
		return false
	}
	name := envoyapi.MessageName(url)
	envoyLacksIt := envoyapi.UnknownTypeReason(name, d.EnvoyVersion) != ""
	if !envoyLacksIt || !d.IsCustomType(name) {
		return false
	}

	p := diag.Problem{Path: d.path(), Span: at.Span(), Envoy: stage.JSON.Says(d.missingTypeText(url))}
	d.add(CustomTypeProblem(p, name))
	return true
}

func (d *Decoder) missingTypeText(url string) string {
	return d.parseText(fmt.Sprintf("could not find @type '%s'", url))
}
