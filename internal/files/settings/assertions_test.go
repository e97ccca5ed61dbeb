package settings

import "testing"

func TestAssertionMatches(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		pattern, name string
		want          bool
	}{
		{"cart", "cart", true},
		{"cart", "carts", false},
		{"*", "outbound|80||cart/v1", true},
		{"shop-*", "shop-", true},
		{"shop-*", "my-shop-db", false},
		{"*-db", "shop-db-2", false},
		{"a*b*b", "ab", false},
		{"a*b*b", "axbxb", true},
		{"c?rt", "cart", false},
	} {
		file, err := Parse(ProjectFile, []byte("assert: {'"+tt.pattern+"': [x]}"), Known{})
		if err != nil {
			t.Fatal(err)
		}
		if got := file.Assertions[0].Matches(tt.name); got != tt.want {
			t.Errorf("%q for %q: got %v", tt.pattern, tt.name, got)
		}
	}
}
