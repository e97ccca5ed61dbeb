package workspace

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Validation is the combined report on a set of files.
type Validation struct {
	validate.Report
	Files   int           // inputs that were checked
	Skipped []*File       // inputs without Envoy configuration
	Read    []string      // every file that contributed, including referenced files
	Notes   diag.Notes    // about text that was ignored
	Clients []diag.Client // of any checked file
	Lines   *redact.Lines
	Mesh    Mesh
	// Misshapen are the inputs whose findings a fix can only see with Workspace.WithMisshapen.
	Misshapen Misshapen
	// HasBareFile is set if the verdicts hold only as long as no bootstrap loads one of the inputs, which could not be ruled out.
	HasBareFile bool
	// KnownNames are those of all assignments and clusters, if only some were asked for.
	KnownNames []string

	renderings rendering.Outputs
	inputs     []coverage.Input
	linked     []*File
}

// Coverage counts what was checked, and names what was not.
func (v *Validation) Coverage() coverage.Summary {
	summary := coverage.Summarize(v.inputs)
	summary.HasStateNotes = slices.ContainsFunc(v.Notes, admindump.EndsAllClear)
	return summary
}

// Validate checks the files that the arguments name. The error joins the failures to read a file; the result covers the rest.
// If names are given, only those assignments or clusters are checked, and any unreadable text that might contain them.
func (w *Workspace) Validate(ctx context.Context, args []string, names ...string) (*Validation, error) {
	parts, err := w.loadParts(ctx, args, forFindings)
	checked, readErr := w.validate(ctx, parts, names)
	return checked, errors.Join(err, readErr)
}

// Examine is both Validate and Inventory, from one reading of the files. Text that cannot be decoded is a finding, not an error.
// The inventory is nil if the translation of a mesh failed.
func (w *Workspace) Examine(ctx context.Context, args []string) (*Inventory, *Validation, error) {
	parts, err := w.loadParts(ctx, args, forFindings)
	checked, readErr := w.validate(ctx, parts, nil)
	if parts[0].mesh.err != nil {
		return nil, checked, errors.Join(err, readErr)
	}
	inv, _ := w.inventoryOf(parts) // the validation has the same errors
	return inv, checked, errors.Join(err, readErr)
}

func (w *Workspace) validate(ctx context.Context, parts []*part, names []string) (*Validation, error) {
	mesh := parts[0].mesh
	if mesh.err != nil {
		return &Validation{Lines: &redact.Lines{}}, mesh.err
	}

	var errs []error
	var files []*File
	problems := mesh.check()
	for _, p := range parts {
		files = append(files, p.files...)
	}
	w.skipOutput(files)
	var emptied map[*File][]diag.Finding
	var known []string
	if len(names) == 0 {
		emptied = w.emptiedFiles(files, parts[0].builds.reader)
	} else {
		known = NamesOf(ResourcesOf(files)...)
	}

	filter := FilterByName(names, files)
	groupResponses(files, func(f *File) validate.Options { return w.optionsFor(f) })
	for _, f := range files {
		if tooLarge, ok := errors.AsType[*input.TooLargeError](f.Err); ok {
			f.Resources, f.Err = []*eds.Resource{tooLargeResource(f.Name, tooLarge)}, nil
		}
		f.narrow(filter)
		f.Skipped = f.Skipped && emptied[f] == nil && !validate.ChecksConfig(f.File, f.Profile.Validation)
		errs = append(errs, f.Err)
	}

	reports := make([]validate.Report, len(files))
	parallel.For(len(files), 0, func(i int) {
		switch f := files[i]; {
		case ctx.Err() != nil || f.Skipped || f.Referenced:
		case emptied[f] != nil:
			reports[i] = validate.Report{Findings: emptied[f]}
		case f.sidecar != nil:
			reports[i] = f.checkGenerated()
		case f.template != nil && !f.isLoadedByNeighbour():
			reports[i] = w.workspaceOf(f).checkTemplate(f, filter)
		default:
			options := w.optionsFor(f)
			options.Responses = f.responses
			reports[i] = validate.RunFile(f.File, options)
			w.escalate(&reports[i], nil) // for the files that it references
		}
	})
	for i, f := range files {
		f.selection.dropOutside(&reports[i])
		if !f.Skipped && !f.Referenced {
			f.addAsides(&reports[i], filter, func() validate.Options { return w.optionsFor(f) })
		}
		f.addMeshFindings(&reports[i], problems)
	}

	parts[0].builds.judge(ctx, files, reports)
	unmatched, err := w.addAssertionFindings(files, reports)
	errs = append(errs, err)
	out := w.merge(files, reports)
	out.Findings = append(out.Findings, unmatched...)
	if len(out.Clients) == 0 { // only clusters and assignments have their own
		out.Clients = w.clientsOfRouting(files)
	}
	out.Mesh, out.Misshapen = mesh, misshapenIn(files)
	out.Notes = slices.Concat(mesh.Notes, emptyRenderings(files), out.Notes, parts[0].unused, w.skippedAssignmentNotes(files), unreadRoutesNotes(files))
	out.Notes = append(out.Notes, parts[0].leftOut.notes(parts[0].files, "")...)
	out.linked = files
	parts[0].builds.complete(out, files)
	w.addEnvironments(out, files)
	out.KnownNames = known
	out.renderings = w.config.Renderings
	return out, errors.Join(errs...)
}

