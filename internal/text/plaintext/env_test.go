package plaintext_test

import (
	"maps"
	"testing"

	"github.com/edsctl/edsctl/internal/text/plaintext"
)

const envFile = "\ufeff# ports\r\nA=1\r\n\nexport B = two words # comment\nC=\"x # \\\"y\\\"\"\nD='$A\\n'\nE=\nF= # none\nG=#fff\nH=\"a\nb\"\nFROM_SHELL\nA=a=b"

func TestVariables(t *testing.T) {
	t.Parallel()
	want := map[string]string{"A": "a=b", "B": "two words", "C": `x # "y"`, "D": `$A\n`, "E": "", "F": "", "G": "#fff", "H": "a\nb"}
	if got, err := plaintext.Variables([]byte(envFile)); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
	for _, bad := range []string{"A=1\nB: secret", "A=1\nB=\"secret", "A=1\n=secret"} {
		if _, err := plaintext.Variables([]byte(bad)); err == nil || err.Error() != "line 2: expected NAME=VALUE, with any quotes closed" {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func FuzzVariables(f *testing.F) {
	f.Add([]byte(envFile))
	f.Fuzz(func(t *testing.T, data []byte) {
		variables, _ := plaintext.Variables(data)
		if _, ok := variables[""]; ok {
			t.Fatal("a variable has no name")
		}
	})
}
