package envoylog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// source is the lines of one pod or container in a log that may merge several. What one logs never ends an event of another.
type source struct {
	name string // empty if the lines have no label
	eventIndex
	requestIndex
	ownEvents     []*Event
	healthChecked map[string]bool // see Log.HealthChecked

	open    *entry // the last entry, which further lines may continue
	partial string // the start of a line that Docker has split
	dated   time.Time
}

// maxSources bounds the memory for a log in which every line seems to have another label.
const maxSources = 1000

// findSource switches to the source of a line. A line that has neither a label nor the start of an entry continues the one before it.
func (r *reader) findSource(line string, number int) {
	label := labelOf(line)
	if label == "" && strings.IndexByte("[{2", line[0]) >= 0 {
		r.source = r.unlabelled
	}
	r.switchTo(label, number)
	if strings.HasPrefix(line, "==> ") {
		r.unlabelled = r.source
	}
}

// switchTo makes a source the current one, unless the name is empty.
func (r *reader) switchTo(name string, line int) {
	if name == "" || name == r.name {
		return
	}
	if r.sources[name] == nil && len(r.sources) > maxSources {
		r.Merged.add(line)
		name = ""
	}
	r.source = r.sourceNamed(name)
}

func (r *reader) sourceNamed(name string) *source {
	if r.sources[name] == nil {
		name = strings.Clone(name) // to free the line
		r.sources[name] = &source{
			name: name, eventIndex: newEventIndex(), requestIndex: requestIndex{requests: map[Outcome]*Requests{}},
			healthChecked: map[string]bool{},
		}
		r.inOrder = append(r.inOrder, r.sources[name])
	}
	return r.sources[name]
}

// eachSource calls do with each source as the current one.
func (r *reader) eachSource(do func()) {
	for _, r.source = range r.inOrder {
		do()
	}
}

// conclude completes the events and requests, and names their sources if there are several.
func (r *reader) conclude() {
	active := slices.DeleteFunc(slices.Clone(r.inOrder), func(s *source) bool { // such as the container of an application
		return s.entries.First.Line == 0 && len(s.ownEvents) == 0 && len(s.requests) == 0
	})
	r.eachSource(func() {
		r.concludeEvents()
		r.concludeRequests()
		if len(active) < 2 {
			return
		}
		for _, e := range r.ownEvents {
			e.Source = r.name
		}
		for _, q := range r.requests {
			q.Source = r.name
		}
	})
	if len(active) > 1 {
		slices.SortStableFunc(r.Events, func(a, b *Event) int { return a.First.Line - b.First.Line })
	}
}

// labels match what docker compose, kubectl logs --prefix, journalctl, stern and tail put before a line or a file.
var labels = lazy.Regexp(`^(?:([\w.-]+) +\|(?: |$)|\[pod/(\S+)\] |(?:\w{3} [ \d]\d [\d:]{8}|\d{4}-\S+) ([\w.-]+ [\w.@-]+)(?:\[\d+\])?: |` +
	`((?:[a-z][a-z\d-]* )?[a-z][a-z\d.]*-[a-z\d.-]+ [a-z][a-z\d-]*) (?:\[2\d{3}-|\{"|2\d{3}-)|==> (.+) <==$)`)

// labelOf returns the name of the source in the prefix of a line, or "".
func labelOf(line string) string {
	if line[0] == '{' || strings.HasPrefix(line, "[2") { // most lines of most logs
		return ""
	}
	if m := labels().FindStringSubmatch(line[:min(len(line), 400)]); m != nil {
		return cmp.Or(m[1:]...)
	}
	return ""
}

// origin is the fields by which a collector says where a record comes from.
type origin struct{ pod, container string }

// read takes a field of a record if it is one of these. key has only lower-case letters.
func (o *origin) read(key []byte, value gjson.Result) {
	switch string(key) {
	case "pod", "podname", "logstreamname", "logstream":
		o.pod = cmp.Or(o.pod, value.Str)
	case "container", "containername", "systemdunit":
		o.container = cmp.Or(o.container, value.Str)
	case "kubernetes", "resource", "labels", "stream", "fields":
		if !value.IsObject() {
			return
		}

		var buffer [40]byte
		value.ForEach(func(key, value gjson.Result) bool {
			labelsOfRecord := key.Str == "labels" && o.pod == "" // as opposed to those of a pod
			if !value.IsObject() || labelsOfRecord {
				o.read(appendKey(buffer[:0], key.Str), value)
			}
			return true
		})
	}
}

func (o origin) String() string {
	if o.pod == "" || o.container == "" {
		return o.pod + o.container
	}
	return o.pod + "/" + o.container
}
