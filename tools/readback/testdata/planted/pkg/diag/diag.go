package diag

import "strings"

type Note struct {
	Code, Name, Text string
}

func Assumed(name string) Note {
	return Note{Code: "assumed", Name: name, Text: "defaults are assumed for " + name}
}

// This layer is not checked.
func (n Note) IsAssumed() bool { return strings.Contains(n.Text, "assumed") }
