package cli

import (
	"context"

	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/task/monitor"
	"github.com/edsctl/edsctl/pkg/xds"
)

// serverRecording records the events of a server. The header of a run says how to read them, so it begins a new run if the
// server turns out to need another transport, or the names to be gRPC targets.
type serverRecording struct {
	*xds.Recorder
	server    *source.Server
	open      func() (*xds.Recorder, error)
	transport xds.Transport
	hasNames  bool
}

func recordServer(ctx context.Context, file string, s *source.Server) (*serverRecording, error) {
	r := &serverRecording{server: s}
	r.open = func() (*xds.Recorder, error) { return openRecording(ctx, file, s.Options, s.FixedNames()) }
	return r, r.begin()
}

func (r *serverRecording) begin() error {
	r.transport = r.server.Transport
	r.hasNames = len(r.server.Names) > 0
	next, err := r.open() // first, so that the reader of a pipe sees no end
	if err != nil {
		return err
	}
	previous := r.Recorder
	r.Recorder = next
	return previous.Close()
}

func (r *serverRecording) Record(ev *xds.Event) error {
	if ev.Kind != monitor.Tick && (r.transport != r.server.Transport || r.hasNames != (len(r.server.Names) > 0)) {
		if err := r.begin(); err != nil {
			return err
		}
	}
	return r.Recorder.Record(ev)
}
