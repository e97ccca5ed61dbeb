package redact

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Text is searched by field names and not by the schema, because it matters most where the file does not fit the schema.

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

var (
	endsInPass   = lazy.Regexp(`(^|[^A-Za-z])(?i:pass)$|Pass$|[a-z]PASS$`)
	endsInBypass = lazy.Regexp(`((^|[^A-Za-z])(?i:by)|By)[_ -]?(?i:pass)$`)
)

// fold makes the spellings of a name equal. It spells out a last word "pass", which cannot be told from the end of "compass" later.
func fold(name string) string {
	folded := strings.ToLower(separators.Replace(name))
	if strings.HasSuffix(folded, "pass") && endsInPass().MatchString(name) && !endsInBypass().MatchString(name) {
		return folded + "word"
	}
	return folded
}

// IsSecretHeader reports whether a header, query parameter or metadata key is likely to carry a credential.
func IsSecretHeader(name string) bool {
	name = strings.ToLower(name)
	if name == ":authority" || name == "authority" || strings.HasPrefix(name, "access-control-") {
		return false
	}
	return strings.HasSuffix(name, "-bin") || containsAny(name, credentialWords()...)
}

func credentialWords() []string {
	return []string{"auth", "bearer", "cookie", "credential", "hmac", "jwt", "key", "pass", "psk", "pwd", "secret", "session", "signature", "token"}
}

func containsAny(s string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(s, word) })
}

// holdsSecrets reports whether all text below a folded key is secret. These are the fields that Envoy marks as sensitive,
// the payloads of health checks, inline data, whose purpose is unknown once the field around it is misspelt, and users' tables of
// credentials.
func holdsSecrets(key string) bool {
	switch key {
	case "authusername", "callcredentials", "contextextensions", "credentials", "credentialsdatasource", "downstreamauthpasswords",
		"downstreamauthusername", "genericsecret", "pkcs12", "privatekey", "privatekeyprovider", "secretdata", "sessionticketkeys",
		"receive", "send", "users", "webidentitytokendatasource":
		return true
	case "cookies", "fromcookies", "secrets", "staticsecrets", "dynamicactivesecrets", "dynamicwarmingsecrets":
		return false // Envoy has lists with these names, so only a mapping is a table
	}
	return strings.HasPrefix(key, "inline") || strings.HasSuffix(key, "password") || namesTable(key)
}

// namesTable reports whether a mapping under a folded key is a table of credentials: the key ends in the plural of a secret word,
// and is neither one of Envoy's settings nor a count.
func namesTable(key string) bool {
	singular, isPlural := strings.CutSuffix(key, "s")
	if !isPlural || !containsAny(singular, credentialWords()...) { // much faster than the patterns
		return false
	}

	isSecretWord := secretSuffix().MatchString(singular) || strings.HasSuffix(singular, "password")
	return isSecretWord && !credentialSettings().MatchString(key) && !tokenCount().MatchString(key)
}

var (
	// secretSuffix has no plural for the words with which Envoy names plain settings, such as from_cookies and allow_credentials.
	secretSuffix = lazy.Regexp(`(passwd|pwd|passwords|credential|authorization|cookie|signature|(token|secret|passphrase|jwt|(api|access|secret|private|signing|encryption|auth|license|subscription)key)s?)$`)
	// credentialSettings matches Envoy's switches, and its messages whose own fields say what is secret.
	credentialSettings = lazy.Regexp(`(allow|^(hide|channel|client|fallback|local|ssl))credentials$`)
	// tokenCount matches the size of a token bucket, and the usage of a language model.
	tokenCount = lazy.Regexp(`(^max.*|^num.*|input|output|prompt|completion|total|cached|creation|reasoning|tooluse)tokens$`)
)

// isSecret reports whether a string or a list of strings directly under a folded key is secret.
func isSecret(key string) bool {
	return secretSuffix().MatchString(key) && !tokenCount().MatchString(key)
}

// isLabel reports whether a folded key only says where a secret is, or what kind it is.
func isLabel(key string) bool {
	switch key {
	case "@type", "typeurl", "name", "providername", "filename", "environmentvariable", "path", "cluster", "clustername", "appendaction":
		return true
	}
	return false
}

// isHeaderValue reports whether a folded key holds the value of the header that its mapping names.
func isHeaderValue(key string) bool {
	if strings.Contains(key, "value") {
		return true
	}

	kind, isMatcher := strings.CutSuffix(key, "match")
	return isMatcher && slices.Contains([]string{"string", "exact", "prefix", "suffix", "contains", "regex", "saferegex"}, kind)
}

// isHeaderName reports whether a folded key names the header, parameter or map entry that its mapping describes.
func isHeaderName(key string) bool { return key == "key" || key == "name" || key == "headername" }

// listsHeaders reports whether a folded key holds headers, or other values that the user names. Istio and Helm values use those
// names as keys.
func listsHeaders(key string) bool {
	return containsAny(key, "headers", "headermodifier", "queryparam", "pluginconfig", "environmentvariables")
}

// isSecretHeaderKey reports whether a key is itself the name of a header that carries a credential.
func isSecretHeaderKey(key string, inHeaders, hasScalar bool) bool {
	switch {
	case !IsSecretHeader(key), hasScalar && isHeaderName(fold(key)):
		return false
	case inHeaders:
		return true
	}
	return hasScalar && strings.HasPrefix(strings.ToLower(key), "x-") // a block under such a key usually holds anchors
}

// isFreeText reports whether a folded key holds text that Envoy only compares or passes on.
func isFreeText(key string) bool {
	switch key {
	case "value", "values", "rawvalue", "exact", "contains", "text", "textformat", "jsonformat", "substitution":
		return true
	}
	return strings.HasSuffix(key, "match") && isHeaderValue(key)
}

// isUpstreamPath reports whether a folded key holds a path that Envoy requests. The path of a webhook may be its key.
func isUpstreamPath(key string) bool { return strings.HasSuffix(key, "rewrite") || key == "uri" }

// matchesPath reports whether a folded key holds the path that a route matches, which identifies the route.
func matchesPath(key string) bool {
	return slices.Contains([]string{"prefix", "regex", "pathseparatedprefix", "pathtemplate", "exact"}, key)
}

// respelt returns the folded name of the secret field of which a key is probably a misspelling, or else the key.
func respelt(key string) string {
	if namesTable(key) { // a plural is no typo
		return key
	}

	for _, name := range []string{
		"password", "privatekey", "passphrase", "credentials", "apitoken", "accesstoken", "authtoken", "clientsecret", "authorization",
		"authpassword", "inlinestring", "inlinebytes", "secretaccesskey", "prefixrewrite", "substitution",
	} {
		const shortestWithTwoTypos = 11
		typos := 1
		if len(name) >= shortestWithTwoTypos {
			typos = 2
		}
		if max(len(key)-len(name), len(name)-len(key)) <= typos && diag.Distance(key, name) <= typos {
			return name
		}
	}
	return key
}

// isSecretParameter reports whether the folded name of a query parameter suggests a credential.
func isSecretParameter(name string) bool {
	return isSecret(name) || strings.HasSuffix(name, "password") || slices.Contains([]string{"auth", "key", "sig"}, name)
}

// variable matches a value that is filled in later, by a template or by Envoy. An action with a string may hold a default.
var variable = lazy.Regexp(`^(\w+ )?(\$\w+|\$\{\w+\}|\{\{[^{}"']*\}\}|%[A-Z_]+(\([^()]*\))?%|@[A-Z_]+@|\[redacted\])$`)
