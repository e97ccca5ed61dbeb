package lint

import (
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// withPairing adds to the hint of a problem how to separate its files, if an assignment was paired with its cluster or with some
// routes by inference. routes may be nil.
func (c *Context) withPairing(p diag.Problem, r *eds.Resource, routes proto.Message) diag.Problem {
	if files, isInferred := c.Deployment.InferenceOf(r, routes); isInferred {
		return withSeparation(p, files)
	}
	return p
}

// withRoutePairing is withPairing for the listener of a chain and its routes.
func (c *Context) withRoutePairing(p diag.Problem, chain *deployment.Chain) diag.Problem {
	if files, isInferred := c.Deployment.InferenceOfRoutes(chain); isInferred {
		return withSeparation(p, files)
	}
	return p
}

func withSeparation(p diag.Problem, files deployment.Inference) diag.Problem {
	p.Hint = strings.TrimPrefix(p.Hint+"; "+files.Advice(), "; ")
	return p
}
