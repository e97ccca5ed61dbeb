// Package rewrite loads a file that is to be changed, checks the change against the original and saves it.
package rewrite

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// File is a file as it was before the change.
type File struct {
	*workspace.File
	// HasNeighbours is set if other files supply the clusters of its assignments.
	HasNeighbours bool
	// Uses says how the other files of its project use it.
	Uses workspace.Uses

	ws         *workspace.Workspace
	in         *input.File
	report     *validate.Report // computed on first use
	isFilled   bool             // see FillPlaceholders
	withRoutes bool             // the edit changes routes
	gaining    []string         // the clusters to which those routes send more requests
	referrer   *Referrer        // of an Output
	isOutput   bool
	accepted   *eds.File // a version that Review found every client to accept

	toleratesOldAPI bool
}

// Read loads a file. A caller that will save it should hold its atomicfile lock.
func Read(ctx context.Context, ws *workspace.Workspace, in *input.File) (*File, error) {
	f := ws.Verbatim(ws.Read(ctx, in))
	if f.Err != nil {
		return nil, f.Err
	}
	ws.ChooseClient(f)
	return &File{File: f, ws: ws, in: in}, nil
}

// Parse loads new contents of the file in the same way as the original.
func (f *File) Parse(data []byte) *eds.File {
	if f.isFilled {
		return f.ws.ParseFilled(f.Name, data, f.Named).File
	}
	return f.ws.ParseVerbatim(f.Name, data, f.Named).File
}

// HoldingCluster returns the name of the cluster that uses an assignment as its load_assignment, or "".
func HoldingCluster(r *eds.Resource) string {
	c := r.Cluster
	if c == nil || c.FromFlag || policy.ClusterType(c.Message) == policy.TypeEDS {
		return ""
	}
	return c.Message.GetName()
}

// Edit applies a verb to some assignments, which may come from another reading of the file.
func (f *File) Edit(chosen []*eds.Resource, verb author.Verb) (*author.Edited, error) {
	type identity struct{ name, holder string }
	identify := func(r *eds.Resource) identity { return identity{r.Name, HoldingCluster(r)} }

	// Each step of a verb reloads the file and may rename assignments, so remember which ones to leave alone.
	others := map[identity]bool{}
	for _, r := range f.Resources {
		others[identify(r)] = true
	}
	for _, r := range chosen {
		delete(others, identify(r))
	}
	pick := func(r *eds.Resource) bool {
		return r.Kind() == eds.KindAssignment && !r.Followed && !others[identify(r)]
	}

	verb.AsDocumented = f.Profile.Validation.AsDocumented
	if values := f.values(f.Data); len(values) > 0 {
		return f.editTemplate(newMask(f.Data, values), pick, verb)
	}
	edited, err := author.Edit(f.Data, f.File.File, f.Parse, pick, verb)
	if err == nil {
		f.keepFormatted(edited)
	}
	return edited, err
}

// keepFormatted formats the result of an edit if the file was formatted, so that it still passes format --check. An edit
// alone puts a new field where it is easy to read, which is not always its canonical place.
func (f *File) keepFormatted(e *author.Edited) {
	fields := func(data []byte) int { return bytes.Count(data, []byte(":")) }
	if fields(e.Data) == fields(f.Data) { // only values changed, and formatting a large file is slow
		return
	}
	if before, err := f.Formatted(); err != nil || !bytes.Equal(before, f.Data) {
		return
	}
	if after, err := author.Format(e.Data, e.File, f.Parse); err == nil && !bytes.Equal(after, e.Data) {
		e.Data = after
		e.File = f.Parse(after)
	}
}

// Formatted returns the file with its assignments in the canonical style.
func (f *File) Formatted() ([]byte, error) { return author.Format(f.Data, f.File.File, f.Parse) }

// Fix applies the safe fixes, except for rules that are off and findings that a comment suppresses.
func (f *File) Fix() *author.Fixed {
	type problem struct{ rule, path string } // not the position, which earlier fixes move
	options := f.Profile.Validation
	if bytes.Contains(f.Data, []byte("edsctl")) {
		options.MaxFindings = 0 // an ignore comment may apply to any finding
	}
	report := validate.Run(f.Resources, options)
	suppressed := map[problem]bool{}
	for _, finding := range report.Findings {
		suppressed[problem{finding.Rule, finding.Path.String()}] = true
	}
	report.Suppress(f.Name, slices.Concat(f.Docs, f.Embedded), options)
	for _, finding := range report.Findings {
		delete(suppressed, problem{finding.Rule, finding.Path.String()})
	}
	return author.Fix(f.Data, f.File.File, f.Parse, func(p diag.Problem) bool {
		if options.AsDocumented && oldapi.FixRemovesPart(p.Rule) {
			return false
		}
		level, set := options.RuleLevels[p.Rule]
		return (!set || level != diag.Off) && !suppressed[problem{p.Rule, p.Path.String()}]
	})
}

// Save replaces the file, unless another program has changed it since it was read. The error is checkout.ErrLeaves for a
// link out of the checkout that the user did not name.
func (f *File) Save(ctx context.Context, data []byte) error {
	return SaveAll(ctx, []Version{{f, data}})
}

// Version is the new content of a file.
type Version struct {
	File *File
	Data []byte
}

// SaveAll is Save for several files. It renames none into place until all are written.
func SaveAll(ctx context.Context, versions []Version) error {
	var files []atomicfile.Replacement
	for _, v := range versions {
		f := v.File
		to, err := f.ws.Destination(f.in)
		if err != nil {
			return fmt.Errorf("%s: %w", f.Name, hint.With(err, "to change it anyway, name the file itself"))
		}
		dir, name, err := to.OpenDir()
		if err != nil {
			return fmt.Errorf("%s: %w", f.Name, fserror.Bare(err))
		}
		defer func() { _ = dir.Close() }()
		files = append(files, atomicfile.Replacement{Label: f.Name, Dir: dir, Name: name, Old: f.Data, Data: v.Data})
	}
	return atomicfile.ReplaceAll(ctx, files)
}
