// Package obstacle separates the verdict on a cluster or assignment from that on the configuration around it.
//
// An obstacle is an error outside a resource for which Envoy would never load it, such as a bootstrap without a node. The proxy
// may still be running, with command-line options, a substituted value or another build. Commands therefore name the obstacle
// and judge the resource without it.
package obstacle

import (
	"cmp"
	"fmt"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Verdicts has one verdict for each client.
type Verdicts = [len(diag.Clients)]diag.Verdict

// Validator provides the values of simulate.Options.Check.
type Validator struct {
	Options validate.Options
	Source  eds.Source // of the resource as it was loaded
}

// Whole returns the verdicts that validate reports.
func (v Validator) Whole(r *eds.Resource) Verdicts { return v.judge(r).Verdicts }

// Own returns the verdicts that a resource would have without its obstacles.
func (v Validator) Own(r *eds.Resource) Verdicts { return OwnVerdicts(new(v.judge(r))) }

// OwnVerdicts is Validator.Own for a resource that was already validated.
func OwnVerdicts(r *validate.Resource) Verdicts {
	verdicts := r.Verdicts
	if subject := r.Subjects[diag.Envoy]; subject.Obstacle != nil {
		verdicts[diag.Envoy] = subject.Own
	}
	return verdicts
}

// AcceptAll is the check for callers that report errors in another way.
func AcceptAll(*eds.Resource) Verdicts { return Verdicts{{Kind: diag.Accept}, {Kind: diag.Accept}} }

// Find returns the first obstacle of a resource, or nil. It skips the endpoints, which take most of the time to validate.
func (v Validator) Find(r *eds.Resource) *diag.Finding {
	if r.Bootstrap == nil && r.NamedBy == nil {
		return nil
	}
	bare := *r
	bare.Assignment = &endpointv3.ClusterLoadAssignment{ClusterName: r.Assignment.GetClusterName(), Policy: r.Assignment.GetPolicy()}
	bare.Original = bare.Assignment
	bare.Alternative = nil
	return v.judge(&bare).Subjects[diag.Envoy].Obstacle
}

func (v Validator) judge(r *eds.Resource) validate.Resource {
	options := v.Options
	options.CustomTypes = []string{"*"} // a third-party type does not stop a simulation
	options.MaxFindings = 1             // only the verdicts are used
	if r.Source != v.Source {           // for gRPC, a bootstrap's assignment is simulated as if it came over xDS
		options.Source, options.Origin = "", ""
	}
	return validate.Run([]*eds.Resource{r}, options).Resources[0]
}

// Note describes an error that a result does not take into account.
func Note(f *diag.Finding) diag.Note {
	effect := "Envoy ignores part of this file"
	if f.Clients[diag.Envoy].Effect >= diag.Reject {
		effect = "Envoy rejects this configuration"
	} else if f.Clients[diag.GRPC].Effect >= diag.Reject {
		effect = "gRPC rejects this configuration"
	}
	return diag.Note{Code: f.Rule, File: f.File, At: f.Span.Start, Text: fmt.Sprintf("%s: %s; %s", effect, f.Message, Advice(f))}
}

// Advice says what to do about an obstacle.
func Advice(f *diag.Finding) string {
	return cmp.Or(f.Hint, "run 'edsctl validate' for details")
}
