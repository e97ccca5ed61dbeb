package document

import "bytes"

// symbol is the kind of syntax element under a cursor.
type symbol uint8

const (
	// Boundaries of documents.
	symEOF       symbol = iota // also after an error
	symDirective               // %
	symDocStart                // ---
	symDocEnd                  // ...

	// Elements that cannot begin an implicit key.
	symDash
	symQuestion
	symColon
	symComma
	symClose // ] or }
	symBlockScalar
	symInvalid

	// Elements that can.
	symOpen // [ or {
	symPlain
	symQuoted
	symAlias
	symAnchor
	symTag
)

func (s symbol) isBoundary() bool { return s <= symDocEnd }

// cursor points at one element of a YAML text. It knows what kind of element that is, but not where it ends: that
// depends on the indentation, which the caller passes to take. Copy a cursor to look ahead.
type cursor struct {
	src     []byte
	newline byte // see file.lineBreak
	nulsEnd int  // offset after the last NUL of the first line; each of them restarts Envoy's column count

	sym       symbol
	pos       int    // offset of the element
	stop      int    // of a plain or quoted scalar: the first byte that is not ordinary text
	lineStart int    // offset of column 0
	gapStart  int    // where reading of the previous element stopped
	brackets  []byte // the closing brackets that are due, innermost last
	keyColon  int    // offset of the colon that belongs to the current implicit key of a block mapping

	entryStart bool // an entry of a collection may begin here
	gapBreak   bool // there is a line break between gapStart and pos
	quotedLine bool // a quoted scalar outside brackets precedes, with no colon or line break since
	afterJSON  bool // a quote or closing bracket precedes, so that a colon inside brackets needs no space

	err *yamlError
}

func newCursor(f *file) cursor {
	c := cursor{src: f.src, newline: f.lineBreak, pos: f.bom, lineStart: f.bom, keyColon: -1, entryStart: true}
	c.nulsEnd = bytes.LastIndexByte(f.src[:lineBreaks.find(f.src, 0)], 0) + 1
	c.moveTo(f.bom)
	return c
}

func (c *cursor) at(i int) byte { return byteAt(c.src, i) }
func (c *cursor) column() int   { return c.pos - c.lineStart }
func (c *cursor) inFlow() bool  { return len(c.brackets) > 0 }

// mayBeKey reports whether an implicit key could begin here.
func (c *cursor) mayBeKey() bool { return c.entryStart && c.sym >= symOpen }

// separatedAt reports whether white space or the end of the text is at i.
func (c *cursor) separatedAt(i int) bool {
	b := c.at(i)
	return whitespace[b] || b == endOfText
}

// markerAt reports whether a line begins at i with "---" or "...".
func (c *cursor) markerAt(i int) bool {
	b := c.at(i)
	isMarkerByte := b == '-' || b == '.'
	if i != c.lineStart || !isMarkerByte {
		return false
	}
	return c.at(i+1) == b && c.at(i+2) == b && c.separatedAt(i+3)
}

// fail keeps the first error and makes the text appear to end, which ends every loop over it.
func (c *cursor) fail(at int, reason string) {
	if c.err == nil {
		c.err = &yamlError{at, reason}
	}
	c.sym = symEOF
}

// nextLine returns the offset after the line break at i and restarts the column count.
func (c *cursor) nextLine(i int) int {
	next := afterBreak(c.src, i)
	if c.src[next-1] == c.newline {
		c.lineStart = next
	} else if c.src[i] == c.newline {
		c.lineStart = i + 1
	}
	return next
}

// moveTo puts the cursor on the first element at or after i.
func (c *cursor) moveTo(i int) {
	if c.err != nil {
		return
	}

	c.gapStart, c.gapBreak = i, false
gap:
	for src := c.src; i < len(src); {
		switch src[i] {
		case ' ':
			i++
		case '\t':
			c.entryStart = c.entryStart && c.inFlow() // tabs cannot indent an entry
			i++
		case '#':
			i = lineBreaks.find(src, i)
		case '\n', '\r':
			i = c.nextLine(i)
			c.gapBreak, c.quotedLine = true, false
			c.entryStart = c.entryStart || !c.inFlow()
		default:
			break gap
		}
	}

	if c.lineStart < c.nulsEnd {
		if n := bytes.LastIndexByte(c.src[c.pos:i], 0); n >= 0 {
			c.lineStart = c.pos + n + 1
		}
	}

	c.pos = i
	switch c.sym = c.classify(); c.sym {
	case symPlain:
		c.stop = c.plainStop(i)
	case symQuoted:
		c.stop = quotedStops.find(c.src, i+1)
	}
}

