package envoylog

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"
	"google.golang.org/genproto/googleapis/rpc/code"
)

// record has the fields of a JSON object that matter in any kind of log.
type record struct {
	Outcome
	hasFlags, hasStatus bool
	protocol            string
	milliseconds        int64
	bytes               amounts
	grpcStatus          string
	isPlainHTTP         bool // the method or the protocol is not that of gRPC

	time, level  string
	message      gjson.Result // of an entry, or a whole line that a collector has wrapped
	isHostEvent  bool
	isFromDocker bool
	isLokiStream bool // it has only the labels of the lines that follow
	origin       origin
}

func parseRecord(object gjson.Result) (r record) {
	var buffer [40]byte
	object.ForEach(func(key, value gjson.Result) bool {
		name := appendKey(buffer[:0], key.Str)
		r.origin.read(name, value)
		switch string(name) {
		case "responseflags", "responseflagslong":
			r.Flags = value.Str
			r.hasFlags = true
		case "responsecode":
			r.Status = int(value.Int())
			r.hasStatus = true
		case "responsecodedetails":
			r.Details = value.Str
		case "grpcstatus", "grpcstatusnumber", "grpcresponsestatus":
			r.grpcStatus = value.String()
		case "authority":
			r.Authority = value.Str
		case "upstreamcluster":
			r.Cluster = value.Str
		case "upstreamhost":
			r.Host = cmp.Or(value.Str, "-")
		case "upstreamtransportfailurereason":
			r.Failure = value.Str
		case "protocol", "method":
			r.protocol = cmp.Or(r.protocol, strings.Trim(value.Str, "-"))
			r.isPlainHTTP = r.isPlainHTTP || value.Str == "GET" || strings.HasPrefix(value.Str, "HTTP/1")
		case "bytesreceived":
			r.bytes.received = value.String()
		case "bytessent":
			r.bytes.sent = value.String()
		case "duration":
			r.milliseconds = value.Int()
		case "starttime":
			r.time = value.String()
		case "time", "timestamp", "ts", "realtimetimestamp":
			r.time = cmp.Or(r.time, value.String())
		case "level", "severity":
			r.level = value.Str
		case "message", "msg", "log", "line", "textpayload", "jsonpayload":
			if !r.message.Exists() && value.Type != gjson.Number {
				r.message = value
			}
		case lokiLabels:
			r.origin.read([]byte("stream"), value)
			r.isLokiStream = true
		case "stream":
			r.isFromDocker = value.Type == gjson.String
		case "healthcheckertype", "upstreamurl":
			r.isHostEvent = true
		}
		return true
	})
	return r
}

// grpcCode returns the gRPC status of a request. Older versions of Envoy derive one from the status of any response, and
// log Unknown for a plain 200.
func (r *record) grpcCode() code.Code {
	isAbsent := r.grpcStatus == "" || r.grpcStatus == "-"
	if r.Status != 200 || isAbsent || r.grpcStatus == "OK" {
		return code.Code_OK
	}

	status := statusOf(r.grpcStatus)
	isValid := status >= 0 && status <= int(code.Code_UNAUTHENTICATED)
	isDerived := status == int(code.Code_UNKNOWN) && r.isPlainHTTP
	if !isValid || isDerived {
		return code.Code_OK
	}
	return code.Code(status)
}

// isRequest reports whether the record comes from an access log.
func (r *record) isRequest() bool {
	if r.hasFlags {
		return true
	}
	hasUpstream := r.Cluster != "" || r.Host != ""
	return r.hasStatus && hasUpstream
}

// appendKey keeps only the letters of a key, in lower case, so that all its spellings are equal.
func appendKey(out []byte, key string) []byte {
	for i := 0; i < len(key) && len(out) < cap(out); i++ {
		if isLetter(key[i]) {
			out = append(out, key[i]|0x20)
		}
	}
	return out
}

