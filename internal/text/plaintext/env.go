package plaintext

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// assignment matches one line of an environment file, or several if a quoted value spans them.
var assignment = lazy.Regexp(`^(?:export[ \t]+)?([\w.-]+)[ \t]*(?:=[ \t]*(?:"((?s:[^"\\]|\\.)*)"|'([^']*)'|([^"'\s].*?)??))?(?:[ \t]+#.*)?[ \t]*(?:\n|$)`)

var escapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\$`, `$`, `\n`, "\n")

// Variables reads an environment file: NAME=VALUE lines with optional "export", quotes and comments. Values are not expanded.
// A name without "=" would take its value from the process environment, and is left out. Errors never quote the file, which
// may hold secrets.
func Variables(data []byte) (map[string]string, error) {
	text, err := Decode(data)
	if err != nil {
		return nil, err
	}
	variables := map[string]string{}
	for rest := text; ; {
		rest = strings.TrimLeft(rest, " \t\n")
		if rest == "" {
			return variables, nil
		}
		if rest[0] == '#' {
			_, rest, _ = strings.Cut(rest, "\n")
			continue
		}
		m := assignment().FindStringSubmatch(rest)
		if m == nil {
			return nil, fmt.Errorf("line %d: expected NAME=VALUE, with any quotes closed", 1+strings.Count(text[:len(text)-len(rest)], "\n"))
		}
		if statement, _, _ := strings.Cut(m[0], "#"); strings.Contains(statement, "=") {
			if strings.HasPrefix(m[4], "#") && !strings.HasSuffix(statement, "=") { // NAME= # comment
				m[4] = ""
			}
			variables[m[1]] = escapes.Replace(m[2]) + m[3] + m[4]
		}
		rest = rest[len(m[0]):]
	}
}
