package envoylog

import (
	"strconv"
	"strings"
	"time"
)

// Place is a line of a log. Its Time is zero if it has none. A time without a zone is kept as if it were in UTC.
type Place struct {
	Line int
	Time time.Time
}

// before orders by time where it can, because merged logs and Loki's output are not in order.
func (p Place) before(other Place) bool {
	if p.Time.IsZero() || other.Time.IsZero() || p.Time.Equal(other.Time) {
		return p.Line < other.Line
	}
	return p.Time.Before(other.Time)
}

// Period is the first and the last of some lines.
type Period struct{ First, Last Place }

// Extend makes the period include a place.
func (p *Period) Extend(at Place) {
	if p.First.Line == 0 || at.before(p.First) {
		p.First = at
	}
	if p.Last.Line == 0 || !at.before(p.Last) {
		p.Last = at
	}
}

const dateLength = len(time.DateTime)

// findTime returns the first date and time near the start of a text, or the zero time.
func findTime(text string) time.Time {
	const maxOffset = 100
	for i := 0; i < maxOffset && i+dateLength <= len(text); i++ {
		s := text[i:] // such as "2006-01-02 15:04:05"
		if s[0] != '2' {
			continue
		}

		hasClock := s[13] == ':' && s[16] == ':'
		hasDateSeparator := s[4] == '-' || s[4] == '/'
		if hasClock && hasDateSeparator && s[7] == s[4] {
			return parseTime(s)
		}
	}
	return time.Time{}
}

func parseTime(s string) time.Time {
	end := dateLength
	for end < len(s) && strings.IndexByte("0123456789.,:+-Z", s[end]) >= 0 {
		end++
	}
	s = strings.TrimRight(s[:end], ".,:-")
	if len(s) < dateLength {
		return time.Time{}
	}
	if s[4] != '-' || s[10] != 'T' {
		s = s[:4] + "-" + s[5:7] + "-" + s[8:10] + "T" + s[11:]
	}
	layout := time.RFC3339
	switch zone := s[dateLength:]; {
	case !strings.ContainsAny(zone, "Z+-"):
		s += "Z"
	case !strings.ContainsAny(zone, "Z:"):
		layout = "2006-01-02T15:04:05-0700"
	}
	t, _ := time.Parse(layout, s) // zero if it is no time
	return t
}

// recordTime reads a date, or the time since 1970 in seconds, milliseconds, microseconds or nanoseconds.
func recordTime(value string) time.Time {
	if t := findTime(value); !t.IsZero() {
		return t
	}
	n, err := strconv.ParseFloat(value, 64)
	const earliest, latest = 1e9, 4e9 // 2001 and 2096
	for unit := 1.0; err == nil && unit <= 1e9; unit *= 1000 {
		if seconds := n / unit; seconds >= earliest && seconds < latest {
			return time.UnixMicro(int64(seconds * 1e6)).UTC()
		}
	}
	return time.Time{}
}

// javaTime reads the line that java.util.logging writes before each message.
func javaTime(line string) time.Time {
	for _, half := range []string{" AM ", " PM "} {
		if date, _, ok := strings.Cut(strings.Replace(line, "\u202f", " ", 1), half); ok {
			t, _ := time.Parse("Jan 2, 2006 3:04:05 PM ", date+half)
			return t
		}
	}
	return time.Time{}
}
