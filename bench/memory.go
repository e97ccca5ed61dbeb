package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// million measures the peak memory of validating a million endpoints. One run is enough, since memory varies little.
func million(ctx context.Context, w io.Writer, o options, p programs) (missed int, err error) {
	r := row{name: "a million endpoints in YAML, peak memory, against 1.5 GB"}
	if !o.wants(r.name) {
		return 0, nil
	}
	o.begins(r.name)
	path := filepath.Join(o.dir, "million.yaml")
	if _, err := (command{p.generate, "-million", path}).run(ctx); err != nil {
		return 0, err
	}
	used, err := command{p.edsctl, "validate", "--max-bytes", "300000000", path}.run(ctx)
	if err := errors.Join(err, os.Remove(path)); err != nil {
		return 0, err
	}
	return r.print(w, "", used.bytes/1e6, 1500, "%.0f MB", 1), nil
}
