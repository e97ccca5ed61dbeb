package document

// record is the stored form of a node. It takes 16 bytes; what few nodes need is in maps of the Document.
type record struct {
	start, end uint32
	next       uint32
	first      uint8 // distance to the first child, which is added right after its parent; 0 if there is none
	kind       Kind
	style      Style
	raw        bool // the text of the scalar is the bytes between start and end (without the quotes)
}

const (
	chunkBits = 12
	chunkSize = 1 << chunkBits
)

// arena holds the records of a document in chunks, so that growing copies nothing. Index 0 is no node.
type arena struct {
	chunks [][]record
	last   uint32
}

// newArena makes an arena with room for about n nodes, at most a chunk.
func newArena(n int) arena {
	return arena{chunks: [][]record{make([]record, 1, min(chunkSize, n+8))}}
}

// The usual length of a text by the number of its nodes, in bytes.
const (
	yamlBytesPerNode = 10
	jsonBytesPerNode = 5
)

func (a *arena) at(i uint32) *record { return &a.chunks[i>>chunkBits][i&(chunkSize-1)] }

// add appends a record and returns its index.
func (a *arena) add(r record) uint32 {
	c := &a.chunks[len(a.chunks)-1]
	if len(*c) == chunkSize {
		a.chunks = append(a.chunks, make([]record, 0, chunkSize))
		c = &a.chunks[len(a.chunks)-1]
	}
	*c = append(*c, r)
	a.last++
	return a.last
}

// properties of a node: what stands before its value.
type properties struct {
	start             uint32 // of the first property
	tag, tagEnd       uint32 // range of the tag as written; empty when there is none
	anchor, anchorEnd uint32 // range of the anchor's name without the &
	resolved          string // the tag after its handle was replaced
}

// children links the children of a node in order.
type children struct {
	arena        *arena
	parent, last uint32
}

func (l *children) add(id uint32) {
	if l.last == 0 {
		l.arena.at(l.parent).first = uint8(id - l.parent)
	} else {
		l.arena.at(l.last).next = id
	}
	l.last = id
}

// put sets an entry of a map that is created on first use.
func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}
