package connect

import (
	"fmt"
	"os"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

// ReadRecording returns the latest version of each assignment in a recording.
func ReadRecording(file string) (*source.Snapshot, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	var history monitor.History
	err = xds.ReadRecording(f, func(xds.RecordHeader) error { return nil }, func(ev *xds.Event) error {
		history.Add(ev)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return history.Snapshot(nil), nil
}
