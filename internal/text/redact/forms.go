package redact

import (
	"encoding/base64"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// span is a range of bytes in a text.
type span struct{ start, end int }

// form is a kind of secret that can be recognised without the field that holds it.
type form struct {
	marks   []string                        // every match contains one of these, in lower case
	pattern func() *regexp.Regexp           // group 1 introduces the secret in group 2
	accepts func(intro, secret string) bool // nil accepts every match
}

// tokenChar is a character of a credential in running text. It excludes whatever may close a string or a list around it.
const tokenChar = "[^\\x00-\\x20\"'`\\\\,;<>(){}\\[\\]]"

// passwordSetting introduces the password in a connection string of ADO.NET, ODBC or JDBC.
const passwordSetting = `(?i:password|pwd) *= *`

var forms = []form{
	{
		marks:   []string{"private key"},
		pattern: lazy.Regexp(`(PRIVATE KEY-----)((?:[\w\s+/=\\:,]|-\w)*)`),
	},
	{
		marks:   []string{"bearer ", "basic "},
		pattern: lazy.Regexp(`(?:\b|\\[nt])(?:((?i:bearer|basic)) +)+([\w.~+/-]` + tokenChar + `*[\w~+/=%-])`),
		accepts: isHTTPCredential,
	},
	{
		marks:   []string{"://"},
		pattern: lazy.Regexp(`(://[^\s/:@"]*:)([^\s/"]+)@`),
	},
	{ // the connection string of Go's MySQL driver
		marks:   []string{"@tcp", "@unix"},
		pattern: lazy.Regexp(`((?:://[\w.-]*)?:)([^\s"]+)@(?:tcp[46]?|unix)\(`),
	},
	{ // a password with spaces in a connection string, whose semicolon is not that of a sentence
		marks:   []string{"password", "pwd"},
		pattern: lazy.Regexp(`(` + passwordSetting + `)([^\s;"'\\{=][^;"\n]*);(?:\S|\r?\n|$| [\w ]+=)`),
	},
	{ // one without spaces
		marks:   []string{"password", "pwd"},
		pattern: lazy.Regexp(`(` + passwordSetting + `)([^\s;"'\\{=][^\s;"]*);`),
	},
	{ // one in quotes or braces, which may contain semicolons
		marks:   []string{"password", "pwd"},
		pattern: lazy.Regexp(`(` + passwordSetting + `(?:\\*"|'+|\{))([^\s,{}"'\\][^\n}"']*?)(?:\\*"|'+|\})(?:[;"'\\\r\n]|$)`),
	},
	{ // one that is the last setting
		marks:   []string{"password", "pwd"},
		pattern: lazy.Regexp(`(; *` + passwordSetting + `)([^\s;"'\\{=][^\s;"'\\]*)`),
	},
	{ // a token in place of the user
		marks:   []string{"://"},
		pattern: lazy.Regexp(`(://)([\w-]{20,})@`),
	},
	{ // a message that was shortened in the middle of a password
		marks:   []string{"://"},
		pattern: lazy.Regexp(`(://[\w.-]*:)(\d*[A-Za-z][^\s/"@]*)(?:\.\.\.|…)`),
	},
	{
		marks:   []string{"?", "&", `\u0026`},
		pattern: lazy.Regexp(`(?:[?&]|\\u0026)([\w-]+)=([\w.~+/=%!*:@-]*[\w~+/=%-])`),
		accepts: func(name, _ string) bool { return isSecretParameter(fold(name)) },
	},
	{ // Envoy quotes the value of a header with a stray percent sign, but not its name
		marks:   []string{"incorrect configuration: "},
		pattern: lazy.Regexp(`(Incorrect configuration: (?:[A-Za-z]+ )?)([^"\n]+?)\. Couldn't find valid command`),
		accepts: func(_, value string) bool { return looksRandom(value) && !formatOrURL().MatchString(value) },
	},
	{ // an assignment in a script or a template
		marks:   []string{` = "`, ` = '`, ` := "`},
		pattern: lazy.Regexp(`(\w+) :?= ["']([^"'\n]+)["']`),
		accepts: func(name, _ string) bool { return isSecretParameter(fold(name)) },
	},
	{ // a line of an env file, whose quote may be unclosed
		marks:   []string{"="},
		pattern: lazy.Regexp(`(?m)^[-# \t]*(?:export[ \t]+)?(\w[\w.-]*(?:[ \t]*=[ \t]*["']+[ \t]*|=))([^\s"'](?:[^\r\n]*[^\s"'])?)`),
		accepts: isSecretVariable,
	},
	{ // the options of a command
		marks:   []string{"--password", "--token", "curl "},
		pattern: lazy.Regexp(`(--(?:password|token)[ =]["']?|curl (?:.* )?(?:-u|--user) ["']?[\w.@$-]+:)(` + tokenChar + `{6,})`),
	},
	{ // a JSON Web Token
		marks:   []string{"eyj"},
		pattern: lazy.Regexp(`(\b)(eyJ[\w-]{8,}\.eyJ[\w-]+\.[\w-]*)`),
	},
}

// findForms returns the secrets in a text that have one of the forms.
func findForms(text string) (found []span) {
	lower := strings.ToLower(text)
	for _, f := range forms {
		if !containsAny(lower, f.marks...) { // much faster than the pattern
			continue
		}
		for _, m := range f.pattern().FindAllStringSubmatchIndex(text, -1) {
			intro := text[m[2]:m[3]]
			secret := text[m[4]:m[5]]
			if !isStandIn(secret) && (f.accepts == nil || f.accepts(intro, secret)) {
				found = append(found, span{m[4], m[5]})
			}
		}
	}
	return found
}

// nextLabel matches the end of a value that another label follows.
var nextLabel = lazy.Regexp(`[,&][\w.-]+=`)

// isSecretVariable leaves a sentence, a list of labels, and words in lower case such as "key", to the other rules.
func isSecretVariable(intro, value string) bool {
	name := strings.TrimRight(intro, " \t=\"'")
	if name == strings.ToUpper(name) {
		return isSecretParameter(fold(name))
	}
	isPassword := strings.HasSuffix(fold(name), "password")
	isSentence := strings.HasSuffix(intro, "=") && strings.Contains(value, " ")
	return (isPassword || isSecret(fold(name))) && !isSentence && !nextLabel().MatchString(value)
}

// hasForm reports whether a text contains a secret that has one of the forms.
func hasForm(text string) bool { return len(findForms(text)) > 0 }

// isStandIn reports whether a value only stands for a secret: it is a variable, or has been hidden already.
func isStandIn(value string) bool {
	return strings.Trim(value, "*.… \t\r\n") == "" || value == "xxxxx" || variable().MatchString(value)
}

var (
	longWord    = lazy.Regexp(`[A-Za-z\d%]{8,}`)
	formatOrURL = lazy.Regexp(`%[A-Z_]{3}[A-Z_]*[%(:\s]|%[A-Z_]{3,}$|://`)
)

// looksRandom reports whether a text has a long run of both letters and digits, as generated keys do.
func looksRandom(text string) bool {
	return slices.ContainsFunc(longWord().FindAllString(text, -1), lettersAndDigits().MatchString)
}

var plainWords = lazy.Regexp(`^[A-Za-z][a-z]*([-/][a-z]+)*$`)

// isHTTPCredential tells a credential from the next word of a sentence, as in "a basic example" or "Bearer tokens".
func isHTTPCredential(scheme, text string) bool {
	if user, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "=")); err == nil && userAndPassword().Match(user) {
		return true
	}
	word, _, _ := strings.Cut(text, "=")
	switch {
	case len(text) < shortestToken || slices.Contains(wordsAfterScheme(), strings.ToLower(word)):
		return false
	case scheme == "Bearer":
		return true
	case scheme == "basic": // also a common name of a cluster or a route
		return false
	}
	return !plainWords().MatchString(text)
}

const shortestToken = 6

var userAndPassword = lazy.Regexp(`^[!-~]*:[ -~]+\n?$`)

// wordsAfterScheme follow the name of an authentication scheme in sentences and in WWW-Authenticate headers.
func wordsAfterScheme() []string {
	return []string{
		"authentication", "authorization", "bearer", "challenge", "credential", "credentials", "error", "header", "prefix",
		"realm", "scheme", "scope", "tokens",
	}
}
