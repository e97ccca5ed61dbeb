package suggest

import (
	"slices"
	"testing"
)

func TestHints(t *testing.T) {
	t.Parallel()
	known := []string{"web", "shop/mail/http", "", "main", "shop/mail/80", "web"}
	for name, want := range map[string]string{
		"mail":   "names that contain it: shop/mail/80, shop/mail/http",
		"WEB":    "names that contain it: web",
		"wbe":    "did you mean 'web'?",
		"orders": "available names: main, shop/mail/80, shop/mail/http, web",
	} {
		if got := Hints(name, known); !slices.Equal(got, []string{want}) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	if got := Hints("web", nil); got != nil {
		t.Errorf("without names: got %q, want no hint", got)
	}
}

func TestOnServer(t *testing.T) {
	t.Parallel()
	known := []string{"photos", "mail/80", "mail/http"}
	for name, want := range map[string]string{
		"photo":  `did you mean "photos"?`,
		"phatos": `did you mean "photos"?`,
		"mail":   `names that contain it: "mail/80", "mail/http"`,
		"orders": `the server has "mail/80", "mail/http", "photos"`,
	} {
		if got := OnServer(Names(name, known)); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
