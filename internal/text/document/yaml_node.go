package document

// maxYAMLDepth is the level of nesting that Envoy rejects.
const maxYAMLDepth = 500

// block is a block collection that is being read.
type block struct {
	column   int // of its keys or dashes
	sequence bool
}

// contains reports whether the element at the cursor is part of the block.
func (b block) contains(c *cursor) bool {
	column := c.column()
	return !c.sym.isBoundary() && (column > b.column || column == b.column && (!b.sequence || c.sym == symDash))
}

func (p *yamlParser) block() block { return p.blocks[len(p.blocks)-1] }

// form is the production of the grammar that applies at the cursor.
type form uint8

const (
	formEmpty   form = iota // the element belongs to an enclosing collection, or nowhere
	formElement             // a scalar, alias, property or flow collection, as the symbol says
	formBlockSequence
	formBlockMapping
	formPair // a mapping of one entry that has neither braces nor indentation of its own
)

// predict chooses the form of a node. isItem is set directly inside square brackets.
func (p *yamlParser) predict(isItem, hasProperties bool) form {
	if p.inFlow() {
		if p.sym == symColon && !hasProperties || isItem && (p.sym == symQuestion || p.atKey()) {
			return formPair
		}
		return formElement
	}
	parent := p.block()
	switch {
	case !parent.contains(&p.cursor), p.pos == p.keyColon:
	case p.sym == symDash:
		if p.column() > parent.column || !parent.sequence {
			return formBlockSequence
		}
	case !p.atEntry():
		return formElement
	case !p.aligned():
		return formBlockMapping
	case p.sym == symColon && !hasProperties:
		return formPair
	}
	return formEmpty
}

// atEntry reports whether an entry of a mapping begins at the cursor.
func (p *yamlParser) atEntry() bool { return p.sym == symQuestion || p.sym == symColon || p.atKey() }

// aligned reports whether the cursor is in the column of the current block's entries.
func (p *yamlParser) aligned() bool {
	return p.column() == p.block().column || p.sym < symOpen && len(p.blocks) > 1 && p.column() == p.margin()
}

// margin returns the column that further lines of a scalar must exceed. After the first element of a phrase Envoy
// measures from that element, so that the text of "- &a |" must be indented past the anchor.
func (p *yamlParser) margin() int {
	if p.pos <= p.phrase.end && p.pos > p.phrase.start && !p.gapBreak && p.column() >= p.phrase.margin {
		return max(p.block().column, p.phrase.margin)
	}
	return p.block().column
}

// consume takes an element that counts towards the range of the nodes around it.
func (p *yamlParser) consume() (raw bool) {
	end, raw := p.take(p.margin())
	p.end = uint32(end)
	return raw
}

// node reads a node with its properties. There is a node even after an error.
func (p *yamlParser) node(isItem bool) uint32 {
	if p.depth+1 >= maxYAMLDepth {
		p.lookAhead()
		p.fail(p.phrase.readTo, nestedTooDeeply)
	}
	id := p.doc.nodes.add(record{})
	form, hasProperties := p.predict(isItem, false), false
	for form == formElement && (p.sym == symTag || p.sym == symAnchor) {
		p.property(id)
		form, hasProperties = p.predict(isItem, true), true
	}

	r := record{start: uint32(p.pos), kind: Scalar}
	switch {
	case form > formElement, form == formElement && p.sym == symOpen:
		p.collection(id, form)
		return id
	case form == formElement && (p.sym == symPlain || p.sym == symQuoted || p.sym == symBlockScalar):
		r.style = scalarStyles[p.src[p.pos]]
		if p.sym == symBlockScalar {
			put(&p.doc.margins, id, max(p.margin(), 0))
		}
		r.raw = p.consume()
	case form == formElement && p.sym == symAlias && !hasProperties:
		r.kind = Alias
		put(&p.doc.targets, id, p.alias(id))
	default:
		r.start, r.raw = p.end, true
	}
	r.end = p.end
	*p.doc.nodes.at(id) = r
	return id
}

// scalarStyles maps the first byte of a scalar to its style.
var scalarStyles = [256]Style{'\'': SingleQuoted, '"': DoubleQuoted, '|': Literal, '>': Folded}

// empty adds a key or value that is not written.
func (p *yamlParser) empty() uint32 {
	return p.doc.nodes.add(record{start: p.end, end: p.end, kind: Scalar, raw: true})
}

// collection reads a sequence or mapping into the record id, whose kind stays Invalid until it is complete.
func (p *yamlParser) collection(id uint32, form form) {
	start, kind, style := p.pos, Mapping, Block
	if form == formBlockSequence || form == formElement && p.src[start] == '[' {
		kind = Sequence
	}
	if form == formElement || p.inFlow() {
		style = Flow
	}
	list := children{arena: &p.doc.nodes, parent: id}
	p.depth++
	switch form {
	case formPair:
		p.entry(&list, p.sym != symColon)
	case formElement:
		p.flowEntries(&list, kind)
	default:
		p.blockEntries(&list, block{column: p.column(), sequence: kind == Sequence})
	}
	p.depth--
	r := p.doc.nodes.at(id)
	r.start, r.end, r.kind, r.style = uint32(start), p.end, kind, style
}

func (p *yamlParser) blockEntries(list *children, b block) {
	p.blocks = append(p.blocks, b)
	for b.contains(&p.cursor) {
		switch {
		case b.sequence && p.column() == b.column:
			p.consume()
			list.add(p.node(false))
		case b.sequence:
			p.unexpected("end of sequence not found")
		case p.aligned() && p.atEntry():
			p.entry(list, p.sym != symColon)
		default:
			p.unexpected("end of map not found")
		}
	}
	p.blocks = p.blocks[:len(p.blocks)-1]
}

func (p *yamlParser) flowEntries(list *children, kind Kind) {
	p.consume()
	for p.sym != symClose && p.sym != symEOF {
		if kind == Sequence {
			list.add(p.node(true))
		} else {
			p.entry(list, p.sym == symQuestion || p.atKey())
		}
		if p.sym != symComma {
			break
		}
		p.take(0)
	}
	switch {
	case p.sym == symClose:
		p.consume()
	case kind == Sequence:
		p.unexpected("end of sequence flow not found")
	default:
		p.unexpected("end of map flow not found")
	}
}

// entry reads a key and a value, either of which may be left out.
func (p *yamlParser) entry(list *children, hasKey bool) {
	p.end = uint32(p.pos)
	if hasKey {
		if p.depth+1 >= maxYAMLDepth {
			p.lookAhead() // the error will point past the colon
		}
		if p.sym == symQuestion {
			p.consume()
		} else {
			p.entryStart = false // the key must not be taken for the start of another mapping
		}
		list.add(p.node(false))
		p.needsCheck = p.needsCheck || p.doc.nodes.at(list.last).kind != Scalar
	} else {
		list.add(p.empty())
	}
	if p.sym == symColon && (p.pos == p.keyColon || p.inFlow() || p.aligned()) {
		p.consume()
		list.add(p.node(false))
	} else {
		list.add(p.empty())
	}
}
