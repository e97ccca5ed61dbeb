package workspace

import (
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/validate"
)

// ContextNote says that a file which the user did not name supplies clusters.
func ContextNote(file string) string {
	return "the cluster is taken from " + file + ", which references this assignment"
}

// addContext gives the assignments for which the inputs have no cluster those of the neighbours that reference their files.
func (w *Workspace) addContext(ctx context.Context, files []*File) {
	lacking := w.lackingClusters(files)
	if len(lacking) == 0 {
		return
	}
	var names []string
	for _, f := range lacking {
		names = append(names, f.Name)
	}
	inputs := map[string]bool{}
	for _, f := range files {
		inputs[AbsPath(f.Name)] = true
	}
	found := clustersByFile(w.neighbours(ctx, names, inputs))
	noted := map[string]bool{}
	for _, f := range lacking {
		owners, notes := w.usableContext(found[AbsPath(f.Name)], f.Profile.Validation)
		f.hasContext = len(owners) > 0
		f.Resources = owners.attachTo(f.Resources, f.Profile)
		for _, text := range notes {
			if !noted[text] {
				noted[text] = true
				f.notes = append(f.notes, diag.Note{Code: "cluster-context", File: f.Name, Text: text})
			}
		}
	}
}

// lackingClusters returns the files that Envoy could subscribe to, and whose assignments no cluster of the inputs asks for.
func (w *Workspace) lackingClusters(files []*File) []*File {
	if w.config.ClusterFile != "" {
		return nil
	}
	asked := map[string]bool{}
	for _, f := range files {
		for _, r := range f.Resources {
			asked[r.Name] = asked[r.Name] || r.Cluster != nil
		}
	}
	return slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		isOnDisk := f.Name != input.Stdin && w.config.External[f.Name] == nil && w.config.Documents[f.Name] == nil
		clients := f.Profile.Validation.Clients
		isForEnvoy := len(clients) == 0 || slices.Contains(clients, diag.Envoy)
		return !isOnDisk || !isForEnvoy || len(f.Resources) == 0 || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool {
			return r.Shape != eds.ShapeResponse || asked[r.Name]
		})
	})
}

// usableContext leaves out the clusters that a client rejects, because their errors would be taken for the assignment's.
func (w *Workspace) usableContext(found clusterOwners, options validate.Options) (usable clusterOwners, notes []string) {
	usable = clusterOwners{}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		for _, owner := range found[name] {
			judged := &validate.Run([]*eds.Resource{owner}, options).Resources[0]
			verdicts := obstacle.OwnVerdicts(judged)
			rejects := func(client diag.Client) bool { return verdicts[client].Kind == diag.Rejected }
			switch {
			case rejects(diag.Envoy) || slices.ContainsFunc(options.Clients, rejects):
				notes = append(notes, "the cluster in "+owner.Cluster.File+" is not used, because it has errors; validate that file to see them")
			case w.config.Compared && len(usable[name]) > 0: // a second copy would look like an assignment that the other side lacks
			default:
				usable.add(owner)
				notes = append(notes, ContextNote(owner.Cluster.File))
				if f := judged.Subjects[diag.Envoy].Obstacle; f != nil {
					notes = append(notes, obstacle.Note(f).Format(nil))
				}
			}
		}
	}
	return usable, notes
}

// dropContextFindings removes the findings in files that the user did not name, unless they explain an assignment's own verdict.
func (f *File) dropContextFindings(report *validate.Report) {
	if !f.hasContext {
		return
	}
	for i := range report.Resources {
		r := &report.Resources[i]
		own := obstacle.OwnVerdicts(r)[diag.Envoy]
		r.Verdicts[diag.Envoy], r.Subjects[diag.Envoy].Cause = own.Verdict, own.Cause
	}
	report.Omitted = slices.DeleteFunc(report.Omitted, func(o validate.Omitted) bool { return o.File != f.Name })
	report.Findings = slices.DeleteFunc(report.Findings, func(finding diag.Finding) bool {
		explains := func(r validate.Resource) bool { return r.Verdicts[diag.Envoy].Rule == finding.Rule }
		return finding.File != f.Name && !slices.ContainsFunc(report.Resources, explains)
	})
}

// ShareContext gives two versions of an assignment the same cluster if the user did not name the file of one, so that
// only what was named is compared. Either may be nil.
func ShareContext(was, now *Assignment, p Profile) {
	switch {
	case was == nil || now == nil || was.Cluster == nil || now.Cluster == nil:
	case was.hasContext:
		AttachCluster(was.Resource, now.Resource, p)
	case now.hasContext:
		AttachCluster(now.Resource, was.Resource, p)
	}
}
