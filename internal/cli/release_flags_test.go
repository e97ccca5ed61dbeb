package cli

import (
	"runtime"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

// It is not parallel, because it measures the heap of the process.
func TestMainReleasesItsCommands(t *testing.T) {
	const runs, maxBytesPerRun = 50, 20_000
	heapAfter := func(n int) int64 {
		for range n {
			expectRun(t, 0, "checkout", "simulate", testcache.Copy(t, "../../testdata/example/shop"))
		}
		runtime.GC()
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before := heapAfter(1)
	kept := (heapAfter(runs) - before) / runs
	t.Logf("each run keeps %d bytes", kept)
	if kept > maxBytesPerRun {
		t.Errorf("want at most %d", maxBytesPerRun)
	}
}
