package redact

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Sent holds the header values and tokens that a client sends, so that they can be hidden when a server repeats them.
// The zero value is ready to use, also by several goroutines.
type Sent struct {
	mu     sync.Mutex
	values []sentValue // the longest first, since one may be a part of another
}

type sentValue struct {
	text    string
	certain bool // false for the value of a header whose name does not suggest a credential
}

const (
	sentPlaceholder = "***"
	shortestSent    = 4 // hiding shorter values would make texts unreadable
	shortestInWord  = 6 // shorter values are hidden only as whole words
)

// AddHeader adds the value of a header and its parts: the text after a scheme, the user and password of Basic, and the
// values of cookies.
func (s *Sent) AddHeader(name, value string) {
	certain := IsSecretHeader(name)
	s.add(certain, value)
	if strings.HasSuffix(name, "-bin") { // travels in this form
		s.add(certain, base64.StdEncoding.EncodeToString([]byte(value)), base64.RawStdEncoding.EncodeToString([]byte(value)))
	}
	if name == "cookie" {
		for pair := range strings.SplitSeq(value, ";") {
			_, cookie, _ := strings.Cut(pair, "=")
			s.add(certain, cookie)
		}
		return
	}
	scheme, rest, _ := strings.Cut(value, " ")
	s.add(certain, rest)
	if user, err := base64.StdEncoding.DecodeString(strings.TrimSpace(rest)); err == nil && strings.EqualFold(scheme, "basic") {
		_, password, _ := strings.Cut(string(user), ":")
		s.add(certain, string(user), password)
	}
}

// Add adds values that are certainly secrets.
func (s *Sent) Add(values ...string) { s.add(true, values...) }

// add adds values, also in the forms in which texts quote them.
func (s *Sent) add(certain bool, values ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range values {
		v = strings.TrimSpace(v)
		if len(v) < shortestSent {
			continue
		}
		quoted := strconv.Quote(v)
		for _, text := range []string{v, quoted[1 : len(quoted)-1], url.QueryEscape(v), url.PathEscape(v)} {
			if i := slices.IndexFunc(s.values, func(known sentValue) bool { return known.text == text }); i >= 0 {
				s.values[i].certain = s.values[i].certain || certain
			} else {
				s.values = append(s.values, sentValue{text, certain})
			}
		}
	}
	slices.SortFunc(s.values, func(a, b sentValue) int {
		return cmp.Or(len(b.text)-len(a.text), strings.Compare(a.text, b.text))
	})
}

// IsEmpty reports whether there is nothing to hide.
func (s *Sent) IsEmpty() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.values) == 0
}

// Hide replaces every value in a text.
func (s *Sent) Hide(text string) string { return s.hide(text, false) }

// HideCertain replaces only what is certainly a secret. It suits a version, which may well contain the name of an
// environment that is also sent in a header.
func (s *Sent) HideCertain(text string) string { return s.hide(text, true) }

func (s *Sent) hide(text string, onlyCertain bool) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, known := range s.values {
		switch v := known.text; {
		case !strings.Contains(text, v), onlyCertain && !known.certain:
		case len(v) >= shortestInWord:
			text = strings.ReplaceAll(text, v, sentPlaceholder)
		default:
			text = wholeWord(v).ReplaceAllString(text, "${1}"+sentPlaceholder)
		}
	}
	return text
}

var endsInWordChar = lazy.Regexp(`\w$`)

// wholeWord returns a pattern for a value that is not part of a longer word. Group 1 is the character before it.
func wholeWord(value string) *regexp.Regexp {
	pattern := `(^|[^\pL\pN_])` + regexp.QuoteMeta(value)
	if endsInWordChar().MatchString(value) { // after any other character, \b would demand that a word follows
		pattern += `\b`
	}
	return regexp.MustCompile(pattern)
}
