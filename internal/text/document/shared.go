package document

import (
	"bytes"
	"hash/maphash"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// Shared parses equal texts only once. It goes by their content, so a result cannot be out of date. It is safe for concurrent
// use, and a nil one shares nothing.
type Shared struct {
	seed    maphash.Seed
	parses  sync.Map // a func() parsed for each textKey
	results sync.Map // see OnceInAll
}

// NewShared returns a Shared that keeps every text it is given.
func NewShared() *Shared { return &Shared{seed: maphash.MakeSeed()} }

type textKey struct {
	hash   uint64
	format Format
	limits Limits
}

type parsed struct {
	src  []byte
	docs []*Document // nil after an error; they are only ever copied
}

// ParseYAML is the function of that name.
func (s *Shared) ParseYAML(src []byte, lim Limits) ([]*Document, error) {
	return s.parse(src, YAML, lim, func() ([]*Document, error) { return ParseYAML(src, lim) })
}

// ParseJSON is the function of that name.
func (s *Shared) ParseJSON(src []byte, lim Limits) (*Document, error) {
	docs, err := s.parse(src, JSON, lim, func() ([]*Document, error) {
		doc, err := ParseJSON(src, lim)
		return []*Document{doc}, err
	})
	return docs[0], err
}

func (s *Shared) parse(src []byte, format Format, lim Limits, parse func() ([]*Document, error)) ([]*Document, error) {
	if s == nil {
		return parse()
	}

	parse = sync.OnceValues(parse)
	first := once(&s.parses, textKey{maphash.Bytes(s.seed, src), format, lim}, func() parsed {
		docs, err := parse()
		if err != nil {
			return parsed{}
		}
		for _, d := range docs {
			d.results, d.shared = &sync.Map{}, s
		}
		return parsed{src, docs}
	})
	if len(first.docs) == 0 || !bytes.Equal(first.src, src) {
		return parse()
	}
	return copyAll(first.docs), nil
}

// copyAll returns the documents of one file with the same trees. Their nodes differ from those of any other copy, and the aliases
// of their embedded texts count separately.
func copyAll(docs []*Document) []*Document {
	original := docs[0].file
	f := &file{src: original.src, bom: original.bom, lineBreak: original.lineBreak}
	f.aliasNodes.Store(original.aliasNodes.Load())
	f.aliasBytes.Store(original.aliasBytes.Load())

	return grouping.Map(docs, func(d *Document) *Document {
		copied := *d
		copied.file, copied.Root.d = f, &copied
		return &copied
	})
}

// IsShared reports whether the node may have been parsed for another reader too.
func (n Node) IsShared() bool { return n.IsValid() && n.d.results != nil }

// Once calls compute unless that was done for the same key and for this place in an equal text. The node must be shared, and the
// key must hold all else that the result depends on.
func Once[K comparable, V any](n Node, key K, compute func() V) V {
	type nodeKey struct {
		index uint32
		key   K
	}
	return once(n.d.results, nodeKey{n.i, key}, compute)
}

// OnceInAll is Once for a key that stands for the same thing in all texts.
func OnceInAll[K comparable, V any](n Node, key K, compute func() V) V {
	return once(&n.d.shared.results, key, compute)
}

// once returns the result of the first call for a key, and waits for it if necessary.
func once[V any](results *sync.Map, key any, compute func() V) V {
	first, _ := results.LoadOrStore(key, sync.OnceValue(compute))
	return first.(func() V)()
}
