package document

import "slices"

// maxKeyLength is the greatest distance in bytes from the start of an implicit key to its colon (YAML 1.2, section 7.4.2).
const maxKeyLength = 1024

// A phrase is the text from a place where an implicit key could begin to the element that shows whether it is one:
// normally a colon, a comma, or the first element of the next line.
//
// Envoy reports a malformed element anywhere in a phrase in preference to a mistake in the phrase's structure. Skimming
// each phrase before parsing it gives the same order.
type phrase struct {
	start, end int // offsets of the first and of the deciding element
	margin     int // column of the first element if a new block mapping could begin there, otherwise -1
	isKey      bool
	readTo     int  // where skimming stopped, or atEOF
	bracketKey bool // a closing bracket in it is followed by a colon
}

// atKey reports whether an implicit key begins at the cursor.
func (p *yamlParser) atKey() bool {
	if !p.mayBeKey() {
		return false
	}
	skimmed := p.pos < p.phrase.end
	if skimmed && !p.inFlow() {
		return p.pos == p.phrase.start && p.phrase.isKey
	}
	// Nearly always the byte after a simple scalar decides.
	if end, ok := p.simpleScalarEnd(); ok {
		switch b := p.at(end); {
		case b == ':' && p.inFlow():
			return true
		case b == ':' && whitespace[p.at(end+1)]:
			p.keyColon = end
			return true
		case entryEnds[b] && p.inFlow():
			return p.inBraces()
		}
	}
	if !skimmed {
		p.lookAhead()
		return p.phrase.isKey
	}
	if p.sym == symOpen && !p.inBraces() && !p.phrase.bracketKey {
		return false
	}
	s := skimmer{cursor: p.cursor, limit: p.pos + maxKeyLength}
	return s.skimPhrase()
}

// simpleScalarEnd returns where a scalar stops, if it is short enough for a key and has no escape sequence.
func (c *cursor) simpleScalarEnd() (end int, ok bool) {
	switch {
	case c.stop-c.pos >= maxKeyLength:
		return 0, false
	case c.sym == symQuoted:
		return c.stop + 1, c.at(c.stop) == c.src[c.pos]
	}
	return c.stop, c.sym == symPlain
}

func (c *cursor) inBraces() bool { return c.inFlow() && c.brackets[len(c.brackets)-1] == '}' }

// lookAhead checks the phrase or the single element at the cursor, without moving.
func (p *yamlParser) lookAhead() {
	if p.pos < p.phrase.end || p.err != nil {
		return
	}
	s := skimmer{cursor: p.cursor, blocks: append(p.spareBlocks[:0], p.blocks...), limit: len(p.src)}
	margin := -1
	if !s.inFlow() && s.column() > s.margin() {
		margin = s.column()
	}
	isKey := s.mayBeKey() && s.skimPhrase()
	p.phrase = phrase{start: p.pos, end: s.pos, margin: margin, isKey: isKey, bracketKey: s.bracketKey, readTo: atEOF}
	p.keyColon = s.keyColon
	switch {
	case s.sym == symEOF:
	case isKey && s.sym.isBoundary() && !p.skimmedAll:
		// After a key that is cut off by the end of its document, errors in later documents count as well.
		s.skimRest()
		p.skimmedAll = true
	default:
		s.step()
		p.phrase.readTo = s.gapStart
	}
	p.spareBlocks = s.blocks
	if s.err != nil {
		p.fail(s.err.at, s.err.reason)
	}
}

// skimmer passes over elements without building nodes. It follows indentation only to know where scalars end.
type skimmer struct {
	cursor
	blocks     []block
	limit      int // offset at which to give up on a phrase
	bracketKey bool
}

// margin leaves the blocks that do not contain the cursor and returns the column of the innermost one that does.
func (s *skimmer) margin() int {
	for len(s.blocks) > 1 && !s.blocks[len(s.blocks)-1].contains(&s.cursor) {
		s.blocks = s.blocks[:len(s.blocks)-1]
	}
	return s.blocks[len(s.blocks)-1].column
}

// step passes over one element.
func (s *skimmer) step() {
	if s.inFlow() {
		closes := s.sym == symClose
		s.take(0)
		if closes && s.sym == symColon {
			s.bracketKey = true
		}
		return
	}

	margin := s.margin()
	isColonWithoutKey := s.sym == symColon && s.pos != s.keyColon
	startsEntry := s.sym == symDash || s.sym == symQuestion || isColonWithoutKey
	if startsEntry && s.column() > margin {
		s.blocks = append(s.blocks, block{column: s.column(), sequence: s.sym == symDash})
	}
	s.take(margin)
}

// skimPhrase moves to the end of the phrase that begins at the cursor and reports whether it is a key.
func (s *skimmer) skimPhrase() (isKey bool) {
	start, line, depth := s.pos, s.lineStart, len(s.brackets)
	mapping := block{column: s.column()}
	isFirstKey := depth == 0 && mapping.column > s.margin()
	s.step()
	outer := len(s.blocks)
	if isFirstKey {
		s.blocks = append(s.blocks, mapping)
	}

	for ; s.pos <= s.limit; s.step() {
		nested := len(s.brackets) > depth
		if !nested && s.gapBreak {
			break
		}
		if !nested && isFirstKey && !mapping.contains(&s.cursor) {
			break
		}
		if s.sym.isBoundary() {
			return s.err == nil // Envoy reads "a: 1\nb" as a mapping with two keys
		}
		if nested {
			continue
		}

		endsFlowEntry := depth > 0 && entryEnds[s.src[s.pos]]
		if s.sym == symColon || endsFlowEntry {
			fitsKey := s.lineStart == line && s.pos-start <= maxKeyLength
			isKey = fitsKey && (s.sym == symColon || s.inBraces())
			break
		}
	}

	if isKey && depth == 0 {
		s.keyColon = s.pos
	} else if isFirstKey {
		s.blocks = slices.Delete(s.blocks, outer, outer+1)
	}
	return isKey
}

// skimRest passes over the rest of the file.
func (s *skimmer) skimRest() {
	s.brackets = slices.Clone(s.brackets) // the parser still needs the ones that get closed here
	for s.sym != symEOF {
		if s.mayBeKey() {
			s.skimPhrase()
		} else {
			s.step()
		}
	}
}
