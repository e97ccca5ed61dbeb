package document

const tagPunctuation = "-#;/?:@&=+$_.~*'()"

var (
	nameEnds         = setOf("[]{}, \t\r\n")
	handleBytes      = setOf(alphanumeric + "-")
	tagBytes         = setOf(alphanumeric + tagPunctuation)
	verbatimTagBytes = setOf(alphanumeric + tagPunctuation + ",![]")
)

// measureName returns the end of an anchor or alias.
func (c *cursor) measureName() int {
	what := "anchor"
	if c.sym == symAlias {
		what = "alias"
	}
	end := nameEnds.find(c.src, c.pos)
	if end == c.pos+1 {
		c.fail(end, what+" not found after "+string(c.src[c.pos:end]))
	} else if indicators[c.at(end)] == symOpen {
		c.fail(end, "illegal character found while scanning "+what)
	}
	return end
}

// measureTag returns the end of !<uri>, !suffix or !handle!suffix.
func (c *cursor) measureTag() int {
	if c.at(c.pos+1) == '<' {
		end := c.skipURI(&verbatimTagBytes, c.pos+2)
		if c.at(end) != '>' {
			c.fail(end, "end of verbatim tag not found")
		}
		return end + 1
	}
	bang := c.skipURI(&tagBytes, c.pos+1)
	if c.at(bang) != '!' {
		return bang
	}
	end := c.skipURI(&tagBytes, bang+1)
	if i := handleBytes.skip(c.src, c.pos+1); i < bang {
		c.fail(i, "illegal character found while scanning tag handle")
	} else if end == bang+1 {
		c.fail(end, "tag handle with no suffix")
	}
	return end
}

// skipURI skips allowed and percent-encoded bytes.
func (c *cursor) skipURI(allowed *byteSet, i int) int {
	for {
		if i = allowed.skip(c.src, i); c.at(i) != '%' || !hexDigits[c.at(i+1)] || !hexDigits[c.at(i+2)] {
			return i
		}
		i += len("%00")
	}
}

// property reads a tag or an anchor of the node id.
func (p *yamlParser) property(id uint32) {
	start, isTag := p.pos, p.sym == symTag
	if p.consume(); p.err != nil {
		return
	}
	props, ok := p.doc.props[id]
	if !ok {
		props.start = uint32(start)
	}
	switch text := string(p.src[start:p.end]); {
	case isTag && props.resolved != "":
		p.fail(start, "cannot assign multiple tags to the same node")
	case isTag:
		if text == "!" && int(p.end) == len(p.src) {
			text = "!!" // as Envoy reads it in the last byte of a file
		}
		props.tag, props.tagEnd, props.resolved = uint32(start), p.end, p.handles.resolve(text)
	case props.anchorEnd != 0:
		p.fail(start, "cannot assign multiple anchors to the same node")
	default:
		props.anchor, props.anchorEnd = uint32(start+1), p.end
		put(&p.anchors, text[1:], id)
	}
	put(&p.doc.props, id, props)
}

// alias reads the alias that becomes the node id and returns its target.
func (p *yamlParser) alias(id uint32) uint32 {
	start := p.pos
	p.consume()
	name := p.src[start+1 : p.end]
	target, ok := p.anchors[string(name)]
	if !ok {
		p.fail(start, "the referenced anchor is not defined: "+string(name))
	} else if p.doc.nodes.at(target).kind == Invalid {
		p.cycles = append(p.cycles, id)
	}
	p.needsCheck = true
	return target
}
