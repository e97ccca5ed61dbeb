package decode

// Location is the document around a message as Envoy names it in its errors.
type Location struct {
	File string // name of the file when Envoy mentions it, as in "in FILE.yaml, Unable to parse …"
	Root string // full name of the outermost message
	// Message is the full name of the message that is decoded.
	Message string
	Path    string // path from the root to the message, "resources[0].<any>"
	Depth   int    // containers around the message's own object
	InAny   bool   // the message is in an Any, so it is read into a buffer first and unpacked from binary
}

func (w Location) ParseErrorText(reason string) string {
	return w.InFile("Unable to parse JSON as proto (INVALID_ARGUMENT: " + reason + ")")
}

// InFile begins a text with the name of the file where Envoy mentions it.
func (w Location) InFile(text string) string {
	if w.File != "" {
		return "in " + w.File + ", " + text
	}
	return text
}

// UnknownFieldText is the part of Envoy's text about unknown fields that is the same in the warning ("Unknown field: …") and
// in the refusal ("Protobuf message (…) has unknown fields").
func (w Location) UnknownFieldText(reason string) string {
	return "type " + w.Root + " reason INVALID_ARGUMENT: " + reason
}
