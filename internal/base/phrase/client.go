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

// clauseStarts precede the cause in Envoy's messages. What comes before it spells out a path, which a finding already
// shows as a line of the file.
var clauseStarts = [...]string{" | caused by ", "Proto constraint validation failed (", ", near <pos>: "}

// deprecationAdvice starts the sentences that Envoy appends to every message about a deprecated field.
const deprecationAdvice = " This configuration will be removed from Envoy soon."

// priorityDump starts the Go map of all localities that gRPC appends to its message about a missing priority.
const priorityDump = " (with different priorities map["

// LastClause cuts a message of a client to its cause, which can still be searched for in a log.
func LastClause(message string) string {
	for _, appendix := range []string{deprecationAdvice, priorityDump} {
		if cause, _, found := strings.Cut(message, appendix); found {
			return cause + " …"
		}
	}
	for _, start := range clauseStarts {
		before, clause, found := cutLast(message, start)
		if !found {
			continue
		}
		if inside, _, closed := cutLast(clause, ")"); closed && strings.Contains(before+start, " (") {
			clause = inside
		}
		return "… " + clause
	}
	return message
}

func cutLast(s, separator string) (before, after string, found bool) {
	i := strings.LastIndex(s, separator)
	if i < 0 {
		return s, "", false
	}
	return s[:i], s[i+len(separator):], true
}

// Client returns the name of a client as it is written in a sentence: "gRPC" for "grpc".
func Client(id string) string {
	switch id {
	case "envoy":
		return "Envoy"
	case "grpc":
		return "gRPC"
	}
	return id
}
