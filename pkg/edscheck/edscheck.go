// Package edscheck validates and simulates endpoint assignments in a Go program, typically a control plane that wants to know
// what its clients will do with an update before it sends one. It uses the rules and models of the edsctl command, but its
// simulations do not follow the subsets that routes select. To simulate a subset, set MetadataMatch in Options.WhatIf.
//
// The functions do not modify their arguments and are safe for concurrent use.
//
// Only the names that docs/guide/library.md shows keep working in later releases. Any other may change or go.
package edscheck

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Options describe the client that receives an assignment. The zero value is the newest Envoy with a default EDS cluster.
type Options struct {
	Client diag.Client
	// Libraries are those that diag.GRPC stands for, such as diag.AllLibraries. The default is grpc-go.
	Libraries diag.Libraries
	// Cluster is the cluster that asks for the assignment. The snapshot functions use the snapshot's clusters instead.
	Cluster *clusterv3.Cluster
	// EnvoyVersion is a minor version, such as 39 for Envoy 1.39. The default is the newest that edsctl knows.
	EnvoyVersion int
	// Getenv looks up the environment of a gRPC client. By default no variable is set.
	Getenv func(string) string
	// AsDocumented stands for a client that implements all of the original API: several drop categories, named endpoints and
	// disable_overprovisioning. A known cluster still decides whether locality weights count.
	AsDocumented bool
	// WhatIf holds further inputs of a simulation, such as failed endpoints or the caller's locality. Its Judge, Libraries,
	// EnvoyVersion and Getenv fields are replaced.
	WhatIf *simulate.Options
}

func (o Options) check() error {
	if !slices.Contains(diag.Clients[:], o.Client) {
		return fmt.Errorf("unknown client %d: must be diag.Envoy or diag.GRPC", o.Client)
	}
	if o.Libraries&^diag.AllLibraries != 0 {
		return fmt.Errorf("unknown libraries %d: use diag.LibrariesOf or diag.AllLibraries", o.Libraries)
	}
	if v := o.EnvoyVersion; v != 0 && (v < envoyapi.OldestEnvoy || v > envoyapi.NewestEnvoy) {
		return fmt.Errorf("unknown Envoy version %d: must be a minor version from %d to %d", v, envoyapi.OldestEnvoy, envoyapi.NewestEnvoy)
	}
	return nil
}

func (o Options) validation() validate.Options {
	return validate.Options{Clients: []diag.Client{o.Client}, Libraries: o.Libraries, EnvoyVersion: o.EnvoyVersion, Getenv: o.Getenv, AsDocumented: o.AsDocumented}
}

func (o Options) loader() *eds.Loader {
	return eds.NewLoader(eds.Options{EnvoyVersion: o.EnvoyVersion})
}

// Report holds the verdicts and findings of a validation.
type Report struct {
	validate.Report
	client diag.Client
	err    error // why nothing could be validated
}

// Err returns nil if the client accepts every resource and can use it, even with warnings. Otherwise it joins one *RejectedError
// for each resource that is not accepted, and one error for each finding that certainly fails requests. If the arguments were
// invalid, the report is empty and Err says why.
func (r *Report) Err() error {
	errs := []error{r.err}
	for _, res := range r.Resources {
		v := res.Verdicts[r.client]
		isUnjudgedConfig := res.Kind != "" && v.Kind == diag.NotApplicable
		if v.Kind != diag.Accept && !isUnjudgedConfig {
			errs = append(errs, &RejectedError{Name: res.Name, Client: r.client, Verdict: v})
		}
	}
	for _, f := range r.Findings {
		if f.FailsRequests {
			errs = append(errs, fmt.Errorf("%s fails requests with %q: %s [%s]", r.client, f.Resource, f.Message, f.Rule))
		}
	}
	return errors.Join(errs...)
}

// Count returns the number of findings with a severity. Invalid arguments count as an error, so that a test which counts errors
// does not pass when nothing was validated.
func (r *Report) Count(severity diag.Severity) int {
	if r.err != nil && severity == diag.Error {
		return 1
	}
	return r.Report.Count(severity)
}

// String lists the findings, each with its severity, resource, field and rule, so that a test can pass a report to t.Error.
// It leaves out the infos about the other client, which Findings has.
func (r *Report) String() string {
	if r.err != nil {
		return r.err.Error()
	}
	lines := []string{fmt.Sprintf("%s and %s for %s", escape.Count(r.Count(diag.Error), "error"), escape.Count(r.Count(diag.Warning), "warning"), r.client)}
	for _, f := range r.Findings {
		if coverage.ConcernsOtherClient(&f, []diag.Client{r.client}) {
			continue
		}
		place := strconv.Quote(f.Resource)
		if len(f.Path) > 0 {
			place += " at " + f.Path.String()
		}
		lines = append(lines, fmt.Sprintf("%s: %s: %s [%s]", f.Severity, place, f.Message, f.Rule))
		if f.Hint != "" {
			lines = append(lines, "  hint: "+f.Hint)
		}
	}
	return redact.Prose(strings.Join(lines, "\n"))
}

// RejectedError reports that a client does not apply a resource.
type RejectedError struct {
	Name    string
	Client  diag.Client
	Verdict diag.Verdict // with the rule id and the message that the client logs
}

func (e *RejectedError) Error() string {
	return fmt.Sprintf("%s does not accept %q: %s", e.Client, e.Name, e.Verdict.Message)
}

// Validate reports what the client does when it receives an assignment. cla may be nil only for a cluster that does not use EDS.
func Validate(cla *endpointv3.ClusterLoadAssignment, o Options) *Report {
	if err := o.check(); err != nil {
		return &Report{err: err}
	}
	if cla == nil && o.Cluster != nil && policy.ClusterType(o.Cluster) == policy.TypeEDS {
		return &Report{err: fmt.Errorf("the assignment of EDS cluster %q is nil", o.Cluster.GetName())}
	}

	r := o.loader().FromProto(cla, o.Cluster)
	return &Report{Report: validate.Run([]*eds.Resource{r}, o.validation()), client: o.Client}
}

// Simulate computes each endpoint's share of the traffic. If the client does not accept the assignment, the error wraps a
// *RejectedError. Result.Notes lists the assumptions that were made.
func Simulate(cla *endpointv3.ClusterLoadAssignment, o Options) (*simulate.Result, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	return o.simulate(o.loader().FromProto(cla, o.Cluster), o.validation(), o.WhatIf)
}

func (o Options) simulate(r *eds.Resource, validation validate.Options, whatIf *simulate.Options) (*simulate.Result, error) {
	if r.Kind() != eds.KindAssignment && !r.Unreadable && !simulate.WithoutEndpoints(r) {
		return nil, fmt.Errorf("cluster %q has no assignment", r.Cluster.Message.GetName())
	}
	options := SimulationOptions(r, validation, whatIf)
	result, err := simulate.FromResource(r, o.Client, options)
	if err != nil {
		return nil, err
	}
	if result.Accepted() || options.Force {
		result.Labels = shares.ByLabel(result)
		return result, nil
	}

	report := &Report{client: o.Client}
	report.Resources = []validate.Resource{validate.Judge(r, validation)}
	if err := report.Err(); err != nil {
		return nil, err
	}
	if result.Verdict == diag.NotApplicable {
		return result, nil
	}
	return nil, fmt.Errorf("cannot simulate %q: %s", r.Name, result.Message)
}
