package document

// blockHeader is the first line of a literal or folded scalar.
type blockHeader struct {
	folded bool
	chomp  byte // '+', '-' or 0
	indent int  // the indentation indicator, or 0
	end    int  // of the line
}

func (c *cursor) readBlockHeader() blockHeader {
	h := blockHeader{folded: c.src[c.pos] == '>'}
	i := c.pos + 1
	for range 2 {
		switch b := c.at(i); {
		case h.chomp == 0 && (b == '+' || b == '-'):
			h.chomp, i = b, i+1
		case h.indent == 0 && b == '0':
			c.fail(i+1, "cannot set zero indentation for a block scalar")
		case h.indent == 0 && digits[b]:
			h.indent, i = int(b-'0'), i+1
		}
	}
	h.end = lineBreaks.find(c.src, i)
	if i = blanks.skip(c.src, i); i < h.end && c.src[i] != '#' {
		c.fail(i, "unexpected character in block scalar")
	}
	return h
}

var (
	spaces         = setOf(" ")
	blockTextStops = setOf("\r\n\x00\x04")
)

// blockGap is the white space between two lines of text in a block scalar.
type blockGap struct {
	breaks    int
	lastBreak int // offset of the last line break
	end       int // offset after the indentation of the next line
}

// readBlockScalar returns the end of a literal or folded scalar and where reading stopped. It writes the text to out,
// which may be nil. The body is read as an alternation of gaps and lines of text.
func (c *cursor) readBlockScalar(margin int, out *textBuilder) (end, resume int) {
	h := c.readBlockHeader()
	indent := max(margin, 0) + max(h.indent, 1)
	if h.indent == 0 {
		indent = max(indent, c.detectIndent(h.end))
	}
	textEnd, breaksEnd, wasIndented := h.end, h.end, false
	i := h.end
	for lineBreaks[c.at(i)] {
		first := i == h.end
		gap := c.readBlockGap(i, indent)
		inside, indented := gap.end-c.lineStart >= indent, blanks[c.at(gap.end)]
		switch {
		case out == nil:
		case !h.folded:
			c.copyBreaks(i, gap.end, first, out)
		case first:
			out.repeat("\n", gap.breaks-1, gap.lastBreak, gap.end)
		case wasIndented || indented:
			out.repeat("\n", gap.breaks, gap.lastBreak, gap.end)
		case gap.breaks == 1 && inside:
			out.write(" ", gap.lastBreak, gap.end)
		default:
			out.repeat("\n", max(gap.breaks-1, 1), gap.lastBreak, gap.end)
		}
		i, breaksEnd, wasIndented = gap.end, afterBreak(c.src, gap.lastBreak), indented
		if !inside {
			break
		}
		if i = c.readBlockText(i, out); i > gap.end {
			textEnd = i
		}
	}

	end = textEnd
	switch h.chomp {
	case '+':
		end = max(end, breaksEnd)
	case '-':
		out.limitFinalNewlines(0)
	default:
		out.limitFinalNewlines(1)
		if textEnd == h.end {
			return end, i
		}
		if lineBreaks[c.at(end)] {
			end = afterBreak(c.src, end)
		}
	}
	if h.folded && i > breaksEnd && c.at(i) == endOfText {
		end = i // indentation at the end of the file can turn the last line break into a space
	}
	return end, i
}

// detectIndent returns the widest indentation among the lines after the break at i, up to the first that is not empty.
func (c cursor) detectIndent(i int) (indent int) {
	for lineBreaks[c.at(i)] {
		i = spaces.skip(c.src, c.nextLine(i))
		indent = max(indent, i-c.lineStart)
	}
	return indent
}

func (c *cursor) readBlockGap(i, indent int) (gap blockGap) {
	for ; lineBreaks[c.at(i)]; gap.breaks++ {
		gap.lastBreak = i
		i = c.nextLine(i)
		i = spaces.skip(c.src[:min(c.lineStart+indent, len(c.src))], i)
	}
	if c.at(i) == '\t' && i-c.lineStart < indent {
		c.fail(i, tabInIndentation)
	}
	gap.end = i
	return gap
}

// copyBreaks writes a newline for each line break from i to end, except for the one that ends the header.
func (c *cursor) copyBreaks(i, end int, atHeader bool, out *textBuilder) {
	for i < end {
		next := lineBreaks.find(c.src[:end], afterBreak(c.src, i))
		if !atHeader {
			out.write("\n", i, next)
		}
		i, atHeader = next, false
	}
}

// readBlockText reads the rest of a line. As in plain scalars, a NUL begins an escape sequence.
func (c *cursor) readBlockText(i int, out *textBuilder) int {
	for {
		stop := blockTextStops.find(c.src, i)
		out.copy(c.src, i, stop)
		if c.at(stop) != 0 {
			return stop
		}
		var text string
		text, i = c.escape(stop)
		out.writeEscaped(text, stop, i)
	}
}
