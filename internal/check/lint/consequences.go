package lint

import (
	_ "embed"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/diag"
)

//go:embed consequences.tsv
var consequenceTable string

// consequences has the last column of the table under the text of the others.
var consequences = sync.OnceValue(func() map[string]string {
	byKey := map[string]string{}
	for _, row := range strings.Split(strings.TrimSpace(consequenceTable), "\n")[1:] {
		last := strings.LastIndexByte(row, '\t')
		byKey[row[:last]] = row[last+1:]
	}
	return byKey
})

// usualConsequences hold for a rule that says nothing more exact. Every rule that drops or rewrites does.
var usualConsequences = [...]string{
	diag.None:    "is not affected",
	diag.Warn:    "logs a warning",
	diag.Rewrite: "uses another value",
	diag.Ignore:  "ignores this",
	diag.Drop:    "accepts this, but cannot use it",
	diag.Reject:  "rejects this",
	diag.Crash:   "crashes",
}

// Consequence says what a client does if a rule has an effect on it, such as "uses the first, and ignores this one".
func Consequence(rule string, client diag.Client, effect diag.Effect) string {
	if words, found := consequences()[rule+"\t"+client.String()+"\t"+effect.String()]; found {
		return words
	}
	return usualConsequences[effect]
}
