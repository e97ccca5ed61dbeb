package workspace

import (
	"os"
	"sync"
	"sync/atomic"

	"github.com/edsctl/edsctl/internal/files/input"
)

// ParsedOnce lets the two sides of a comparison share what they find in an unchanged file, if that is no resource, so that one of
// them need not read it. Each side links its own resources, which share only a document.Shared. It is safe for concurrent use.
type ParsedOnce struct {
	IsUnchanged func(name string) bool
	results     sync.Map // an *atomic.Pointer[File] for each name
}

// claim returns the place for the result of an input, or nil if that is not shared. The first caller has to fill it.
func (p *ParsedOnce) claim(in *input.File) (result *atomic.Pointer[File], isFirst bool) {
	if p == nil || in.Named || !p.IsUnchanged(in.Name) {
		return nil, true
	}
	known, isKnown := p.results.LoadOrStore(in.Name, &atomic.Pointer[File]{})
	return known.(*atomic.Pointer[File]), !isKnown
}

// hasSizeOnDisk rules out a file that git calls unchanged although a filter such as git-crypt stores another text for it.
func hasSizeOnDisk(name string, size int) bool {
	info, err := os.Stat(name)
	return err == nil && info.Size() == int64(size)
}

// sharedCopy returns a copy of a skipped file or of a template that needs a renderer, and nil for any other file.
func (f *File) sharedCopy() *File {
	if f == nil || f.Err != nil {
		return nil
	}
	if hasContent(f.File) || len(f.standIns) > 0 || f.manifest != nil {
		return nil
	}

	shared := new(*f)
	shared.File = new(*f.File)
	switch {
	case f.template == nil && f.Skipped:
		return shared
	case f.Unevaluated() && !f.template.hasOnlyValues(f):
		shared.template = new(*f.template)
		return shared
	}
	return nil
}

// takeResult returns the file that the other side has read, or nil if there is none that holds for this side.
func (w *Workspace) takeResult(result *atomic.Pointer[File]) *File {
	f := result.Load().sharedCopy()
	isTemplate := f != nil && f.template != nil && !f.template.isGenerator
	if isTemplate && f.template.chart != w.chartOf(f.Name) {
		return nil
	}
	return f
}
