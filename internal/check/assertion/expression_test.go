package assertion

import (
	"fmt"
	"slices"
	"testing"

	"cel.dev/cel-go/cel"
)

func TestOtherComparisonsAreUnchanged(t *testing.T) {
	t.Parallel()
	env, err := cel.NewEnv()
	if err != nil {
		t.Fatal(err)
	}
	evaluate := func(parsed *cel.Ast, options ...cel.ProgramOption) string {
		program, err := env.Program(parsed, options...)
		if err != nil {
			t.Fatal(err)
		}
		value, _, err := program.Eval(cel.NoVars())
		if err != nil {
			return "error"
		}
		return fmt.Sprint(value)
	}

	values := []string{"1", "1.0", "2u", "9000000000000001", "9000000000000002", "1.0/0.0", "-1.0/0.0", "0.0/0.0", "1/0", `"a"`, "null", "[1]", `{"a": 1}`}
	for _, operator := range []string{"==", "!=", "<", "<=", ">", ">=", "in"} {
		for _, a := range values {
			for _, b := range values {
				parsed, issues := env.Parse(a + " " + operator + " " + b)
				if issues.Err() != nil {
					t.Fatal(issues.Err())
				}
				if got, want := evaluate(parsed, Analyze(parsed).Operators(nil, nil)), evaluate(parsed); got != want {
					t.Errorf("%s %s %s is %s, want %s", a, operator, b, got, want)
				}
			}
		}
	}
}

func TestMistakes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int{
		`share("a") <= 30`:                  1,
		`1.5 > share("a")`:                  1,
		`share("a") + share("b") < 60.0`:    1,
		`endpoints.all(e, e.share < 20)`:    1,
		`dropped < 5 && outcome.failed < 2`: 2,
		`share("a") <= 1`:                   0,
		`share("a") * 100.0 <= 30`:          0,
		`share("a") / share("b") < 2`:       0,
		`sample.dropped < 5`:                0,
		`failures.all(f, f.failed < 3)`:     0,
		`size(endpoints) >= 3`:              0,
	} {
		if got := Mistakes(text); len(got) != want {
			t.Errorf("%s: got %q, want %d", text, got, want)
		}
	}
}

func TestPercentHints(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		`share("a") <= 30%`:       {"shares are fractions from 0 to 1, so write 0.3 for 30%"},
		`dropped < 0.7 % && true`: {"shares are fractions from 0 to 1, so write 0.007 for 0.7%"},
		`shar("a=30%") < 5 % 2`:   nil,
	} {
		if got := PercentHints(text); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func FuzzMistakes(f *testing.F) {
	f.Add(`endpoints.all(e, e.share + dropped < 20)`)
	f.Add(`share("a") < 30%`)
	f.Fuzz(func(t *testing.T, text string) {
		if slices.Contains(slices.Concat(Mistakes(text), PercentHints(text)), "") {
			t.Errorf("%q gets an empty message", text)
		}
	})
}