// narrow drops what Validate leaves out if it is given names.
func (f *File) narrow(filter NameFilter) {
	if len(filter.names) == 0 {
		return
	}

	facts, notes := f.factsAbout(filter.names)
	f.Configs = facts
	f.notes = slices.Concat(f.notes, notes)
	f.Resources = slices.DeleteFunc(f.Resources, func(r *eds.Resource) bool {
		mayHaveAnyName := r.Name == "" && r.Unreadable
		return !mayHaveAnyName && !filter.Selects(r)
	})
}

// Report validates the assignments and clusters of one parsed file on its own, and its listeners and routes if asked.
func (w *Workspace) Report(f *eds.File, profile Profile, withRoutes bool) validate.Report {
	linked, set := *f, plan.Alone(f)
	if linked.Resources = set.Resources(f); !withRoutes {
		linked.Configs = nil
	}
	report := w.check(&File{File: &linked, Profile: profile, Deployments: set})
	w.suppress(&report, f)
	return report
}

// check validates a linked file.
func (w *Workspace) check(f *File) validate.Report {
	return validate.RunFile(f.File, w.optionsFor(f))
}

// optionsFor returns the settings of a linked file. The files that it is linked to reach the same client and so share its
// profile, but they have their own rule levels.
func (w *Workspace) optionsFor(f *File) validate.Options {
	linked := slices.Clone(f.Followed)
	for _, r := range f.Resources {
		if r.NamedBy != nil {
			linked = append(linked, r.NamedBy.File)
		}
	}
	options := w.config.ProfileFor(f.Name).Validation
	options.Clients, options.MayNotBeForGRPC = f.Profile.Validation.Clients, f.Profile.Validation.MayNotBeForGRPC
	options.Libraries, options.OtherClients = f.Profile.Validation.Libraries, f.Profile.Validation.OtherClients
	options.Deployments = f.Deployments
	options.FileLevels = map[string]map[string]diag.Severity{}
	for _, name := range slices.Compact(linked) {
		options.FileLevels[name] = w.config.ProfileFor(name).Validation.RuleLevels
	}
	return options
}

// suppress applies the ignore comments of the files and of those that they reference, once per file.
func (w *Workspace) suppress(report *validate.Report, files ...*eds.File) {
	done := map[string]bool{}
	for _, f := range files {
		for _, text := range append([]eds.FollowedFile{{Name: f.Name, Docs: slices.Concat(f.Docs, f.Embedded)}}, f.FollowedDocs...) {
			if !done[text.Name] {
				done[text.Name] = true
				report.Suppress(text.Name, text.Docs, w.config.ProfileFor(text.Name).Validation)
			}
		}
	}
}

