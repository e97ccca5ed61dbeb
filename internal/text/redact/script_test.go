package redact

import "testing"

func TestScriptLeavesItsPlaceholderAlone(t *testing.T) {
	for line, want := range map[string]string{
		`local auth = cache["user"] or fallback["user"]`: `local auth = cache[[redacted]] or fallback[[redacted]]`,
		`local auth = cache["a" .. id] or all[ids[1]]`:   `local auth = cache[[redacted] .. id] or all[ids[1]]`,
		`check(token, [[long string]])`:                  `check(token, [redacted])`,
	} {
		once := Script(line)
		if twice := Script(once); once != want || twice != want {
			t.Errorf("%s\nonce:  %s\ntwice: %s", line, once, twice)
		}
	}
}
