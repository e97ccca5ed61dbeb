package source

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// ValidateTargets checks all that the gRPC targets have led to, as validate does. A missing assignment is left to the
// error of the fetch.
func (f *Fetched) ValidateTargets(name string, options validate.Options) (validate.Report, coverage.Summary) {
	file := f.File(name)
	file.Configs = slices.DeleteFunc(file.Configs, func(c *eds.Config) bool {
		_, isAssignment := c.Message.(*endpointv3.ClusterLoadAssignment)
		return isAssignment
	})
	options.Deployments = plan.Alone(file)
	file.Resources = options.Deployments.Resources(file)
	return validate.RunFile(file, options), coverage.Summarize([]coverage.Input{{File: file}})
}
