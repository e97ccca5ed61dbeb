package phrase_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

func TestList(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ items, plain, quoted string }{
		{"", "", ""},
		{"a b", "a, b", `"a", "b"`},
		{"a b c", "a, b and 1 more", `"a", "b" and 1 more`},
		{"a b c d e", "a, b and 3 more", `"a", "b" and 3 more`},
	} {
		items := strings.Fields(tt.items)
		if got := phrase.List(items, 2); got != tt.plain {
			t.Errorf("List(%q) = %q, want %q", items, got, tt.plain)
		}
		if got := phrase.QuotedList(items, 2); got != tt.quoted {
			t.Errorf("QuotedList(%q) = %q, want %q", items, got, tt.quoted)
		}
	}
}

func TestPercent(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		share                   float64
		sentence, column, exact string
	}{
		{0, "0%", "0.00%", "0%"},
		{0.00025, "0.025%", "0.025%", "0.025%"},
		{0.000804, "0.0804%", "0.080%", "0.0804%"},
		{1.234e-8, "0.000001234%", "0.0000012%", "0.000001234%"},
		{0.05004, "5.004%", "5.00%", "5.004%"},
		{0.07, "7%", "7.00%", "7%"},
		{1.0 / 3, "33.33%", "33.33%", "33.3333%"},
		{0.999999, ">99.99%", ">99.99%", "99.9999%"},
		{1 - 1e-15, "100%", "100.00%", "100%"},
		{123.456, "12350%", "12345.60%", "12345.6%"},
	} {
		got := [...]string{phrase.Percent(tt.share), phrase.PercentColumn(tt.share), phrase.ExactPercent(tt.share)}
		if want := [...]string{tt.sentence, tt.column, tt.exact}; got != want {
			t.Errorf("%g: got %q, want %q", tt.share, got, want)
		}
	}
}

func TestParsePercent(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]float64{"0": 0, "2.5%": 2.5, "100": 100} {
		if got, err := phrase.ParsePercent(text); got != want || err != nil {
			t.Errorf("ParsePercent(%q) = %g, %v; want %g", text, got, err, want)
		}
	}
	for _, text := range []string{"", "%", "5%%", "-1", "100.1", "NaN", "Inf"} {
		if got, err := phrase.ParsePercent(text); err == nil {
			t.Errorf("ParsePercent(%q) = %g, want an error", text, got)
		}
	}
}
