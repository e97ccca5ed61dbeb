package parallel

import (
	"slices"
	"strings"
	"testing"
)

func TestForCallsEachIndexOnce(t *testing.T) {
	t.Parallel()
	for _, workers := range []int{0, 1, 3, 20} {
		calls := make([]int, 10)
		For(len(calls), workers, func(i int) { calls[i]++ })
		if !slices.Equal(calls, slices.Repeat([]int{1}, 10)) {
			t.Errorf("%d workers: calls per index are %v", workers, calls)
		}
	}
}

func failingStep(int) { panic("broken") }

func TestForPassesPanicsToItsCaller(t *testing.T) {
	t.Parallel()
	caught := Catch(func() {
		For(4, 4, func(int) { For(4, 4, failingStep) })
	})
	if caught == nil || caught.Value != "broken" || !strings.Contains(string(caught.Stack), "failingStep") {
		t.Errorf("got %+v, want the panic with the stack of failingStep", caught)
	}
}

func TestGoRepeatsAPanicInTheWaitingGoroutine(t *testing.T) {
	t.Parallel()
	wait := Go(func() { failingStep(0) })
	if caught := Catch(wait); caught == nil || caught.Value != "broken" {
		t.Errorf("got %+v, want the panic", caught)
	}
}
