package rewrite

import (
	"cmp"
	"context"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// OpenOutputs returns the files that create or convert is about to replace with some contents, each with the clusters that use
// it. A file that does not exist has no resources, and neither has standard output, whose name is input.Stdin. The profiles of
// the configuration must describe the contents.
func OpenOutputs(ctx context.Context, c workspace.Config, contents map[string][]byte) (map[string]*File, error) {
	ws, err := workspace.Open(ctx, c)
	if err != nil {
		return nil, err
	}

	var replaced []*workspace.File
	for name := range contents {
		if old := readReplaced(ws, name); old != nil {
			replaced = append(replaced, old)
		}
	}
	slices.SortFunc(replaced, func(a, b *workspace.File) int { return cmp.Compare(a.Name, b.Name) })
	nearby, err := LinkUnsaved(ctx, c, contents)
	if err != nil {
		return nil, err
	}

	// The clusters of the old versions count too, because the new ones may lack their names.
	before := ws.Around(ctx, grouping.Map(replaced, func(f *workspace.File) string { return f.Name }))
	uses, referrers := workspace.UsesIn(slices.Concat(nearby.Files, before.Files)), ReferrersIn(nearby.Files)
	files := map[string]*File{}
	for name := range contents {
		f := &File{ws: ws.WithClustersFor(name, uses), referrer: referrers[workspace.AbsPath(name)], isOutput: true, withRoutes: true}
		f.File = &workspace.File{File: &eds.File{Name: name}, Profile: c.ProfileFor(name), Named: true}
		if name != input.Stdin {
			f.Profile = ws.Unwritten(ctx, name).Profile
		}
		files[name] = f
	}
	for _, old := range replaced {
		f := files[old.Name]
		if f.ws != ws {
			old = f.ws.ParseVerbatim(old.Name, old.Data, true)
		}
		f.File.File, f.Data = old.File, old.Data
	}
	return files, nil
}

// readReplaced returns nil unless a name is that of a regular file with content.
func readReplaced(ws *workspace.Workspace, name string) *workspace.File {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, _ := os.ReadFile(name) // only --force replaces a file that cannot be read
	if len(data) == 0 {
		return nil
	}
	return ws.ParseVerbatim(name, data, true)
}

// IsInUse reports whether an output has something to lose: it has resources, or another file loads it.
func (f *File) IsInUse() bool {
	return f.referrer != nil || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindAssignment || r.Cluster != nil })
}

// WithoutOldTypes returns a version of an output as if its type URLs were those of v3, because the user has asked for an older
// API version. That does not hold if a bootstrap loads the file.
func (f *File) WithoutOldTypes(version *eds.File) *eds.File {
	if f.referrer != nil {
		return version
	}
	current := *version
	current.Resources = grouping.Map(version.Resources, oldapi.AsV3)
	return &current
}

// concernsOutput is false for a finding in another file, and for one about the name of a file that nothing loads, which may be
// renamed afterwards.
func (f *File) concernsOutput(x diag.Finding) bool {
	return x.File == f.Name && (f.referrer != nil || x.Rule != "file-extension-mismatch")
}

// AssignmentNames returns the names of the assignments in a file.
func AssignmentNames(f *eds.File) (names []string) {
	for _, r := range f.Resources {
		if r.Kind() == eds.KindAssignment && r.Name != "" {
			names = append(names, r.Name)
		}
	}
	return names
}
