package cli

import (
	"cmp"
	"fmt"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/author/convert"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/validate"
)

// convert brings an assignment into the API version that is written.
func (o *createOptions) convert(env *Env, assignment *endpointv3.ClusterLoadAssignment) (proto.Message, error) {
	made, losses, err := convert.InVersion(assignment, eds.APIVersion(o.version))
	if err != nil {
		return nil, fmt.Errorf("create: %w", err)
	}
	if printLosses(env, losses, o.drop) {
		return nil, errFindings()
	}
	return made, nil
}

// check validates what is about to be written, as it would be read: in its shape for v3, and by the constraints of its
// own version for the older ones. Findings are told with their paths, since the text is not there yet.
func (o *createOptions) check(env *Env, assignment *endpointv3.ClusterLoadAssignment, made proto.Message) error {
	version := eds.APIVersion(o.version)
	t := convert.Target{Format: eds.YAML, Shape: eds.Shape(o.shape), Version: version}
	loading := eds.Options{APIVersion: version, EnvoyVersion: o.minorVersion()}
	if version != eds.V3 {
		t.Shape, loading.Shape = eds.ShapeAssignment, eds.ShapeAssignment
	}
	text, err := t.Write([]convert.Item{{Assignment: made}})
	if err != nil {
		return fmt.Errorf("create: %w", err)
	}
	file := eds.NewLoader(loading).Load("new.yaml", text, true)
	report := validate.Run(file.Resources, validate.Options{Clients: o.clients(), EnvoyVersion: o.minorVersion(), Getenv: env.clientGetenv()})
	failed := false
	for i := range report.Findings {
		f := &report.Findings[i]
		if f.Severity == diag.Info {
			continue
		}
		failed = failed || f.Severity == diag.Error
		path := ""
		if len(f.Path) > 0 {
			path = cmp.Or(o.origins[endpointAt(assignment, f.Path)], f.Path.String()) + ": "
		}
		printLine(env.Stderr, "%s: %s%s [%s]", f.Severity, path, f.Message, f.Rule)
		if f.Hint != "" {
			printLine(env.Stderr, "  hint: %s", f.Hint)
		}
	}
	if failed && !o.allowInvalid {
		return &codeError{exitFindings, hint.With(fmt.Errorf("create: nothing was written because the result has errors"), "use --allow-invalid to write it anyway")}
	}
	return nil
}

// endpointAt returns the endpoint that a path leads into, or nil.
func endpointAt(cla *endpointv3.ClusterLoadAssignment, path diag.Path) *endpointv3.LbEndpoint {
	if len(path) < 4 || path[0].Name != "endpoints" || path[2].Name != "lb_endpoints" {
		return nil
	}
	return cla.GetEndpoints()[path[1].Index].GetLbEndpoints()[path[3].Index]
}
