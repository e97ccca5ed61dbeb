package decode

import "testing"

func TestPercentHint(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"60":      "write {numerator: 60}",
		"60.0":    "write {numerator: 60}",
		"12.5":    "write {numerator: 1250, denominator: TEN_THOUSAND}",
		"0.001%":  "write {numerator: 10, denominator: MILLION}",
		"0.5":     "for 0.5%, write {numerator: 50, denominator: TEN_THOUSAND}",
		"1.00001": "",
		"010":     "",
		"-1":      "",
	} {
		if got := percentHint(text); got != want {
			t.Errorf("percentHint(%q) = %q, want %q", text, got, want)
		}
	}
}