// merge joins the reports in the order of the files. A finding in a file that several inputs reference is reported once.
func (w *Workspace) merge(files []*File, reports []validate.Report) *Validation {
	type findingKey struct {
		fingerprint, message string
		span                 diag.Span
		severity             diag.Severity
		envoy, grpc          diag.Effect
	}

	out := &Validation{Lines: &redact.Lines{}}
	out.Resources = slices.Grow(out.Resources, len(files))
	out.addSources(w.clusterFiles...)
	reportedBy := map[findingKey]*File{}
	var checked []*eds.File
	var inferred []validate.Resource
	for i, file := range files {
		if file.Err != nil {
			continue
		}
		if file.Skipped {
			out.Skipped = append(out.Skipped, file)
			continue
		}

		out.addFile(file)
		for _, note := range reports[i].Notes(file.Profile.Validation.Clients) {
			note.File = file.Name
			out.Notes.Add(note)
		}
		if !file.Referenced {
			checked = append(checked, file.File)
		}
		if len(reports[i].Resources) > 0 { // not a referenced file, or a template that was left unchecked
			out.inputs = append(out.inputs, coverage.Input{
				File: file.File, AssignmentsOnly: file.Profile.Validation.AssignmentsOnly, Generated: file.sidecar != nil,
			})
		}

		for _, f := range reports[i].Findings {
			key := findingKey{f.Fingerprint, f.Message, f.Span, f.Severity, f.Clients[diag.Envoy].Effect, f.Clients[diag.GRPC].Effect}
			if f.Span.IsKnown() { // the fingerprint depends on the resource through which a shared file was reached
				key.fingerprint = f.File + ":" + f.Rule
			}
			if first := reportedBy[key]; first != nil && first != file {
				continue
			}
			reportedBy[key] = file
			if f.ResourceIndex >= 0 {
				f.ResourceIndex += len(out.Resources)
			}
			out.Findings = append(out.Findings, f)
		}

		out.addResources(reports[i].Resources)
		if file.isInferredGRPC() {
			inferred = append(inferred, reports[i].Resources...)
		}
		for _, o := range reports[i].Omitted {
			if !slices.ContainsFunc(out.Omitted, func(have validate.Omitted) bool { return reflect.DeepEqual(have, o) }) {
				out.Omitted = append(out.Omitted, o)
			}
		}
		out.Ignored += reports[i].Ignored
	}

	out.Notes = append(clientNotes(files, inferred), out.Notes...)
	validate.Sort(out.Findings)
	w.suppress(&out.Report, checked...)
	w.restoreSources(out)
	return out
}

// addResources adds the resources of a file, and marks the clients that each is not for.
func (v *Validation) addResources(resources []validate.Resource) {
	for _, r := range resources {
		v.Clients = JoinClients(v.Clients, r.Clients)
		for _, client := range diag.Clients {
			isUnselected := len(r.Clients) > 0 && !slices.Contains(r.Clients, client)
			r.Subjects[client].Unselected = isUnselected
			if r.Today != nil {
				r.Today.Subjects[client].Unselected = isUnselected
			}
		}
		v.Resources = append(v.Resources, r)
	}
}

// addFile counts a file, and records its notes and its text.
func (v *Validation) addFile(file *File) {
	if file.sidecar == nil {
		v.Files++
	}
	bare := BareFileNotes(file.Profile.Validation.Clients, file.Resources...)
	v.Notes = append(v.Notes, slices.Concat(file.notes, file.standIns, bare)...)
	v.HasBareFile = v.HasBareFile || file.mayBeMisshapen || len(bare) > 0
	v.addSources(eds.FollowedFile{Name: file.Name, Source: file.Data, Docs: file.Docs})
	v.addSources(file.FollowedDocs...)
}

func (v *Validation) addSources(files ...eds.FollowedFile) {
	for _, f := range files {
		v.Read = append(v.Read, f.Name)
		v.Lines.Add(f.Name, f.Source, f.Docs...)
	}
}

// tooLargeResource stands for a file that was not read because of its size.
func tooLargeResource(name string, err *input.TooLargeError) *eds.Resource {
	r := eds.AbsentResource(name, diag.Problem{
		Rule: "limit-exceeded", Message: "the file has " + err.Error(), Hint: "raise the limit with --max-bytes",
	})
	r.Unreadable = true
	return r
}