// indicators maps the bytes with a meaning in YAML to the element that they usually begin.
var indicators = [256]symbol{
	'-': symDash, '?': symQuestion, ':': symColon, ',': symComma, '.': symDocEnd, '%': symDirective,
	'[': symOpen, '{': symOpen, ']': symClose, '}': symClose, '|': symBlockScalar, '>': symBlockScalar,
	'"': symQuoted, '\'': symQuoted, '*': symAlias, '&': symAnchor, '!': symTag, '@': symInvalid, '`': symInvalid,
}

// entryEnds end an entry of a flow collection.
var entryEnds = setOf(",]}")

func (c *cursor) classify() symbol {
	if c.pos == len(c.src) {
		return symEOF
	}
	sym := indicators[c.src[c.pos]]
	if sym == 0 {
		return symPlain
	}

	next := c.at(c.pos + 1)
	switch sym {
	case symDocEnd:
		if !c.markerAt(c.pos) {
			return symPlain
		}
	case symDash:
		if c.markerAt(c.pos) {
			return symDocStart
		}
		if !c.separatedAt(c.pos + 1) {
			return symPlain
		}
	case symDirective:
		if c.column() > 0 {
			return symInvalid
		}
	case symBlockScalar:
		if c.inFlow() {
			return symInvalid
		}
	case symQuestion:
		switch {
		case whitespace[next]:
		case c.inFlow(), next == endOfText:
			return symInvalid
		default:
			return symPlain
		}
	case symColon:
		switch {
		case whitespace[next], c.inFlow() && (c.afterJSON || entryEnds[next]):
		case next != endOfText:
			return symPlain
		case c.inFlow():
			return symInvalid
		}
	}
	return sym
}

// misplaced returns Envoy's reason why the element cannot be where it is, or "".
func (c *cursor) misplaced() string {
	switch c.sym {
	case symDash:
		if c.inFlow() || !c.entryStart {
			return "illegal block entry"
		}
	case symQuestion:
		if !c.inFlow() && !c.entryStart {
			return "illegal map key"
		}
	case symColon:
		if c.pos != c.keyColon && !c.inFlow() && !c.entryStart {
			return "illegal map value"
		}
	case symClose:
		if !c.inFlow() || c.brackets[len(c.brackets)-1] != c.src[c.pos] {
			return "illegal flow end"
		}
	case symPlain, symQuoted, symComma, symInvalid:
		switch {
		case c.sym == symComma && c.column() == 0:
			return "plain value cannot start with flow indicator character"
		case c.quotedLine:
			return "unexpected scalar"
		case c.sym == symInvalid:
			return "unknown token"
		}
	}
	return ""
}

// take reads the element and moves to the next one. A scalar continues on lines that are indented by more than margin.
// It returns the end of the element, and whether it is a scalar that needs no decoding.
func (c *cursor) take(margin int) (end int, raw bool) {
	if reason := c.misplaced(); reason != "" {
		c.fail(c.pos, reason)
	}

	sym, entryNext := c.sym, false
	end = c.pos + 1
	resume := 0 // unquoted scalars are read up to the line that is no longer theirs
	switch sym {
	case symEOF:
		return c.pos, false
	case symPlain:
		end, resume, raw, entryNext = c.measurePlain(margin)
	case symQuoted:
		end, raw = c.measureQuoted()
		c.quotedLine = !c.inFlow()
	case symBlockScalar:
		end, resume = c.readBlockScalar(margin, nil)
		entryNext = true
	case symColon:
		entryNext = c.pos != c.keyColon && !c.inFlow()
		c.quotedLine = false
	case symDash, symQuestion:
		entryNext = !c.inFlow()
	case symComma:
		entryNext = true
	case symOpen:
		c.brackets = append(c.brackets, c.src[c.pos]+(']'-'[')) // braces are as far apart in ASCII
		entryNext = true
	case symClose:
		c.brackets = c.brackets[:len(c.brackets)-1]
	case symAlias, symAnchor:
		end = c.measureName()
	case symTag:
		end = c.measureTag()
	case symDirective:
		end = c.measureDirective()
	case symDocStart, symDocEnd:
		end = c.pos + len("---")
	}

	c.entryStart = entryNext
	if sym != symQuestion {
		c.afterJSON = sym == symQuoted || sym == symClose
	}
	c.moveTo(max(end, resume))
	return end, raw
}
