package envoylog

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/code"
)

// Outcome is what an access log says about a request. Fields that it lacks are empty.
type Outcome struct {
	Authority, Cluster, Host string
	// Extra is a word after the default format. It may be a secret, and is of use only if it is the name of a cluster.
	Extra   string
	Status  int       // 0 for TCP, and if there was no response
	GRPC    code.Code // OK if there is none
	TCP     bool      // it is a connection, and not an HTTP request
	Silent  bool      // the client of a connection sent something, and got nothing
	NoHost  bool      // the log has a field for the host, and shows that none was tried
	Flags   string    // their short names, separated by commas
	Details string    // RESPONSE_CODE_DETAILS
	Failure string    // UPSTREAM_TRANSPORT_FAILURE_REASON
}

// Requests counts the requests with one outcome. Their times are those at which they ended.
type Requests struct {
	Outcome
	Period
	Count int
	// Source names the pod or container, if the log merges several.
	Source string
	// Latest counts those in the Recent part of the log by second, oldest first. Requests without a time count as the newest.
	Latest []Second

	undated int
}

// Second is the number of requests that ended in one second.
type Second struct {
	Age   int64 // in seconds before the last request of its source
	Count int
}

type requestIndex struct {
	requests map[Outcome]*Requests
	end      time.Time // of the last request
}

func (r *reader) addRequest(at Place, milliseconds int64, o Outcome) {
	r.closeEntry()
	r.dateEvents(at.Time)
	const longest = 30 * 24 * time.Hour
	if !at.Time.IsZero() && milliseconds > 0 && milliseconds < longest.Milliseconds() {
		at.Time = at.Time.Add(time.Duration(milliseconds) * time.Millisecond)
	}
	if at.Time.After(r.end) {
		r.end = at.Time
	}
	o.normalize()
	const maxExtras = 1000 // more than that are not the names of clusters
	if len(r.extras) == maxExtras && !r.extras[o.Extra] {
		o.Extra = ""
	}
	counted := r.requests[o]
	if counted == nil {
		counted = r.newOutcome(at, o)
	}
	counted.Count++
	counted.Extend(at)
	counted.countSecond(at.Time, r.end)
}

func (o *Outcome) texts() [7]*string {
	return [...]*string{&o.Authority, &o.Cluster, &o.Host, &o.Extra, &o.Flags, &o.Details, &o.Failure}
}

func (o *Outcome) normalize() {
	o.NoHost = o.Host == "-"
	for _, field := range o.texts() {
		if *field == "-" {
			*field = ""
		}
	}
	o.Flags = shortFlags(o.Flags)
	o.Cluster = strings.TrimSuffix(o.Cluster, ";") // Istio's delimiter in alt_stat_name
	o.Authority = o.Authority[strings.LastIndexByte(o.Authority, '@')+1:]
	o.Host = strings.TrimPrefix(o.Host, "tcp://")
}

func (r *reader) newOutcome(at Place, o Outcome) *Requests {
	if len(r.Requests) >= maxDistinct {
		r.Merged.add(at.Line)
		o = Outcome{Status: o.Status, GRPC: o.GRPC, TCP: o.TCP, Flags: o.Flags}
		if known := r.requests[o]; known != nil {
			return known
		}
	}
	for _, field := range o.texts() {
		*field = strings.Clone(*field) // to free the line
	}
	if o.Extra != "" {
		r.extras[o.Extra] = true
	}
	counted := &Requests{Outcome: o}
	r.requests[o] = counted
	r.Requests = append(r.Requests, counted)
	return counted
}

// countSecond keeps Latest in order. Until the end of the log is known, ages are relative to 1970.
func (q *Requests) countSecond(t, end time.Time) {
	if t.IsZero() {
		q.undated++
		return
	}
	age := -t.Unix()
	i, found := slices.BinarySearchFunc(q.Latest, age, func(s Second, age int64) int { return cmp.Compare(age, s.Age) })
	if found {
		q.Latest[i].Count++
		return
	}
	q.Latest = slices.Insert(q.Latest, i, Second{age, 1})
	q.forget(end)
}

func (q *Requests) forget(end time.Time) {
	for len(q.Latest) > 0 && q.Latest[0].Age+end.Unix() > int64(Recent.Seconds()) {
		q.Latest = q.Latest[1:]
	}
}

func (r *reader) concludeRequests() {
	for _, q := range r.requests {
		q.forget(r.end)
		for i := range q.Latest {
			q.Latest[i].Age += r.end.Unix()
		}
		if q.undated > 0 {
			q.Latest = append(q.Latest, Second{Count: q.undated})
		}
	}
}

