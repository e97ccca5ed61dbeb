package main

import (
	"context"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
)

// driveBootstrap puts each bootstrap to a process of its own: one that fails ends it.
func driveBootstrap(ctx context.Context, binary string, cases []*testCase) error {
	work := make(chan *testCase)
	errs := make(chan error, len(cases))
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for c := range work {
				var err error
				if c.observed, err = validateMode(ctx, binary, c.path); err != nil {
					errs <- err
				}
			}
		})
	}
	for _, c := range cases {
		work <- c
	}
	close(work)
	workers.Wait()
	close(errs)
	return <-errs
}

// validateMode is one run of envoy --mode validate.
func validateMode(ctx context.Context, binary, path string) (observed, error) {
	v, err := envoyrun.Validate(ctx, binary, filepath.Dir(path), filepath.Base(path), "warning")
	if err != nil {
		return observed{}, err
	}
	if v.Verdict == envoyrun.Crash {
		return observed{verdict: "crash", message: crashText(v.Log)}, nil
	}
	return observed{verdict: string(v.Verdict), message: strings.TrimSpace(v.Reason), warned: strings.Contains(v.Log, "[warning]")}, nil
}

func crashText(log string) string {
	for line := range strings.Lines(log) {
		if _, text, ok := strings.Cut(line, "[critical]"); ok && (strings.Contains(text, "Caught ") || strings.Contains(text, "panic:")) {
			return strings.TrimSpace(text[strings.LastIndexByte(text, ']')+1:])
		}
	}
	return ""
}
