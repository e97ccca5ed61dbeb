package workspace

import (
	"context"
	"errors"
	"path"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Loaded is an assignment that an input loads from another file. It is absent if that file is missing or cannot be parsed.
type Loaded struct {
	*eds.Resource
	By *File
}

// LoadIfReferrer is Load for one input. It returns nil, without the cost of parsing, if the input cannot reference other files.
func (w *Workspace) LoadIfReferrer(ctx context.Context, in *input.File) []*File {
	var data []byte
	var err error
	if in.Name == input.Stdin {
		data, err = in.Read(ctx)
	} else {
		data, err = w.readRegular(in.Name) // a pipe can be read only once
	}

	if err != nil || !skim.MayReference(in.Name, data) {
		return nil
	}
	return w.Load(ctx, []*input.File{in})
}

// LoadedBy returns the assignments that some files load, once for each cluster.
func LoadedBy(files []*File) (all []Loaded) {
	for _, f := range files {
		if f.Referenced {
			continue
		}

		isFollowed := map[string]bool{}
		for _, name := range f.Followed {
			isFollowed[name] = true
		}

		for _, r := range f.Used() {
			hasContent := r.Kind() == eds.KindAssignment || r.Kind() == eds.KindUnreadable
			switch i := slices.IndexFunc(r.Problems, isMissingEDSFile); {
			case i >= 0:
				missing := &eds.Resource{File: r.File, Name: r.Name, Cluster: r.Cluster, Absent: true, Problems: r.Problems[i : i+1]}
				all = append(all, Loaded{missing, f})
			case hasContent && isFollowed[r.File]:
				all = append(all, Loaded{r, f})
			}
		}
	}
	return all
}

func isMissingEDSFile(p diag.Problem) bool { return p.Rule == "eds-path-not-found" }

// IsMissing reports whether the file was not found. File is then the one with the reference.
func (l Loaded) IsMissing() bool { return l.Absent && !l.Unreadable }

// MissingConfigNotes names the CDS, LDS and RDS files that some files reference, and that were not found.
func MissingConfigNotes(files []*File) diag.Notes {
	var inv Inventory
	for _, f := range files {
		for _, c := range f.Configs {
			inv.noteProblems(c.Entry, "config-path-not-found")
		}
	}
	return grouping.Distinct(inv.Notes)
}

// CheckIncluded returns the reason, if any, why the paths of an edit do not stand for the file of a loaded assignment.
func (w *Workspace) CheckIncluded(l Loaded, paths []string) error {
	holdsFile := func(dir string) bool { return w.isBelow(dir, l.File) }
	switch {
	case w.isExcluded(l.File):
		return errors.New("it is excluded")
	case !l.By.Named && !slices.ContainsFunc(paths, holdsFile):
		return errors.New("it is outside " + phrase.List(paths, phrase.Few))
	}
	return nil
}

// isRedirected reports whether a reference would lead to another file without Config.PathMap, which was then probably given for
// another bootstrap.
func (w *Workspace) isRedirected(l Loaded) bool {
	if _, isMapped := w.mapPath(l.reference()); !isMapped {
		return false
	}

	unmapped := w.derive()
	unmapped.config.PathMap = nil
	own, _, err := unmapped.ReadReferenced(l.By.Name, l.reference())
	return err == nil && w.scope.RealPath(own) != w.scope.RealPath(l.File)
}

// Writable returns the file of a loaded assignment, or the reason why it may be written only if the user names it.
func (w *Workspace) Writable(ctx context.Context, l Loaded) (*input.File, error) {
	from := l.By.Name
	isKey := l.By.LoadsKeysOf(l.File)
	_, isStandIn := w.standIns.Load(l.File)
	switch {
	case from == input.Stdin:
		return nil, errors.New("an edit of standard input writes no files")
	case isStandIn:
		return nil, errors.New("it is a template that stands in for the missing file " + l.reference())
	case isKey && w.hasUnloadedNamesake(l):
		return nil, errors.New("it has a second assignment named " + l.Name + ", which " + from + " does not load")
	case !w.isInTreeOf(from, l.File):
		return nil, errors.New("it is outside the directory and the git work tree of " + from)
	}

	found, err := input.Find(ctx, []string{l.File}, input.Options{Tree: w.config.Input.Tree, MaxBytes: w.config.Input.MaxBytes})
	if err != nil {
		return nil, err
	}
	if len(found) != 1 {
		return nil, errors.New("it is not a regular file")
	}
	found[0].Named = false // so that Destination confines it
	return found[0], nil
}

// reference returns the path under which Envoy loads the assignment's file, which is an EDS or a CDS file.
func (l Loaded) reference() string {
	var source *corev3.ConfigSource
	switch {
	case l.NamedBy != nil && l.NamedBy.Cluster != nil:
		source = l.NamedBy.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
	case l.Bootstrap != nil:
		source = l.Bootstrap.Message.GetDynamicResources().GetCdsConfig()
	}

	if file := source.GetPathConfigSource(); file != nil {
		return file.GetPath()
	}
	return source.GetPath() //nolint:staticcheck // deprecated, and in use
}

// isInTreeOf reports whether a file, after its links are resolved, is below the directory of another or in its git work tree.
func (w *Workspace) isInTreeOf(from, name string) bool {
	resolved := w.scope.RealPath(name)
	return checkout.Contains(w.scope.RealPath(path.Dir(from)), resolved) || checkout.Contains(w.scope.WorkTree(from), resolved)
}
