package decode

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
	_ "google.golang.org/protobuf/types/known/fieldmaskpb" // so that an Any with one can be read

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// timestamp reads a time of RFC 3339.
func (d *Decoder) timestamp(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	s, ok := d.stringValue(v)
	if !ok {
		return
	}
	secs, nanos, cause := parseTimestamp(s)
	if cause != "" {
		d.typeError(v.Node, fmt.Sprintf("%s must be a time like \"2020-01-02T03:04:05Z\", not %q", d.fieldName(), s), cause)
		return
	}
	d.secondsAndNanos(md, secs, nanos)
}

// These patterns match any text. They only split it into parts, so that the first bad part can be named as Envoy does.
var (
	durationParts  = lazy.Regexp(`(?s)^([-\d]*)(\.\d*)?(.*)`)
	timestampParts = lazy.Regexp(`(?s)^(\d{0,4}-)?(\d{0,2}-)?(\d{0,2}T)?(\d{0,2}:)?(\d{0,2}:)?(\d*)(\.\d*)?(.*)`)
)

var zoneOffset = lazy.Regexp(`^[+-](\d{0,2}):(\d{0,3}$|\d{0,2}\D)`)

// parseDuration returns a duration, or the end of Envoy's error.
func parseDuration(s string) (secs int64, nanos int32, cause string) {
	parts := durationParts().FindStringSubmatch(s)
	whole, fraction, unit := parts[1], parts[2], parts[3]
	secs, err := strconv.ParseInt(whole, 10, 64)
	nanos, ok := nanoseconds(fraction)
	switch {
	case whole == "":
		cause = "duration must start with an integer"
	case err != nil:
		cause = "duration had bad seconds"
	case secs < -maxDurationSeconds || secs > maxDurationSeconds:
		cause = "duration out of range"
	case !ok:
		cause = "duration had bad nanoseconds"
	case unit != "s":
		cause = "duration must end with a single 's'"
	case whole[0] == '-':
		nanos = -nanos
	}
	return secs, nanos, cause
}

// parseTimestamp returns a time, or the end of Envoy's error. Unlike RFC 3339, Envoy accepts numbers with too few digits
// and days that the month does not have.
func parseTimestamp(s string) (secs int64, nanos int32, cause string) {
	if len(s) < len("2020-01-02T03:04:05Z") {
		return 0, 0, "timestamp string too short"
	}

	parts := timestampParts().FindStringSubmatch(s)[1:]
	seconds, fraction, zone := parts[5], parts[6], parts[7]
	n := func(i int) int { return leadingInt(parts[i]) }
	nanos, nanosOK := nanoseconds(fraction)
	offset := zoneOffset().FindStringSubmatch(zone)
	hasExtraDigit := len(seconds) == 3 && fraction+zone != ""

	for _, defect := range []struct {
		present bool
		cause   string
	}{
		{n(0) == 0, "bad year in timestamp"},
		{n(1) == 0, "bad month in timestamp"},
		{n(2) == 0, "bad day in timestamp"},
		{parts[3] == "", "bad hours in timestamp"},
		{parts[4] == "", "bad minutes in timestamp"},
		{len(seconds) > 3 || hasExtraDigit, "bad seconds in timestamp"},
		{!nanosOK, "timestamp had bad nanoseconds"},
		{zone == "", "timestamp missing timezone offset"},
		{zone != "Z" && strings.IndexAny(zone, "+-") != 0, "bad timezone offset"},
		{zone != "Z" && len(zone) != len("+00:00"), "timestamp offset of wrong size."},
		{zone != "Z" && offset == nil, "timestamp offset has bad hours and minutes"},
	} {
		if defect.present {
			return 0, 0, defect.cause
		}
	}

	east := 0
	if offset != nil {
		east = leadingInt(offset[1])*3600 + leadingInt(offset[2])*60
	}
	if zone[0] == '-' {
		east = -east
	}
	return time.Date(n(0), time.Month(n(1)), n(2), n(3), n(4), n(5), 0, time.FixedZone("", east)).Unix(), nanos, ""
}

// leadingInt returns the value of digits that may be followed by a separator, or 0 if there are none.
func leadingInt(s string) int {
	n, _ := strconv.Atoi(strings.TrimRightFunc(s, func(r rune) bool { return r < '0' || r > '9' }))
	return n
}

// nanoseconds converts an optional fraction, which is a point and one to nine digits.
func nanoseconds(fraction string) (nanos int32, ok bool) {
	padded := strings.TrimPrefix(fraction, ".") + "000000000"
	return int32(leadingInt(padded[:9])), fraction != "." && len(fraction) <= len(".123456789")
}

var capital = lazy.Regexp(`[A-Z]`)

// fieldMask reads names of fields in lowerCamelCase with commas between them.
func (d *Decoder) fieldMask(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	s, ok := d.stringValue(v)
	if !ok || s == "" {
		return
	}
	snake := capital().ReplaceAllStringFunc(s, func(c string) string { return "_" + strings.ToLower(c) })
	for path := range strings.SplitSeq(snake, ",") {
		d.out = protowire.AppendTag(d.out, md.Fields().ByNumber(1).Number(), protowire.BytesType)
		d.out = protowire.AppendString(d.out, path)
	}
}
