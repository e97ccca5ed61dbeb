package side

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Side is one version of a configuration.
type Side struct {
	*workspace.Inventory
	Workspace *workspace.Workspace // reads the files that Envoy would load, such as scripts and certificates
	Tree      input.Tree
	Path      string     // the argument that names the side, unless there is a Checkout
	Live      source.Ref // zero for files
	// Whole is set for a directory or a revision. If both sides are whole, what one lacks was added or removed. Otherwise
	// the input may just not include it.
	Whole bool
	// HasNoListeners is set for a control plane that has answered the request for listeners with none.
	HasNoListeners bool
	// HasLateClusters is set for a control plane whose clusters did not come in time, so that their lack proves nothing.
	HasLateClusters bool

	// OutsideClusters are those that a mesh's translation lacks, but that may exist. Package impact sets them.
	OutsideClusters []string
}

// Roots returns the files that no other file references.
func (s Side) Roots() []*workspace.File {
	return slices.DeleteFunc(slices.Clone(s.Files), func(f *workspace.File) bool { return f.Referenced })
}

// IsServed reports whether a side is a control plane or a gRPC client. Neither has the resources of a bootstrap.
func (s Side) IsServed() bool { return s.Live.Scheme == source.XDS || s.ClientStatus() != nil }

// ClientStatus returns the side's only input if that is the status of a gRPC process, live or saved, and otherwise nil.
func (s Side) ClientStatus() *workspace.File {
	if len(s.Files) != 1 || !s.Files[0].IsClientStatus() {
		return nil
	}
	return s.Files[0]
}

// ReadText returns the content of a file. The workspace does not keep that of skipped files.
func (s Side) ReadText(f *workspace.File) ([]byte, error) {
	if f.Data == nil && f.Rendering != nil {
		return f.Rendering.Data, nil
	}
	if f.Data == nil && f.Skipped && f.SkipReason != workspace.SkippedProgram {
		return s.Tree.ReadFile(context.Background(), f.Name, math.MaxInt)
	}
	return f.Data, nil
}

// IsUnevaluated reports whether a file is a template that was not evaluated.
func (s Side) IsUnevaluated(name string) bool {
	return slices.ContainsFunc(s.Files, func(f *workspace.File) bool { return f.Name == name && f.Unevaluated() })
}

// SamplesOf returns the values that stand in for the placeholders of a file.
func (s Side) SamplesOf(name string) []placeholder.Replacement {
	if sampled := s.Workspace.Sampled(name); sampled != nil {
		return sampled.Samples
	}
	return nil
}

// TemplateText returns the text of a file with its placeholders.
func (s Side) TemplateText(name string) []byte {
	if sampled := s.Workspace.Sampled(name); sampled != nil {
		return sampled.Source
	}
	return s.Text(name)
}

// HasVariable reports whether a text from a file contains a placeholder, or its sample.
func (s Side) HasVariable(file, text string) bool {
	isInText := func(sample placeholder.Replacement) bool {
		return sample.IsDistinct() && strings.Contains(text, sample.Value)
	}
	return eds.HasPlaceholder(text) || slices.ContainsFunc(s.SamplesOf(file), isInText)
}
