package cli

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// editScope is what the paths of an edit name.
type editScope struct {
	ws       *workspace.Workspace
	paths    []string
	isSingle bool // there is one path, which is a file
	inputs   []*input.File
	loaded   []*workspace.File // in the order of inputs; for a single file, see loadReferences
	missing  diag.Notes        // name the CDS, LDS and RDS files that were not found
}

func findEditScope(ctx context.Context, ws *workspace.Workspace, paths []string) (s *editScope, err error) {
	s = &editScope{ws: ws, paths: paths}
	if len(paths) > 1 && slices.Contains(paths, "-") {
		return nil, usagef("standard input cannot be edited together with other files")
	}

	info, statErr := os.Stat(paths[0])
	isDirectory := statErr == nil && info.IsDir()
	if len(paths) == 1 && !isDirectory {
		s.isSingle = true
		s.inputs, err = ws.FindAll(ctx, paths[0])
		if err != nil {
			return nil, err
		}
		if len(s.inputs) != 1 || !s.inputs[0].Named {
			return nil, usagef("%s: expected a single file or a directory", s.name())
		}
		return s, nil
	}

	if s.inputs, err = ws.Find(ctx, paths); err != nil {
		return nil, err
	}
	s.loaded = ws.Load(ctx, s.inputs)
	s.missing = workspace.MissingConfigNotes(s.loaded)
	for _, f := range s.loaded {
		if f.Err != nil {
			return nil, f.Err
		}
	}
	return s, nil
}

// name is how messages refer to the scope.
func (s *editScope) name() string { return someNames(s.paths) }

// loadReferences loads a single file if it may reference others. Any other is parsed only when it is locked, since it can be large.
func (s *editScope) loadReferences(ctx context.Context) error {
	if !s.isSingle {
		return nil
	}

	if in := s.inputs[0]; in.Name == input.Stdin {
		data, err := in.Read(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", in.Name, err)
		}
		s.inputs[0] = input.InMemory(in.Name, data)
	}

	loaded := s.ws.LoadIfReferrer(ctx, s.inputs[0])
	s.missing = workspace.MissingConfigNotes(loaded)
	if len(workspace.LoadedBy(loaded)) > 0 {
		s.loaded = loaded
	}
	return nil
}

// where returns the files that pass a test, or the single file if it is not loaded.
func (s *editScope) where(test func(*workspace.File) bool) []*input.File {
	if s.loaded == nil {
		return s.inputs
	}

	var chosen []*input.File
	for i, f := range s.loaded {
		if test(f) {
			chosen = append(chosen, s.inputs[i])
		}
	}
	return chosen
}

// assignments returns those that are written as text in the loaded files, or in the files that these reference.
func (s *editScope) assignments() (all []*eds.Resource) {
	for _, f := range s.loaded {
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
func (s *editScope) withAssignment(name string) []*input.File {
	holds := map[string]bool{}
	for _, r := range s.assignments() {
		if allowsName(name, r) {
			holds[workspace.AbsPath(r.File)] = true
		}
	}
	return s.where(func(f *workspace.File) bool { return holds[workspace.AbsPath(f.Name)] && !s.ws.Editable(f).Skipped })
}

// noAssignmentError is the error if no assignment has a name, which may be empty.
func (s *editScope) noAssignmentError(name string) error {
	var names []string
	for _, r := range s.assignments() {
		names = append(names, r.Name)
	}

	if len(names) > 0 && name != "" {
		return noSuchName(name, names)
	}
	return noneFound("edit", s.name())
}
