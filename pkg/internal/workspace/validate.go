package workspace

import (
	"context"
	"errors"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/parallel"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Validation is the combined report on a set of files.
type Validation struct {
	validate.Report
	Files   int      // inputs that were checked
	Skipped []*File  // inputs without Envoy configuration
	Read    []string // every file that contributed, including referenced files
	Lines   *Lines
}

// Validate checks the files that the arguments name. The error joins the failures to read a file; the result covers the rest.
func (w *Workspace) Validate(ctx context.Context, args []string) (*Validation, error) {
	inputs, err := w.Find(ctx, args)
	errs := []error{err}
	files := w.Load(ctx, inputs)
	for _, f := range files {
		if tooLarge, ok := errors.AsType[*input.TooLargeError](f.Err); ok {
			f.Resources, f.Err = []*eds.Resource{tooLargeResource(f.Name, tooLarge)}, nil
		}
		errs = append(errs, f.Err)
	}
	reports := make([]validate.Report, len(files))
	parallel.For(len(files), 0, func(i int) {
		if f := files[i]; ctx.Err() == nil && !f.Skipped && !f.Referenced {
			reports[i] = w.Report(f.File)
		}
	})
	return w.merge(files, reports), errors.Join(errs...)
}

// Report validates one file. The files that it references reach the same client and so share its profile, but they have
// their own rule levels and ignore comments.
func (w *Workspace) Report(f *eds.File) validate.Report {
	options := w.config.ProfileFor(f.Name).Validation
	options.FileLevels = map[string]map[string]diag.Severity{}
	var referenced []eds.FollowedFile
	for _, file := range f.FollowedDocs {
		if _, seen := options.FileLevels[file.Name]; !seen {
			options.FileLevels[file.Name] = w.config.ProfileFor(file.Name).Validation.RuleLevels
			referenced = append(referenced, file)
		}
	}
	report := validate.Run(f.Resources, options)
	report.Suppress(f.Name, slices.Concat(f.Docs, f.Embedded), options)
	for _, file := range referenced {
		report.Suppress(file.Name, file.Docs, options)
	}
	return report
}

// merge joins the reports in the order of the files. A finding in a file that several inputs reference is reported once.
func (w *Workspace) merge(files []*File, reports []validate.Report) *Validation {
	type findingKey struct {
		fingerprint, message string
		span                 diag.Span
		severity             diag.Severity
		clients              [len(diag.Clients)]diag.Outcome
	}
	out := &Validation{Lines: &Lines{}}
	out.addSources(w.clusterFiles...)
	reported := map[findingKey]bool{}
	for i, file := range files {
		if file.Err != nil {
			continue
		}
		if file.Skipped {
			out.Skipped = append(out.Skipped, file)
			continue
		}
		out.Files++
		out.addSources(eds.FollowedFile{Name: file.Name, Source: file.Data})
		out.addSources(file.FollowedDocs...)
		for _, f := range reports[i].Findings {
			if f.File != file.Name {
				key := findingKey{f.Fingerprint, f.Message, f.Span, f.Severity, f.Clients}
				if reported[key] {
					continue
				}
				reported[key] = true
			}
			if f.ResourceIndex >= 0 {
				f.ResourceIndex += len(out.Resources)
			}
			out.Findings = append(out.Findings, f)
		}
		out.Resources = append(out.Resources, reports[i].Resources...)
		out.Ignored += reports[i].Ignored
	}
	validate.Sort(out.Findings)
	return out
}

func (v *Validation) addSources(files ...eds.FollowedFile) {
	for _, f := range files {
		v.Read = append(v.Read, f.Name)
		v.Lines.Add(f.Name, f.Source)
	}
}

// tooLargeResource stands for a file that was not read because of its size.
func tooLargeResource(name string, err *input.TooLargeError) *eds.Resource {
	empty := &endpointv3.ClusterLoadAssignment{}
	return &eds.Resource{
		File: name, Absent: true, Unreadable: true, Assignment: empty, Original: empty,
		Problems: []diag.Problem{{
			Rule: "limit-exceeded", Message: "the file has " + err.Error(), Hint: "raise the limit with --max-bytes",
		}},
	}
}