func (r *reader) readTextRequest(at Place, line string) bool {
	o, milliseconds, ok := parseTextRequest(line)
	if !ok {
		return false
	}
	if start := strings.Index(line, `] "`); start >= 0 {
		at = at.orTime(findTime(line[strings.LastIndexByte(line[:start], '[')+1 : start]))
	}
	r.known++
	r.addRequest(at, milliseconds, o)
	return true
}

// parseTextRequest reads a line in the default format of Envoy or of any version of Istio, with or without further columns.
func parseTextRequest(line string) (o Outcome, milliseconds int64, ok bool) {
	rest, ok := strings.CutPrefix(line, `"`)
	if !ok {
		_, rest, ok = strings.Cut(line, `] "`)
	}
	request, rest, _ := strings.Cut(rest, `" `)
	protocol := request[strings.LastIndexByte(request, ' ')+1:]
	isRequestLine := request == "- - -" || strings.HasPrefix(protocol, "HTTP/")
	if !ok || !isRequestLine {
		return o, 0, false
	}

	status, rest, _ := strings.Cut(rest, " ")
	o.Flags, rest, _ = strings.Cut(rest, " ")
	code, err := strconv.ParseUint(status, 10, 10)
	if err != nil || !areFlags(o.Flags) {
		return o, 0, false
	}
	o.Status = int(code)
	o.TCP = protocol == "-"

	istio, numbers, rest := cutNumbers(rest)
	milliseconds, _ = strconv.ParseInt(numbers.duration, 10, 64) // 0 if the line was cut
	o.Silent = o.TCP && numbers.silent()
	if details, failure, ok := strings.Cut(istio, `"`); ok && details != "" {
		o.Details, _, _ = strings.Cut(details, " ")
		o.Failure, _, _ = strings.Cut(failure, `"`)
	}

	var next string
	o.Authority, o.Host, next = findHost(rest)
	if istio != "" || strings.Contains(next, "bound|") {
		o.Cluster = next
	} else {
		o.Extra = next
	}
	return o, milliseconds, true
}

func areFlags(s string) bool {
	if s == "-" {
		return true
	}

	startsWithCapital := s != "" && s[0] >= 'A' && s[0] <= 'Z'
	return startsWithCapital && !strings.ContainsFunc(s, func(c rune) bool {
		isASCIILetter := c <= 'z' && isLetter(byte(c))
		return !isASCIILetter && c != ','
	})
}

// amounts are the bytes that the proxy received from the client and sent to it, and the milliseconds that a request took.
type amounts struct{ received, sent, duration string }

func (a amounts) silent() bool { return a.sent == "0" && a.received != "0" && a.received != "" }

// cutNumbers cuts a line around the bytes received and sent, the duration and the service time, which a quoted field follows.
func cutNumbers(s string) (before string, _ amounts, after string) {
	for offset := 0; ; offset += len(` "`) {
		i := strings.Index(s[offset:], ` "`)
		if i < 0 {
			return "", amounts{}, ""
		}
		offset += i
		before = s[:offset]
		var numbers [4]string
		found := 0
		for ; found < len(numbers); found++ {
			space := strings.LastIndexByte(before, ' ')
			numbers[found] = before[space+1:]
			if numbers[found] == "" || strings.TrimLeft(numbers[found], "-0123456789") != "" {
				break
			}
			before = before[:max(space, 0)]
		}
		if found == len(numbers) && numbers[1] != "-" {
			return before, amounts{numbers[3], numbers[2], numbers[1]}, s[offset+len(` "`):]
		}
	}
}

// findHost reads the quoted fields, of which the fourth is the authority and the fifth the host, and the word that follows. If
// the host comes later, the format has another column, and the authority is not known.
func findHost(s string) (authority, host, next string) {
	const hostColumn = 4
	previous := ""
	for column, more := 0, true; more; column++ {
		var field string
		field, s, more = strings.Cut(s, `" "`)
		value, after, _ := strings.Cut(field, `" `)
		value = strings.TrimSuffix(value, `"`)
		if column >= hostColumn && isAddress(value) {
			next, _, _ = strings.Cut(after, " ")
			if column > hostColumn || strings.ContainsAny(previous, "/? ") {
				previous = ""
			}
			return previous, value, next
		}
		previous = value
	}
	return "", "", ""
}

func isAddress(s string) bool {
	if s == "-" || strings.HasPrefix(s, "envoy://") || strings.HasPrefix(s, "unix://") {
		return true
	}
	if strings.HasPrefix(s, "/") || strings.HasPrefix(s, "@") { // a Unix socket, or else the path of a request
		return strings.Contains(s, "sock") && !strings.Contains(s, "?")
	}
	_, err := netip.ParseAddrPort(strings.TrimPrefix(s, "tcp://"))
	return err == nil
}
