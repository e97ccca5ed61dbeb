package redact

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// Secrets are values that must not appear in messages. The zero value has none.
type Secrets struct{ replacer *strings.Replacer }

// Hiding shorter values, or shorter parts of a value, would garble the words around them.
const (
	shortestValue = 5
	shortestPart  = 8
)

func newSecrets(values []string) Secrets {
	var forms []string
	add := func(text string, shortest int) {
		text = strings.TrimSpace(text)
		if len(text) >= shortest && !variable().MatchString(text) {
			quoted := strconv.Quote(text)
			forms = append(forms, text, quoted[1:len(quoted)-1])
		}
	}
	for _, value := range values {
		add(value, shortestValue)
		// A message may escape the characters between the parts in its own way, or end at one of them.
		for _, part := range strings.FieldsFunc(value, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"'\`, r) }) {
			if strings.ContainsFunc(part, func(r rune) bool { return (r < 'a' || r > 'z') && r != '_' }) {
				add(part, shortestPart)
			}
		}
	}
	if len(forms) == 0 {
		return Secrets{}
	}
	slices.SortFunc(forms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }) // one may contain another
	var pairs []string
	for _, form := range slices.Compact(forms) {
		pairs = append(pairs, form, Placeholder)
	}
	return Secrets{strings.NewReplacer(pairs...)}
}

// Hide replaces the secrets in a text.
func (s Secrets) Hide(text string) string {
	if s.replacer == nil {
		return text
	}
	return s.replacer.Replace(text)
}

// HideProblem replaces the secrets in all texts of a problem.
func (s Secrets) HideProblem(p *diag.Problem) {
	for _, text := range []*string{&p.Message, &p.Hint, &p.Envoy.Message, &p.GRPC.Message} {
		*text = s.Hide(*text)
	}
	// The last step of an unknown field is text from the file.
	if last := len(p.Path) - 1; last >= 0 && p.Rule == "unknown-field" && s.Hide(p.Path[last].Name) != p.Path[last].Name {
		p.Path = p.Path[:last].Join(diag.Path{{Name: s.Hide(p.Path[last].Name)}})
	}
}
