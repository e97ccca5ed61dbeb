// Package gctune tunes the garbage collector of the program that imports it, unless GOGC is set.
package gctune

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// This cannot wait for main, because registering Envoy's API allocates enough to start a collection. The package must import
// nothing but the standard library, so that it is initialized early.
func init() {
	if os.Getenv("GOGC") == "" {
		tune()
	}
}

// tune sets how much garbage may pile up, and does so again after every collection. A small heap may grow fivefold, up to
// 256 MiB, which saves time. A larger one grows by 70%, and by less as it approaches 1,200 MiB, so that a huge input needs little
// more memory than it keeps alive. A fixed GOMEMLIMIT would instead collect without pause once the live heap exceeds it.
func tune() {
	const smallHeap, hugeHeap = 256 << 20, 1200 << 20
	const minPercent, usualPercent, maxPercent = 7, 70, 400
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	growthTo := func(heap uint64) int { return int(100*heap/max(live[0].Value.Uint64(), 1<<20)) - 100 }
	debug.SetGCPercent(max(min(growthTo(smallHeap), maxPercent), min(growthTo(hugeHeap), usualPercent), minPercent))
	runtime.AddCleanup(new(*byte), func(struct{}) { tune() }, struct{}{})
}
