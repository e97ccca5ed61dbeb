package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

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
		return nil, hint.With(usagef("%s: the edit applies to %s; %s", s.name(), escape.Count(len(chosen), "file"), advice), "files: "+someNames(names))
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
		o.tolerateOldAPI(t)
		files = append(files, t)
	}

	s.findOtherBootstraps(ctx, files)
	return files, nil
}

// tolerateOldAPI takes --allow-invalid if a bootstrap uses the file, because the edit would then never reach that Envoy.
func (o *editOptions) tolerateOldAPI(t *editedFile) {
	if o.allowInvalid || !cmp.Or(t.linked, t.File).HasBootstrap() {
		t.TolerateOldAPI()
	}
}

func (s *editScope) neighboursOf(ctx context.Context, chosen []*input.File) workspace.Neighbourhood {
	if len(chosen) == 1 && chosen[0].Named {
		return s.ws.Neighbours(ctx, chosen[0].Name)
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
	if s.isSingle && in.Named { // one of them may have the cluster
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

	t.isImplied = !s.isSingle || !in.Named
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
