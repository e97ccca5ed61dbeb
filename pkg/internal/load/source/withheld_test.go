package source

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestWithholdingCheck(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		listed      []string
		answerAfter time.Duration
		lists       int
		isWithheld  bool
	}{
		"prompt answer":       {[]string{"cart", "search"}, 900 * time.Millisecond, 0, false},
		"as slow as its list": {[]string{"cart", "search"}, 5100 * time.Millisecond, 1, false},
		"no answer":           {[]string{"cart", "search"}, time.Hour, 1, true},
		"no other name":       {[]string{"cart"}, time.Hour, 1, false},
		"only other names":    {[]string{"search"}, time.Hour, 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lists := 0
				s := &Server{Names: []string{"cart"}}
				check := s.withholdingCheck(func(context.Context, bool, time.Duration) listing {
					lists++
					time.Sleep(2 * time.Second)
					return listing{names: tt.listed, took: 2 * time.Second}
				})

				ctx, cancel := context.WithTimeout(t.Context(), tt.answerAfter)
				defer cancel()
				if got := check(ctx, true); got != tt.isWithheld || lists != tt.lists {
					t.Errorf("got %t after %d lists, want %t after %d", got, lists, tt.isWithheld, tt.lists)
				}
			})
		})
	}
}

func TestSharedListing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		lists := 0
		shared := shareListing(func(context.Context, bool, time.Duration) listing {
			lists++
			time.Sleep(time.Minute)
			return listing{names: []string{"cart"}}
		})
		go shared.get(t.Context(), true, untilCancelled)
		synctest.Wait()

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if got := shared.get(ctx, true, untilCancelled); len(got.names) > 0 {
			t.Errorf("got %q, so the wait outlasted its context", got.names)
		}
		if got := shared.get(t.Context(), true, untilCancelled); len(got.names) != 1 || lists != 1 {
			t.Errorf("got %q after %d requests, want cart after one", got.names, lists)
		}
	})
}
