package decode

import (
	"slices"
	"unique"

	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	// maxProblemBytes is how much text and path the decoder keeps for the problems of one file before it abridges them.
	maxProblemBytes = 64 << 20
	// abridgedSteps is the length to which paths are cut: enough for any field of an endpoint's address.
	abridgedSteps = 10
	stepBytes     = 32
)

// problemKind groups the problems of which only the first can decide a verdict.
type problemKind struct {
	rule  string
	stage diag.Stage
}

// abridge drops the texts of a repeated problem once the file has used up maxProblemBytes. The problem still counts.
func (d *Decoder) abridge(p *diag.Problem) {
	if d.ProblemBytes == nil {
		return
	}
	if *d.ProblemBytes <= maxProblemBytes {
		p.Path = slices.Clip(slices.Clone(p.Path)) // it was allocated with room for every level of nesting
		*d.ProblemBytes += len(p.Message) + len(p.Hint) + len(p.Envoy.Message) + stepBytes*cap(p.Path)
		for _, step := range p.Path {
			*d.ProblemBytes += len(step.Name)
		}
		return
	}
	if kind := (problemKind{p.Rule, p.Envoy.Stage}); !slices.Contains(d.keptWhole, kind) {
		d.keptWhole = append(d.keptWhole, kind)
		return
	}
	p.Message, p.Hint, p.Envoy.Message = "details omitted because the file has too many problems", "", ""
	p.Meant = diag.RelativePath{} // it starts at the end of the whole path
	p.Path = slices.Clone(p.Path[:min(len(p.Path), abridgedSteps)])
	for i := range p.Path {
		p.Path[i].Name = unique.Make(p.Path[i].Name).Value() // a long map key is not copied into every path
	}
}
