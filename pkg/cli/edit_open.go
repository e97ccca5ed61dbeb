package cli

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// editScope is what the path of an edit names.
type editScope struct {
	ws     *workspace.Workspace
	path   string
	inputs []*input.File
	loaded []*workspace.File // the files of a directory, in the order of inputs; nil for a single file
}

func findEditScope(ctx context.Context, ws *workspace.Workspace, path string) (s *editScope, err error) {
	s = &editScope{ws: ws, path: path}
	if info, statErr := os.Stat(path); statErr == nil && info.IsDir() {
		s.inputs, err = ws.Find(ctx, []string{path})
		if err != nil {
			return nil, err
		}
		s.loaded = ws.Load(ctx, s.inputs)
		for _, f := range s.loaded {
			if f.Err != nil {
				return nil, f.Err
			}
		}
		return s, nil
	}
	s.inputs, err = ws.FindAll(ctx, path)
	if err == nil && (len(s.inputs) != 1 || !s.inputs[0].Named) {
		err = usagef("%s: expected a single file or a directory", path)
	}
	return s, err
}

func (s *editScope) isDirectory() bool { return s.loaded != nil }

// where returns the files of a directory that pass a test, or the single file.
func (s *editScope) where(test func(*workspace.File) bool) []*input.File {
	if !s.isDirectory() {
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

// withAssignment returns the files that hold the assignment with a name, or any assignment if the name is empty.
func (s *editScope) withAssignment(name string) ([]*input.File, error) {
	holds := map[string]bool{}
	var names []string
	for _, f := range s.loaded {
		for _, r := range f.Resources {
			if r.Kind() == eds.KindAssignment && r.Node.IsValid() && r.Shape != eds.ShapeConfigDump {
				names = append(names, r.Name)
				if name == "" || (&workspace.Assignment{Resource: r}).HasName(name) {
					holds[workspace.AbsPath(r.File)] = true
				}
			}
		}
	}
	chosen := s.where(func(f *workspace.File) bool { return holds[workspace.AbsPath(f.Name)] && !s.ws.Editable(f).Skipped })
	switch {
	case len(chosen) > 0:
		return chosen, nil
	case len(names) > 0 && name != "":
		return nil, noSuchName(name, names)
	}
	return nil, noneFound("edit", s.path)
}

// editedFiles are the files of one edit.
type editedFiles []*editedFile

func (files editedFiles) unlock() {
	for _, t := range files {
		t.unlock()
	}
}

// open reads the chosen files of an edit. If linked is set, their assignments are validated with the clusters that use
// them in other files. The caller must unlock the result.
func (o *editOptions) open(ctx context.Context, env *Env, s *editScope, chosen []*input.File, linked bool) (editedFiles, error) {
	if len(chosen) > 1 && !o.all {
		names, advice := make([]string, len(chosen)), "choose one of them, or use --name"+o.orAll(" or --all")
		for i, in := range chosen {
			names[i] = in.Name
		}
		if o.name != "" {
			advice = "choose one of them"
		}
		return nil, hint.With(usagef("%s: the edit applies to %s; %s", s.path, escape.Count(len(chosen), "file"), advice), "files: "+someNames(names))
	}
	nearby := s.neighboursOf(ctx, chosen)
	var files editedFiles
	var opened []os.FileInfo
	for _, in := range chosen {
		if info, err := os.Stat(in.Name); err == nil {
			if slices.ContainsFunc(opened, func(other os.FileInfo) bool { return os.SameFile(info, other) }) {
				continue // a link to a file that is locked already
			}
			opened = append(opened, info)
		}
		t, err := s.openOne(ctx, env, in, nearby, linked, !o.dryRun)
		if err != nil {
			files.unlock()
			return nil, err
		}
		files = append(files, t)
	}
	return files, nil
}

func (s *editScope) neighboursOf(ctx context.Context, chosen []*input.File) workspace.Neighbourhood {
	if !s.isDirectory() {
		return s.ws.Neighbours(ctx, s.inputs[0].Name)
	}
	names := make([]string, len(chosen))
	for i, in := range chosen {
		names[i] = in.Name
	}
	return s.ws.Referrers(ctx, names...) // the files of a directory are already paired by name
}

func (s *editScope) openOne(ctx context.Context, env *Env, in *input.File, nearby workspace.Neighbourhood, linked, lock bool) (*editedFile, error) {
	if _, err := s.ws.Destination(in); err != nil { // before any other file is written
		return nil, fmt.Errorf("%s: %w", in.Name, err)
	}
	ws, linkErr := s.ws.WithClustersFor(ctx, in.Name, slices.Concat(s.loaded, nearby.Files))
	if !s.isDirectory() { // one of them may have the cluster
		others := slices.DeleteFunc(slices.Clone(nearby.Files), func(f *workspace.File) bool { return f.Name == in.Name })
		if err := (&editScope{loaded: others}).checkUnparsed(env, false); err != nil {
			return nil, err
		}
	}
	validating := s.ws
	if linked {
		if linkErr != nil {
			return nil, linkErr
		}
		validating = ws
	}
	t, err := readEdited(ctx, env, validating, in, lock)
	if err != nil {
		return nil, err
	}
	t.FillPlaceholders()
	if linked {
		t.HasNeighbours = ws != s.ws
		t.contextNotes = append(s.contextNotes(t), nearby.Notes...)
	} else if linkErr == nil && ws != s.ws {
		if t.linked, _ = rewrite.Read(ctx, ws, in); t.linked != nil { // it has just been read
			t.linked.FillPlaceholders()
		}
	}
	return t, nil
}

// contextNotes name the files that supply clusters although the path does not include them.
func (s *editScope) contextNotes(t *editedFile) (notes diag.Notes) {
	for _, r := range t.Resources {
		if !t.HasNeighbours || r.Cluster == nil || !r.Cluster.FromFlag {
			continue
		}
		isSource := func(in *input.File) bool { return workspace.AbsPath(in.Name) == workspace.AbsPath(r.Cluster.File) }
		if !slices.ContainsFunc(s.inputs, isSource) {
			notes.Add(diag.Note{Code: "cluster-context", Text: workspace.ContextNote(r.Cluster.File)})
		}
	}
	return notes
}
