package placeholder

import (
	"bytes"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

var durationKey = lazy.Regexp(`(?i)(timeout|interval|duration|delay|window|ejection_?time|refresh_?rate|stale_?after)$`)

// IsSetting reports whether a mark stands for a duration or for lb_policy.
func (m Mark) IsSetting() bool { return m.settingSample() != "" }

// settingSample returns a valid value for a setting, and "" for any other mark.
func (m Mark) settingSample() string {
	switch {
	case m.Key == "lb_policy", m.Key == "lbPolicy":
		return "ROUND_ROBIN"
	case durationKey().MatchString(m.Key) && !strings.HasPrefix(m.Key, "keepalive"): // tcp_keepalive has plain numbers
		return "61s"
	}
	return ""
}

// IsNodeID tells the node's id from a subset's label of that name. text is the one in which the mark was found.
func (m Mark) IsNodeID(text []byte) bool {
	if m.Key != "id" {
		return false
	}
	before := text[:m.Start]
	return bytes.LastIndex(before, []byte("node")) > bytes.LastIndex(before, []byte("envoy.lb"))
}
