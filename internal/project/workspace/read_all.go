package workspace

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// readAll reads the inputs in parallel. Files of xDS resources wait until the others are parsed, because those that another
// input references have then been parsed with it.
func (w *Workspace) readAll(ctx context.Context, inputs []*input.File) []*File {
	files := make([]*File, len(inputs))
	step, done := w.config.Progress(len(inputs))
	defer done()

	var readings sync.Map // the further ones of a *File
	withReadings := func() []*File {
		all := slices.Clone(files)
		for _, f := range files {
			if further, isKnown := readings.Load(f); isKnown {
				all = append(all, further.([]*File)...)
			}
		}
		return all
	}

	finish := func(f *File) {
		w.parseOpened(ctx, f)
		if further := w.otherReadings(f, func(reader *Workspace) *File { return reader.Parse(f.Name, f.original, f.Named) }); len(further) > 0 {
			readings.Store(f, further)
		}
		w.scanManifest(f)
		if f.Skipped && len(f.Configs) == 0 { // most files of a repository: do not keep them in memory
			f.Data, f.original, f.Docs, f.Embedded = nil, nil, nil, nil
		}
		step()
	}
	read := func(i int) (size int) {
		files[i] = w.open(ctx, inputs[i])
		size = len(files[i].original)
		if !files[i].unparsed || !isSubscriptionFile(files[i].Data) {
			finish(files[i])
		}
		return size
	}

	shared := make([]*atomic.Pointer[File], len(inputs))
	parallel.For(len(inputs), 0, func(i int) {
		result, isFirst := w.config.ParsedOnce.claim(inputs[i])
		shared[i] = result
		if !isFirst {
			return
		}
		if size := read(i); result != nil && hasSizeOnDisk(inputs[i].Name, size) {
			files[i].Unchanged = true
			result.Store(files[i].sharedCopy())
		}
	})

	parallel.For(len(inputs), 0, func(i int) { // the files that the other side has claimed, and by now has usually read
		if files[i] != nil {
			return
		}
		if files[i] = w.takeResult(shared[i]); files[i] == nil {
			read(i)
		} else {
			step()
		}
	})

	for next := nextToParse(withReadings()); len(next) > 0; next = nextToParse(withReadings()) {
		parallel.For(len(next), 0, func(i int) { finish(next[i]) })
	}
	files = withReadings()
	shareReferenced(files)
	return files
}

// isSubscriptionFile reports whether a text looks like a list of xDS resources. It only decides the order of parsing.
func isSubscriptionFile(data []byte) bool {
	return bytes.Contains(data, []byte("googleapis.com/envoy.")) && !skim.ContainsAny(data, "_resources", "Resources", "apiVersion")
}

// nextToParse returns the unparsed files that nothing references so far. Those that may reference others go first.
func nextToParse(files []*File) []*File {
	if !slices.ContainsFunc(files, func(f *File) bool { return f.unparsed }) {
		return nil
	}
	referenced := referencedFiles(linkedTogether(files))
	var referrers, leaves []*File
	for _, f := range files {
		switch {
		case !f.unparsed || referenced[f] != nil:
		case skim.MayReference(f.Name, f.Data):
			referrers = append(referrers, f)
		default:
			leaves = append(leaves, f)
		}
	}
	if len(referrers) > 0 {
		return referrers
	}
	return leaves
}

// linkedTogether leaves out renderings, which are linked alone, and templates, which their output may replace.
func linkedTogether(files []*File) []*File {
	return slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return f.Rendering != nil || f.template != nil })
}

// shareReferenced gives each unparsed file the content that its referrer found in it.
func shareReferenced(files []*File) {
	byReferrer := map[*File]map[string]*File{}
	for f, by := range referencedFiles(linkedTogether(files)) {
		if !f.unparsed {
			continue
		}
		if byReferrer[by.file] == nil {
			byReferrer[by.file] = map[string]*File{}
		}
		byReferrer[by.file][by.name] = f
	}
	for referrer, targets := range byReferrer {
		referrer.shareWith(targets)
	}
}

// shareWith copies what a file has from other files to these, which are keyed by the names that it follows.
func (f *File) shareWith(targets map[string]*File) {
	for _, text := range f.FollowedDocs {
		if target := targets[text.Name]; target != nil {
			target.Data = text.Source
			target.Docs = text.Docs
			if bytes.Equal(target.original, text.Source) {
				target.original = text.Source // frees the second copy
			}
		}
	}
	for _, r := range f.Resources {
		for _, entry := range []*eds.Resource{r, r.NamedBy} {
			if entry != nil && targets[entry.File] != nil {
				targets[entry.File].Resources = append(targets[entry.File].Resources, entry)
			}
		}
	}
	for _, c := range f.Configs {
		if target := targets[c.Entry.File]; target != nil {
			target.Configs = append(target.Configs, c)
		}
	}
}
