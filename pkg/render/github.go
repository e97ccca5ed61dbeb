package render

import "strings"

// maxAnnotations is how many annotations of each level GitHub shows for a step. It drops the rest without notice.
const maxAnnotations = 10

// The escapes of @actions/core (packages/core/src/command.ts).
func escapeData(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
}

func escapeProperty(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace(s)
}
