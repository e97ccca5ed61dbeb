package editing

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/diag"
)

// editedFiles are the files of one edit.
type editedFiles []*OpenFile

func (files editedFiles) unlock() {
	for _, t := range files {
		if t != nil { // or it has not been opened yet
			t.Unlock()
		}
	}
}

func (files editedFiles) originals() []*rewrite.File {
	return grouping.Map(files, func(t *OpenFile) *rewrite.File { return t.File })
}

func (files editedFiles) assignments() (all []workspace.Assignment) {
	for _, t := range files {
		for _, r := range cmp.Or(t.linked, t.File).Resources {
			all = append(all, workspace.Assignment{Resource: r})
		}
	}
	return all
}

// surroundings are the files around the chosen ones. They are found and indexed once for an edit.
type surroundings struct {
	workspace.Neighbourhood
	uses workspace.Uses // in those files and in the scope
}

func (r *Request) surroundingsOf(ctx context.Context, chosen []*input.File) surroundings {
	nearby := r.Scope.Neighbours(ctx, chosen)
	return surroundings{nearby, workspace.UsesIn(r.Scope.Linked(nearby))}
}

// open reads the chosen files of an edit. If linked is set, their assignments are validated with the clusters that use
// them in other files. The caller must unlock the result.
func (r *Request) open(ctx context.Context, chosen []*input.File, linked bool) (editedFiles, error) {
	nearby := r.surroundingsOf(ctx, chosen)
	chosen = withoutLinks(chosen)

	// Every process takes its locks in the same order, so that two edits cannot wait for each other.
	paths := grouping.Map(chosen, func(in *input.File) string { return checkout.RealPath(workspace.AbsPath(in.Name)) })
	order := make([]int, len(chosen))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(paths[a], paths[b]) })

	files := make(editedFiles, len(chosen))
	for _, i := range order {
		t, err := r.openOne(ctx, chosen[i], nearby, linked, !r.DryRun)
		if err != nil {
			files.unlock()
			return nil, err
		}
		files[i] = t
	}

	contextNotes := append(r.Scope.ContextNotes(files.originals(), nearby.uses), nearby.Notes.WithAdvice(diag.Advice{diag.NeedsCluster: "--cluster FILE"})...)
	otherBootstraps := r.Scope.OtherBootstraps(ctx, files.originals())
	for _, t := range files {
		t.otherBootstraps = otherBootstraps[t.Name]
		t.contextNotes = nearby.Unused
		if linked {
			t.contextNotes = slices.Concat(contextNotes, nearby.Unused)
		}
	}
	return files, nil
}

// withoutLinks keeps the first name of each file, whose lock can be taken only once.
func withoutLinks(files []*input.File) []*input.File {
	var seen []os.FileInfo
	return slices.DeleteFunc(slices.Clone(files), func(in *input.File) bool {
		info, err := os.Stat(in.Name)
		if err != nil {
			return false
		}
		isSeen := slices.ContainsFunc(seen, func(other os.FileInfo) bool { return os.SameFile(info, other) })
		seen = append(seen, info)
		return isSeen
	})
}

// OpenSingle reads the only file of the scope, without locking it.
func (r *Request) OpenSingle(ctx context.Context) (*OpenFile, error) {
	inputs := r.Scope.Inputs
	return r.openOne(ctx, inputs[0], r.surroundingsOf(ctx, inputs), false, false)
}

// tolerateOldAPI takes --allow-invalid if a bootstrap uses the file, because the edit would then never reach that Envoy.
func (r *Request) tolerateOldAPI(t *OpenFile) {
	if judged := cmp.Or(t.linked, t.File); r.Flags.AllowInvalid || !judged.HasBootstrap() {
		t.TolerateOldAPI()
		judged.TolerateOldAPI()
	}
}

func (r *Request) openOne(ctx context.Context, in *input.File, nearby surroundings, linked, lock bool) (*OpenFile, error) {
	s := r.Scope
	if _, err := s.Workspace.Destination(in); err != nil { // before any other file is written
		return nil, fmt.Errorf("%s: %w", in.Name, err)
	}

	ws := s.Workspace.WithClustersFor(in.Name, nearby.uses)
	if s.IsSingle && in.Named { // one of them may have the cluster
		others := slices.DeleteFunc(slices.Concat(nearby.Files, nearby.Unusable), func(f *workspace.File) bool { return f.Name == in.Name })
		warnOfUnparsed(r.Env, others)
	}

	validating := s.Workspace
	if linked {
		validating = ws
	}
	t, err := Open(ctx, r.Env, validating, in, lock)
	if err != nil {
		return nil, err
	}

	t.IsImplied = !s.IsSingle || !in.Named
	t.Uses = nearby.uses
	t.FillPlaceholders()
	if linked {
		t.HasNeighbours = ws != s.Workspace
	} else if ws != s.Workspace {
		if t.linked, _ = rewrite.Read(ctx, ws, in); t.linked != nil { // it has just been read
			t.linked.FillPlaceholders()
			t.linked.HasNeighbours = true
		}
	}
	r.tolerateOldAPI(t)
	return t, nil
}
