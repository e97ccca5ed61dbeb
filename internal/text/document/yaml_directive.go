package document

import (
	"strconv"
	"strings"
)

// tagHandles maps the handles that %TAG directives declare to their prefixes.
type tagHandles map[string]string

// resolve returns a tag with its handle replaced.
func (h tagHandles) resolve(tag string) string {
	if uri, ok := strings.CutPrefix(tag, "!<"); ok {
		return strings.TrimSuffix(uri, ">")
	}
	split := strings.LastIndexByte(tag, '!') + 1
	handle, suffix := tag[:split], tag[split:]
	if prefix, ok := h[handle]; ok && tag != "!" {
		return prefix + suffix
	}
	if handle == "!!" {
		return "tag:yaml.org,2002:" + suffix
	}
	return tag
}

// measureDirective returns where the line of a directive ends or its comment begins.
func (c *cursor) measureDirective() int {
	end := lineBreaks.find(c.src, c.pos)
	for i := c.pos + 1; i < end; i++ {
		if c.src[i] == '#' && blanks[c.src[i-1]] {
			return i
		}
	}
	return end
}

// directives reads the directives before a document. Unknown ones are ignored.
func (p *yamlParser) directives() {
	p.handles = tagHandles{}
	for hasVersion := false; p.sym == symDirective; {
		start := p.pos
		end, _ := p.take(0)
		words := strings.FieldsFunc(string(p.src[start:end]), func(r rune) bool { return r == ' ' || r == '\t' })
		switch name, args := words[0], words[1:]; {
		case name == "%TAG" && len(args) != 2:
			p.fail(start, "TAG directives must have exactly two arguments")
		case name == "%TAG" && p.handles[args[0]] != "":
			p.fail(start, "repeated TAG directive")
		case name == "%TAG":
			p.handles[args[0]] = args[1]
		case name != "%YAML":
		case len(args) != 1:
			p.fail(start, "YAML directives must have exactly one argument")
		case hasVersion:
			p.fail(start, "repeated YAML directive")
		default:
			hasVersion = true
			if major, ok := majorVersion(args[0]); !ok {
				p.fail(start, "bad YAML version: "+args[0])
			} else if major > 1 {
				p.fail(start, "YAML major version too large")
			}
		}
	}
}

// majorVersion returns the first number of a version such as "1.2". Envoy accepts any byte in place of the dot.
func majorVersion(version string) (major int64, ok bool) {
	dot := digits.skip([]byte(version), 1)
	before, after := version[:dot], version[min(dot+1, len(version)):]
	major, majorErr := strconv.ParseInt(before, 10, 32)
	_, minorErr := strconv.ParseInt(after, 10, 32)
	return major, majorErr == nil && minorErr == nil
}
