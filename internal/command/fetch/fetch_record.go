package fetch

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

// serverRecording records the events of a server. The header of a run says how to read them, so it begins a new run if the
// server turns out to need another protocol or to lack clusters, or the names to be gRPC targets or clusters.
type serverRecording struct {
	*xds.Recorder
	server *source.Server
	run    recordedRun
}

// recordedRun is what must stay the same within a run.
type recordedRun struct {
	transport xds.Transport
	version   xds.Version
	names     string
	wantsAll  bool
}

func runOf(s *source.Server) recordedRun {
	return recordedRun{s.Transport, s.ResourceVersion, strings.Join(s.Names, ","), s.Proxy.Subscriptions.WantsAllAssignments()}
}

func headerOf(s *source.Server) xds.RecordHeader {
	o := s.Options
	return xds.RecordHeader{
		Time: time.Now().UTC(), Server: o.Dial.Target, Transport: o.Transport, Service: o.Service, Resource: o.ResourceVersion,
		Names: s.FixedNames(), NodeID: o.Node.GetId(),
	}
}

func recordServer(ctx context.Context, file string, s *source.Server) (*serverRecording, error) {
	recorder, err := openRecording(ctx, file, headerOf(s))
	return &serverRecording{Recorder: recorder, server: s, run: runOf(s)}, err
}

func (r *serverRecording) begin() error {
	r.run = runOf(r.server)
	return r.Begin(headerOf(r.server))
}

func (r *serverRecording) Record(ev *xds.Event) error {
	if ev.Kind != monitor.Tick && r.run != runOf(r.server) {
		if err := r.begin(); err != nil {
			return err
		}
	}
	return r.Recorder.Record(ev)
}

// openRecording begins a run in a recording; without a file it returns a recorder that records nothing.
func openRecording(ctx context.Context, file string, header xds.RecordHeader) (*xds.Recorder, error) {
	if file == "" {
		return nil, nil
	}
	if file == output.StdoutName {
		return nil, exit.Usagef("--record: needs a file, because the result goes to standard output")
	}
	var scope checkout.Scope
	scope.Add(".")
	if _, err := scope.Destination(file); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	r, err := xds.NewRecorder(ctx, file, header)
	switch {
	case errors.Is(err, xds.ErrNoRecording):
		return nil, hint.With(err, "give --record a new file, or a recording to append to")
	case errors.Is(err, xds.ErrRecordingInUse):
		return nil, hint.With(err, "give --record a separate file for each run")
	}
	return r, err
}
