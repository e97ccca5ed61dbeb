package reload

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// served is a resource as its clients will see it: over ADS, from a cluster of CDS.
func served(r *eds.Resource, a server.Assignment) *eds.Resource {
	out := *r
	out.Source, out.Origin, out.Shape, out.Bootstrap, out.Response = eds.FromSotW, eds.OriginCDS, eds.ShapeAssignment, nil, nil
	out.Cluster = &eds.Cluster{Message: a.ServedCluster()}
	return &out
}

// lack is a part of a file that offers no assignment: why, where to tell it, and of which EDS file's cluster it is the name.
type lack struct{ label, why, name string }

// noAssignment is also said of files that validate reads.
const noAssignment = "the file contains no ClusterLoadAssignment"

// lacking says what a resource without an assignment, or without the name of one, lacks.
func (s *Source) lacking(r *eds.Resource) lack {
	name := ""
	if r.Cluster != nil {
		name = envoyapi.EDSName(r.Cluster.Message)
	}

	if r.Followed {
		// The bootstrap around it has a verdict of its own, which says nothing of the file.
		alone := *r
		alone.Cluster, alone.Bootstrap, alone.NamedBy = nil, nil, nil
		file, why := s.verdict(&alone)
		return lack{file, why, name}
	}
	if slices.ContainsFunc(r.Problems, func(p diag.Problem) bool { return p.Rule == "eds-path-not-found" }) {
		file, why := s.explainEDSFile(r)
		return lack{file, why, name}
	}

	isClusterAlone := r.Kind() == eds.KindCluster && r.Bootstrap == nil
	if isClusterAlone && declaresCluster(r) { // see reportClusters
		return lack{}
	}
	file, why := s.verdict(r)
	if why != "" && isClusterAlone { // the verdict is about a bootstrap that serve does not need
		why = fmt.Sprintf("no assignment was found for cluster %q", r.Cluster.Message.GetName())
	}
	return lack{label: file, why: why}
}

// explainEDSFile returns the file that a cluster names, and why it yields no assignment.
func (s *Source) explainEDSFile(r *eds.Resource) (file, why string) {
	source := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
	path := envoyapi.SourceFile(source)
	file, _, err := s.ws.ReadReferenced(r.File, path)

	why = "contains no ClusterLoadAssignment"
	var at *fs.PathError
	switch {
	case errors.Is(err, fs.ErrNotExist):
		why = "was not found"
	case errors.As(err, &at):
		why = "cannot be read: " + at.Err.Error()
	case err != nil:
		why = "cannot be read: " + err.Error()
	}
	return file, fmt.Sprintf("the EDS file of cluster %q in %s %s", r.Cluster.Message.GetName(), r.File, why)
}

// refused says why one of the chosen clients would not take a resource; empty: all would.
func (s *Source) refused(r *eds.Resource) string {
	_, why := s.verdict(r)
	return why
}

// ignoredHosts describes a misspelt or misplaced list of hosts, or returns "". Clients would accept the assignment without them.
func ignoredHosts(r *eds.Resource) string {
	for _, p := range r.Problems {
		if p.Rule != "unknown-field" || len(p.Path) == 0 {
			continue
		}
		names := []string{p.Path[len(p.Path)-1].Name, p.Replacement, p.Meant.Field}
		isHostList := func(name string) bool { return strings.HasSuffix(strings.ToLower(name), "endpoints") }
		if slices.ContainsFunc(names, isHostList) {
			return fmt.Sprintf("clients would lose hosts: %s [%s]", p.Message, p.Rule)
		}
	}
	return ""
}

// validation returns the options by which a resource is judged.
func (s *Source) validation(r *eds.Resource) validate.Options {
	options := s.config.Workspace.Profile.Validation
	options.Source, options.Origin = r.Source, r.Origin
	if clients, isLoaded := s.clients[r.File]; isLoaded {
		options.Clients = clients
	}
	if s.config.AsDocumented != nil {
		options.AsDocumented = s.config.AsDocumented(r.File)
	}
	return options
}

// verdict is refused with the file that is to blame.
func (s *Source) verdict(r *eds.Resource) (file, why string) {
	options := s.validation(r)
	report := validate.Run([]*eds.Resource{r}, options)

	for _, c := range options.Clients {
		v := report.Resources[0].Verdicts[c]
		if v.Kind == diag.Accept || c == diag.GRPC && someLibraryAccepts(r, options) {
			continue
		}
		doesNotApply := v.Kind == diag.NotApplicable && !r.Unreadable
		if doesNotApply && r.Kind() == eds.KindAssignment {
			continue
		}

		for _, f := range report.Findings {
			if f.Rule == v.Rule {
				if oldapi.Allows(r, diag.Problem{Rule: f.Rule, Path: f.Path}) {
					f.Message += "; --as-documented accepts that"
				}
				return cmp.Or(f.File, r.File), fmt.Sprintf("%s: %s [%s]", describeVerdict(c, v), f.Message, f.Rule)
			}
		}
		if doesNotApply {
			return r.File, noAssignment
		}
		return r.File, describeVerdict(c, v) + ": " + v.Message
	}
	return r.File, ""
}

// someLibraryAccepts reports whether one of several selected libraries of gRPC accepts a resource.
func someLibraryAccepts(r *eds.Resource, options validate.Options) bool {
	libraries := options.Libraries.Selected()
	return len(libraries) > 1 && slices.ContainsFunc(libraries, func(library diag.Library) bool {
		options.Libraries = diag.LibrariesOf(library)
		return validate.Judge(r, options).Verdicts[diag.GRPC].Kind == diag.Accept
	})
}

// libraryNotes says that only some of the selected libraries of gRPC accept an assignment that is served.
func (s *Source) libraryNotes(a servedAssignment) diag.Notes {
	r := served(a.resource, a.Assignment)
	options := s.validation(r)
	if !slices.Contains(options.Clients, diag.GRPC) {
		return nil
	}

	cause := validate.Judge(r, options).Subjects[diag.GRPC].Cause
	if cause == nil || !someLibraryAccepts(r, options) {
		return nil
	}
	return diag.Notes{diag.Notef("some-libraries-reject", "%s is served, but some clients will reject it: %s [%s]", r.Name, cause.Message, cause.Rule)}
}

func describeVerdict(c diag.Client, v diag.Verdict) string {
	client := "Envoy"
	if c == diag.GRPC {
		client = "gRPC"
	}
	switch v.Kind {
	case diag.Rejected:
		return client + " would reject it"
	case diag.Ignored:
		return client + " would ignore it"
	case diag.Crashes:
		return client + " would crash"
	default:
		return "it cannot be validated for " + client
	}
}
