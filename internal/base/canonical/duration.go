package canonical

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/types/known/durationpb"
)

// Duration writes a duration as proto JSON does: in seconds, with as many decimals as it needs.
func Duration(d *durationpb.Duration) string {
	secs, nanos := d.GetSeconds(), d.GetNanos()
	sign := ""
	if secs < 0 || nanos < 0 {
		sign, secs, nanos = "-", -secs, -nanos
	}
	if nanos == 0 {
		return fmt.Sprintf("%s%ds", sign, secs)
	}
	return fmt.Sprintf("%s%d.%ss", sign, secs, strings.TrimRight(fmt.Sprintf("%09d", nanos), "0"))
}
