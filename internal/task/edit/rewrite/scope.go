package rewrite

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Scope is what the paths of an edit name.
type Scope struct {
	Workspace  *workspace.Workspace
	Paths      []string
	IsSingle   bool // there is one path, which is a file
	IsPreview  bool // the edit is only simulated
	Inputs     []*input.File
	Loaded     []*workspace.File // in the order of Inputs; for a single file, see loadReferences
	missing    diag.Notes        // name the CDS, LDS and RDS files that were not found
	inputPaths map[string]bool   // see includes
}

// FindScope finds the files at the paths, of which there must be at least one.
func FindScope(ctx context.Context, ws *workspace.Workspace, paths []string) (s *Scope, err error) {
	s = &Scope{Workspace: ws, Paths: paths}
	if len(paths) > 1 && slices.Contains(paths, "-") {
		return nil, choiceErrorf("standard input cannot be edited together with other files")
	}

	info, statErr := os.Stat(paths[0])
	isDirectory := statErr == nil && info.IsDir()
	if len(paths) == 1 && !isDirectory {
		s.IsSingle = true
		s.Inputs, err = ws.FindAll(ctx, paths[0])
		if err != nil {
			return nil, err
		}
		if len(s.Inputs) != 1 || !s.Inputs[0].Named {
			return nil, choiceErrorf("%s: expected a single file or a directory", s.Name())
		}
		return s, nil
	}

	if s.Inputs, err = ws.Find(ctx, paths); err != nil {
		return nil, err
	}
	s.Loaded = ws.Load(ctx, s.Inputs)
	s.missing = workspace.MissingConfigNotes(s.Loaded)
	for _, f := range s.Loaded {
		if f.Err != nil {
			return nil, f.Err
		}
	}
	return s, nil
}

// Name is how messages refer to the scope.
func (s *Scope) Name() string { return phrase.Names(s.Paths) }

// Refused is how messages say that the edit was not made.
func (s *Scope) Refused() string {
	if s.IsPreview {
		return "the edit would be refused"
	}
	return "nothing was written"
}

// loadReferences loads a single file if it may reference others. Any other is parsed only when it is locked, since it can be large.
func (s *Scope) loadReferences(ctx context.Context) error {
	if !s.IsSingle {
		return nil
	}

	if in := s.Inputs[0]; in.Name == input.Stdin {
		data, err := in.Read(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", in.Name, err)
		}
		s.Inputs[0] = input.InMemory(in.Name, data)
	}

	loaded := s.Workspace.LoadIfReferrer(ctx, s.Inputs[0])
	s.missing = workspace.MissingConfigNotes(loaded)
	if len(workspace.LoadedBy(loaded)) > 0 {
		s.Loaded = loaded
	}
	return nil
}

// where returns the files that pass a test, or the single file if it is not loaded.
func (s *Scope) where(test func(*workspace.File) bool) []*input.File {
	if s.Loaded == nil {
		return s.Inputs
	}

	var chosen []*input.File
	for i, f := range s.Loaded {
		if test(f) {
			chosen = append(chosen, s.Inputs[i])
		}
	}
	return chosen
}

// assignments returns those that are written as text in the loaded files, or in the files that these reference.
func (s *Scope) assignments() (all []*eds.Resource) {
	for _, f := range s.Loaded {
		for _, r := range f.Resources {
			isEditable := r.Node.IsValid() && r.Shape != eds.ShapeConfigDump
			isMeant := isEditable || f.Named // the edit says why it cannot change a file that the user named
			if r.Kind() == eds.KindAssignment && isMeant {
				all = append(all, r)
			}
		}
	}
	return all
}

// withAssignment returns the inputs that hold the assignment with a name, or any assignment if the name is empty.
func (s *Scope) withAssignment(name string) []*input.File {
	holds := map[string]bool{}
	for _, r := range s.assignments() {
		if allowsName(name, r) {
			holds[workspace.AbsPath(r.File)] = true
		}
	}
	return s.where(func(f *workspace.File) bool {
		return holds[workspace.AbsPath(f.Name)] && !s.Workspace.Editable(f).Skipped
	})
}

// noAssignmentError is the error if no assignment has a name, which may be empty.
func (s *Scope) noAssignmentError(name string) error {
	names := workspace.NamesOf(s.assignments()...)
	if len(names) > 0 && name != "" {
		return suggest.NoSuchName(name, names)
	}
	return ErrNoAssignment
}

// Unparsed returns an error for each file that looks like Envoy's but cannot be parsed, since it may hold endpoints that the
// edit is meant for.
func Unparsed(files []*workspace.File) (causes []error) {
	for _, f := range files {
		f = f.WithAllKeys()
		i := slices.IndexFunc(f.Resources, func(r *eds.Resource) bool { return r.Unreadable && r.Absent && r.File == f.Name })
		if !f.Skipped && i >= 0 {
			causes = append(causes, workspace.AbsentError(f.Resources[i]))
		}
	}
	return causes
}
