package hint

import (
	"errors"
	"fmt"
	"testing"
)

func TestOnlyTheFormatIsDivided(t *testing.T) {
	answer := errors.New("busy; try later")
	inner := Errorf("the server says %w; check its log", answer)
	err := fmt.Errorf("fetch: %w", Errorf("%s: %w; nothing was written", "a; b", inner))

	if got, want := err.Error(), "fetch: a; b: the server says busy; try later; check its log; nothing was written"; got != want {
		t.Errorf("Error() = %q, want %q", got, want)
	}
	if got, want := Lines(err), "fetch: a; b: the server says busy; try later\n      check its log\n      nothing was written"; got != want {
		t.Errorf("Lines() = %q, want %q", got, want)
	}
	if !errors.Is(err, answer) {
		t.Error("the cause is lost")
	}
}
