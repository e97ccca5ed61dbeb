package eds

import (
	"errors"
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// KeySource is a deployment whose ConfigMaps are put together from several files, such as a Kustomize build. Nothing is searched for
// in those files, because they also have keys that the deployment replaces.
type KeySource interface {
	// KeysIn returns the keys to read in a file. ok is false for a file that is read as a whole.
	KeysIn(file string) (keys []Key, ok bool)
	// Follow returns the key that a path refers to, and the text of its file. ok is false if Options.ReadFile decides.
	Follow(path string) (key Key, src []byte, ok bool)
}

// Key is a text that a pod sees as a file, and that is written as a string in another file.
type Key struct {
	Name, File string
	// Start is where the string begins. Within is the start of the string around it, if it is in an inline patch.
	Start, Within diag.Position
}

// readKeys reads some keys of a file as inputs.
func (r *reader) readKeys(keys []Key) {
	r.parseHost()
	for _, key := range keys {
		if folder, n := r.locate(key); n.IsValid() {
			r.readKey(folder, key.Name, n)
		}
	}
}

func (r *reader) parseHost() {
	r.file.Format = YAML
	r.file.Docs, _ = k8s.Parse(r.src, r.opts.Limits) // the keys were found in the text before any error
}

// locate returns the string of a key, and the collection around it.
func (r *reader) locate(key Key) (folder, n document.Node) {
	docs := r.file.Docs
	if key.Within.IsKnown() {
		_, patch := stringNear(docs, "", key.Within)
		if !patch.IsValid() {
			return folder, n
		}
		docs, _ = patch.Embedded(document.YAML, r.opts.Limits)
	}
	return stringNear(docs, key.Name, key.Start)
}

// stringNear returns a value on the line of a position. Variables and decoded Secrets move the columns, so a name decides first.
func stringNear(docs []*document.Document, name string, at diag.Position) (folder, found document.Node) {
	const otherName = 1 << 30
	best := 2 * otherName

	var visit func(parent document.Node, key string, n document.Node)
	visit = func(parent document.Node, key string, n document.Node) {
		span := n.Span()
		if at.Line < span.Start.Line || span.End.Line < at.Line {
			return
		}

		distance := max(span.Start.Column-at.Column, at.Column-span.Start.Column)
		if key != name {
			distance += otherName
		}
		if n.Kind() == document.Scalar && span.Start.Line == at.Line && distance < best {
			best, folder, found = distance, parent, n
		}

		for child := n.First(); child.IsValid() && n.Kind() != document.Alias; child = child.Next() {
			key = ""
			if n.Kind() == document.Mapping {
				key, child = child.Text(), child.Next()
			}
			visit(n, key, child)
		}
	}

	for _, doc := range docs {
		visit(document.Node{}, "", doc.Root)
	}
	return folder, found
}

// openBuiltKey reads a key that Options.Keys has found for a path.
func (f *follower) openBuiltKey(key Key, src []byte, kind fileKind) (*File, error) {
	m := f.manifests[key.File]
	if m == nil {
		m = &manifest{reader: f.reader}
		if key.File != f.name {
			m.reader = &reader{Loader: f.Loader, budget: f.budget, file: &File{Name: key.File}, name: key.File, src: src, named: true}
			m.parseHost()
			f.file.Followed = append(f.file.Followed, key.File)
			f.file.FollowedDocs = append(f.file.FollowedDocs, FollowedFile{Name: key.File, Source: src, Docs: slices.Clip(m.file.Docs)})
		}
		f.manifests[key.File] = m
	}

	data, n := m.locate(key)
	if !n.IsValid() {
		return nil, errors.New("cannot be read from " + key.File)
	}
	file := f.openText(folder{m, data}, key.Name, n, kind)

	if i := slices.IndexFunc(f.file.FollowedDocs, func(text FollowedFile) bool { return text.Name == key.File }); i >= 0 {
		f.file.FollowedDocs[i].Docs = append(f.file.FollowedDocs[i].Docs, file.Docs...)
	} else {
		f.file.Embedded = append(f.file.Embedded, file.Docs...)
	}
	return file, nil
}
