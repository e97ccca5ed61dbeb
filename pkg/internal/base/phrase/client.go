package phrase

import "strings"

// ClientMessage removes the placeholders for the parts of a client's message that cannot be predicted.
// JSON fields that hold only that message keep them.
func ClientMessage(message string) string {
	if !strings.Contains(message, "<") {
		return message
	}
	return strings.NewReplacer(", near <pos>", "", "<dump>", "...").Replace(strings.TrimSuffix(message, ": <dump>"))
}
