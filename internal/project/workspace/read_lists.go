package workspace

import (
	"bytes"
	"crypto/sha256"
	"sync"

	"github.com/edsctl/edsctl/internal/text/skim"
)

// parsedLists has the lists of assignments and clusters that a comparison has decoded. It links each file several times: with its
// side, and in each of its scopes. The texts are part of the keys, so no entry can be out of date.
type parsedLists struct {
	files sync.Map // a func() *File for each textID
}

type textID struct {
	name   string
	named  bool
	digest [sha256.Size]byte
}

// parseList is Parse, which runs only once for a list that depends on no other file.
func (w *Workspace) parseList(name string, text []byte, named bool) (parsed *File) {
	hasContext := w.keys != nil || w.config.ClusterFile != "" || len(w.clusters)+len(w.misshapen) > 0
	if w.config.lists == nil || hasContext || !isSubscriptionFile(text) || skim.MayReference(name, text) {
		return w.Parse(name, text, named)
	}

	first, _ := w.config.lists.files.LoadOrStore(textID{name, named, sha256.Sum256(text)}, sync.OnceValue(func() *File {
		parsed = w.Parse(name, text, named)
		return parsed.listCopy()
	}))
	unlinked := first.(func() *File)()

	switch {
	case parsed != nil:
		return parsed
	case unlinked != nil:
		return unlinked.listCopy()
	}
	return w.Parse(name, text, named)
}

// listCopy returns nil unless eds.File.Copy applies, and the text was parsed as it is.
func (f *File) listCopy() *File {
	if f.Err != nil || f.template != nil || f.Log != nil || !bytes.Equal(f.Data, f.original) {
		return nil
	}

	copied := new(*f)
	if copied.File = f.File.Copy(); copied.File == nil {
		return nil
	}
	return copied
}
