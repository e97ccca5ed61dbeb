package envoylog

import (
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/edsctl/edsctl/internal/base/escape"
)

// entry is a message of a program's own log, which may continue on the following lines.
type entry struct {
	Place
	serious bool // a warning or worse
	thread  string
	text    string
	escaped bool // the line breaks of text are not those of the file
	wrapped bool // it came in JSON records, which may each hold several lines
	more    strings.Builder

	pattern *pattern // nil unless the first line is an event
	match   []int
}

type linePatterns struct{ prefix, field *regexp.Regexp }

var lines = sync.OnceValue(func() linePatterns {
	return linePatterns{
		// What docker compose, kubectl logs, journalctl and container runtimes put before each line.
		prefix: regexp.MustCompile(`^(?:[\w.-]+ +\| |\[pod/\S+\] |\w{3} [ \d]\d [\d:]{8} \S+ \S+: )?(?:\d{4}-\S+\.\d{9}Z (?:std(?:out|err) F )?)?`),
		field:  regexp.MustCompile(`^(?:[\s'}:]|[\w@]+(?:: | \{|:$))`),
	}
})

// readLine reads one line, which was wrapped in depth JSON records.
func (r *reader) readLine(at Place, line string, depth int) {
	line = escape.StripANSI(line)
	line = strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\u00a0", " ") // as a web page or a chat keeps spaces
	trimmed := strings.TrimSpace(line)
	if trimmed == "" || trimmed[0] == '#' {
		r.continueEvent("")
		return
	}
	if depth == 0 {
		r.findSource(line, at.Line)
	}
	isRecord, understood := r.readRecord(at, trimmed, depth)
	if understood {
		return
	}
	r.lines++
	switch {
	case r.readTextRequest(at, line), r.readEntry(at, line, isRecord):
	case isRecord:
		r.closeEntry()
		r.Unread.add(at.Line)
	default:
		r.readOther(at, line)
	}
}

// readEntry reports whether a line starts an entry.
func (r *reader) readEntry(at Place, line string, isRecord bool) bool {
	e, hasHeader := parseHeader(line)
	if !hasHeader && (isRecord || line[0] == ' ') {
		return false
	}
	if strings.Contains(e.text, `\n`) { // --log-format-escaped
		e.text = strings.NewReplacer(`\n`, "\n", `\"`, `"`, `\\`, `\`).Replace(e.text)
		e.escaped = true
	}
	e.findEvent()
	if !hasHeader && e.pattern == nil {
		return false
	}
	if hasHeader {
		r.known++
	}
	e.Place = at.orTime(r.dated).orTime(findTime(line))
	r.openEntry(e)
	return true
}

// orTime returns the place with a better time, unless that is zero.
func (p Place) orTime(better time.Time) Place {
	if !better.IsZero() {
		p.Time = better
	}
	return p
}

func (r *reader) openEntry(e *entry) {
	r.closeEntry()
	r.open = e
	r.dated = time.Time{}
}

func (r *reader) closeEntry() {
	if e := r.open; e != nil {
		e.text += e.more.String()
		r.addEntry(e)
	}
	r.open = nil
}

// readOther handles a line that starts nothing: it continues an entry, dates the next one, or is not understood.
func (r *reader) readOther(at Place, line string) {
	if t := javaTime(line); !t.IsZero() {
		r.closeEntry()
		r.dated = t
		r.known++
		return
	}
	if r.open != nil {
		line = line[len(lines().prefix.FindString(line)):]
		isField := line == "" || lines().field.MatchString(line)
		if (isField || findTime(line).IsZero()) && r.continueEvent(line) {
			r.known++
			return
		}
		if isField { // such as the headers of a request, at debug level
			return
		}
	}
	r.Unread.add(at.Line)
}

// continueEvent adds a line to the open entry, and reports whether that is an event whose reason can have several lines.
func (r *reader) continueEvent(line string) bool {
	e := r.open
	if e == nil || e.escaped || e.pattern == nil {
		return false
	}
	if e.pattern.kind != Rejected && e.pattern.kind != StartFailed {
		return false
	}

	if e.more.Len() < maxLine {
		e.more.WriteString("\n" + line)
	}
	return true
}

// parseHeader finds the level in the formats of Envoy, Istio, grpc-go and Java. Without one, the entry has the whole line.
func parseHeader(line string) (e *entry, ok bool) {
	const maxOffset = 120
	for start := 0; start < min(len(line), maxOffset); start++ {
		if !isLetter(line[start]) {
			continue
		}
		end := start
		for end < len(line) && isLetter(line[end]) {
			end++
		}
		if before, level, after := line[:start], line[start:end], line[end:]; isHeader(before, level, after) {
			return &entry{serious: isSerious(level), thread: threadOf(before, after), text: after}, true
		}
		start = end
	}
	return &entry{text: line}, false
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

func isHeader(before, level, after string) bool {
	switch level {
	case "trace", "debug", "info", "warn", "warning", "error", "critical":
		if strings.HasSuffix(before, "[") {
			return strings.HasPrefix(after, "][") || strings.HasPrefix(after, "] [")
		}
		date := strings.TrimRight(before, " \t")
		return date != before && strings.HasSuffix(date, "Z") && !findTime(date).IsZero()
	case "FINEST", "FINER", "FINE", "INFO", "WARNING", "SEVERE", "ERROR":
		return strings.HasPrefix(after, ": [")
	}
	return false
}

func threadOf(before, after string) string {
	if i := strings.LastIndex(after, "\tthread="); i >= 0 {
		return after[i:]
	}
	before = strings.TrimSuffix(before, "][")
	return before[strings.LastIndexByte(before, '[')+1:]
}

func isSerious(level string) bool {
	level = strings.ToLower(level)
	return strings.HasPrefix(level, "warn") || level == "error" || level == "critical" || level == "severe"
}
