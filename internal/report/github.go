package report

import "strings"

// MaxAnnotations is how many annotations of each level GitHub shows for a step. It drops the rest without notice.
const MaxAnnotations = 10

// The escapes of @actions/core (packages/core/src/command.ts).
func EscapeData(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
}

func EscapeProperty(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace(s)
}
