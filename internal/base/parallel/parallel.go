// Package parallel runs the iterations of a loop on several goroutines.
package parallel

import (
	"runtime"
	"sync/atomic"
)

// For calls f(0) to f(n-1) on at most the given number of goroutines and waits for all calls to return. If workers is 0,
// it uses one goroutine per processor. A panic in f is repeated in the caller's goroutine.
func For(n, workers int, f func(i int)) {
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	var next atomic.Int64
	work := func() {
		for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
			f(i)
		}
	}
	for range min(workers, n) - 1 {
		wait := Go(work)
		defer wait()
	}
	work()
}
