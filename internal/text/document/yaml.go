package document

// ParseYAML reads all documents of a stream. When one of them is broken it returns those before it and the
// *SyntaxError; Envoy itself reads only the first document, so an error behind it does not concern Envoy. An empty
// stream has no document.
func ParseYAML(src []byte, lim Limits) ([]*Document, error) {
	lim = lim.withDefaults()
	if err := lim.checkSize(src); err != nil {
		return nil, err
	}
	return parseYAML(newFile(src), lim)
}

func parseYAML(f *file, lim Limits) ([]*Document, error) {
	f.lineBreak = '\n'
	if i := lineBreaks.find(f.src, 0); i < len(f.src) {
		f.lineBreak = f.src[afterBreak(f.src, i)-1]
	}
	p := &yamlParser{cursor: newCursor(f), blocks: []block{{column: -1}}}
	p.brackets = make([]byte, 0, 32) // so that copies of the cursor rarely allocate
	var docs []*Document
	for {
		d := p.document(f)
		if p.err != nil {
			return docs, p.err.syntaxError(f)
		}
		if d == nil {
			return docs, nil
		}
		if p.needsCheck {
			if err := checkTree(d, lim); err != nil {
				return docs, err
			}
		}
		for _, alias := range p.cycles {
			delete(d.targets, alias) // Envoy ignores it, and no walk of the tree may loop
		}
		if len(docs) > 0 {
			docs[len(docs)-1].next = d.start
			d.begin = d.start
		}
		docs = append(docs, d)
	}
}

// yamlParser is a predictive recursive-descent parser that works directly on the text, with no stream of tokens. Block
// structure comes from comparing columns (block.contains). The one thing that the element at the cursor does not tell
// is whether it begins a key; atKey finds that out on a copy of the cursor.
type yamlParser struct {
	cursor
	blocks      []block // the open block collections, above one that represents the document
	spareBlocks []block // storage for the skimmer's copy
	phrase      phrase  // the result of the last look ahead
	skimmedAll  bool    // the rest of the file is known to have no malformed element
	handles     tagHandles

	doc        *Document
	anchors    map[string]uint32
	cycles     []uint32 // aliases inside the node that they refer to
	needsCheck bool     // the document has an alias, or a collection as a key
	depth      int      // number of open collections
	end        uint32   // end of the last element that is part of a node
}

// document reads the next document. It returns nil at the end of the file.
func (p *yamlParser) document(f *file) *Document {
	start := p.pos
	if p.sym == symDirective { // otherwise the directives of the previous document stay in force
		p.directives()
	}
	if p.sym == symEOF {
		return nil
	}
	expectedNodes := 0
	if p.doc == nil {
		expectedNodes = len(p.src) / yamlBytesPerNode
	}
	p.doc = &Document{Format: YAML, file: f, start: uint32(start), nodes: newArena(expectedNodes)}
	p.anchors, p.cycles, p.needsCheck, p.end = nil, nil, false, uint32(start)
	if p.sym == symDocStart {
		p.consume()
	}
	body := p.pos
	p.doc.Root = Node{p.doc, p.node(false)}
	for p.sym == symDocEnd {
		p.consume()
	}
	p.doc.end = p.end
	p.lookAhead() // Envoy also rejects a document that is directly followed by something malformed
	if p.pos == body && !p.sym.isBoundary() {
		p.take(0) // a stray comma, which no document would ever consume
	}
	return p.doc
}

// unexpected fails at the cursor, unless what is there is malformed in itself.
func (p *yamlParser) unexpected(reason string) {
	p.lookAhead()
	if p.sym == symEOF {
		p.fail(atEOF, reason)
	} else {
		p.fail(p.pos, reason)
	}
}