// readRecord reads a line that ends with a JSON value.
func (r *reader) readRecord(at Place, line string, depth int) (isRecord, understood bool) {
	const maxDepth = 4
	if depth > maxDepth {
		return false, false
	}
	start, ok := trailingJSON(line)
	if !ok {
		return false, false
	}

	value := gjson.Parse(line[start:])
	if value.IsArray() { // Loki's pair of a time and a line
		text := value.Get("1")
		if text.Type != gjson.String || recordTime(value.Get("0").Str).IsZero() {
			return false, false
		}
		r.readWrapped(at.orTime(recordTime(value.Get("0").Str)), text.Str, depth)
		return true, true
	}

	fields := parseRecord(value)
	if depth == 0 && start == 0 { // the outermost label counts
		r.switchTo(fields.origin.String(), at.Line)
	}
	if fields.isLokiStream {
		r.unlabelled = r.source
		return true, true
	}

	at = at.orTime(findTime(line[:start])).orTime(recordTime(fields.time))
	switch {
	case fields.isRequest():
		fields.TCP = fields.Status == 0 && fields.protocol == "" && fields.Authority == ""
		fields.Silent = fields.TCP && fields.bytes.silent()
		fields.GRPC = fields.grpcCode()
		r.addRequest(at, fields.milliseconds, fields.Outcome)
	case fields.isHostEvent && r.addHostEvent(at, value):
	case strings.Contains(line[:start], rejectedInKuma):
		e := &entry{Place: at, text: rejectedInKuma + ": " + value.Get("reason").Str, escaped: true}
		e.findEvent()
		r.openEntry(e)
	case fields.message.Exists():
		return true, r.readMessage(at, &fields, depth)
	default:
		return start == 0 || r.open == nil, false
	}
	r.lines++
	r.known++
	return true, true
}

// trailingJSON returns the offset of the JSON value with which a line ends. The line must not be empty.
func trailingJSON(line string) (start int, ok bool) {
	if last := line[len(line)-1]; last != '}' && last != ']' {
		return 0, false
	}

	opensValue := line[0] == '{' || line[0] == '['
	if opensValue && gjson.Valid(line) {
		return 0, true
	}
	start = strings.Index(line, `{"`)
	return start, start > 0 && gjson.Valid(line[start:])
}

// readMessage reads the text of a record. With a level, it is an entry unless it is a whole line of a log.
func (r *reader) readMessage(at Place, fields *record, depth int) bool {
	text := fields.message.String()
	if fields.message.IsArray() { // journald writes bytes if a line has colour codes
		var line []byte
		for _, c := range fields.message.Array() {
			line = append(line, byte(c.Int()))
		}
		text = string(line)
	}

	const dockerLimit = 16 << 10
	splitByDocker := fields.isFromDocker && len(text) == dockerLimit && !strings.HasSuffix(text, "\n")
	if splitByDocker && len(r.partial) < maxLine {
		r.partial += text
		return true
	}
	text = r.partial + text
	r.partial = ""

	if fields.level == "" || isWholeLine(text) {
		r.readWrapped(at, text, depth)
		return true
	}

	e := &entry{Place: at, serious: isSerious(fields.level), text: text, escaped: true}
	e.findEvent()
	r.openEntry(e)
	r.lines++
	r.known++
	return true
}

func isWholeLine(text string) bool {
	_, hasHeader := parseHeader(text)
	_, _, isRequest := parseTextRequest(text)
	return hasHeader || isRequest || strings.HasPrefix(text, "{")
}

// readWrapped reads the lines that a collector has put into one record.
func (r *reader) readWrapped(at Place, text string, depth int) {
	if strings.HasPrefix(text, "{") && gjson.Valid(text) {
		r.readLine(at, text, depth+1)
		return
	}
	for line := range strings.Lines(text) {
		r.readLine(at, line, depth+1)
	}
	if r.open != nil {
		r.open.wrapped = true
	}
}
