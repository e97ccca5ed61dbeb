package workspace

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/envoylog"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/capture"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// mayBeLog reports whether a named file that was parsed as configuration has none, and is not meant to.
func mayBeLog(f *File) bool {
	if !f.Named || f.Err != nil || hasYAMLExtension(f.Name) {
		return false
	}

	isConfig := func(r *eds.Resource) bool { return r.Kind() != eds.KindUnreadable && r.Kind() != eds.KindEmpty }
	hasConfig := len(f.Configs) > 0 || slices.ContainsFunc(f.Resources, isConfig)
	return !hasConfig && f.stats == nil
}

func hasYAMLExtension(name string) bool { return isYAML(strings.ToLower(path.Ext(name))) }

// leadsOutOfRepository reports whether a name in a repository stands for a file that is no part of it.
func (w *Workspace) leadsOutOfRepository(name string) bool {
	return w.scope.InRepository(name) && !w.isInside(name, name)
}

// LoneStats returns the text of a named /stats page that belongs to no other page, or nil.
func (f *File) LoneStats() []byte {
	if !f.Named {
		return nil
	}
	return f.stats
}

var errLog = errors.New("it is a log, which cannot be rewritten")

// streamLog reads a named file that starts like a log, whatever its size. It returns nil for any other file.
func (w *Workspace) streamLog(ctx context.Context, in *input.File) *File {
	if !in.Named || hasYAMLExtension(in.Name) || w.leadsOutOfRepository(in.Name) {
		return nil
	}

	scan := func(content io.Reader, size int64) (any, error) {
		if w.config.LogProgress != nil {
			read, done := w.config.LogProgress(in.Name, size)
			defer done()
			content = &countingReader{Reader: content, report: read}
		}
		return envoylog.Read(content)
	}
	result, err := in.Scan(ctx, &input.Scanner{HeadSize: envoylog.HeadSize, Accepts: envoylog.Detect, Scan: scan})
	if err != nil {
		return w.failed(in.Name, true, err)
	}
	if log, _ := result.(*envoylog.Log); log != nil {
		return w.loadLog(in.Name, log)
	}
	return nil
}

// UnreadLogs returns the logs in the directories and globs among the arguments, which only a name of their own would load.
func (w *Workspace) UnreadLogs(ctx context.Context, args []string) []string {
	config := w.config
	config.Input.Include = slices.Concat(config.Input.Include, []string{"*log*", "*.{txt,out,ndjson,gz}", "{envoy,istio-proxy}"})
	files, _ := config.Find(ctx, args) // loading has reported the errors

	const headSize = 16 << 10
	sniffer := &input.Scanner{HeadSize: headSize, Accepts: envoylog.Detect, Scan: func(io.Reader, int64) (any, error) { return true, nil }}
	names := make([]string, len(files))
	parallel.For(len(files), 0, func(i int) {
		in := files[i]
		if in.Named || hasYAMLExtension(in.Name) || w.leadsOutOfRepository(in.Name) {
			return
		}
		if isLog, _ := in.Scan(ctx, sniffer); isLog != nil { // a file that cannot be read is not known to be a log
			names[i] = in.Name
		}
	})
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

type countingReader struct {
	io.Reader
	total  int64
	report func(total int64)
}

func (r *countingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.total += int64(n)
	r.report(r.total)
	return n, err
}

// parseLog loads a text without configuration if any of its lines is from a log. It also recognizes statistics that are piped, or
// whose name does not suggest them. It returns nil for any other text.
func (w *Workspace) parseLog(name string, data []byte) *File {
	if log, _ := envoylog.Read(bytes.NewReader(data)); log != nil { // the loader has reported damaged data
		return w.loadLog(name, log)
	}
	text := capture.Unpack(data, w.config.Input.MaxBytes)
	if admindump.IsStats(text) && (bytes.Contains(text, []byte("envoy_")) || len(admindump.ParseStats(text)) > 0) {
		return &File{File: &eds.File{Name: name}, Data: []byte{}, Profile: w.config.ProfileFor(name), Named: true, stats: text}
	}
	return nil
}

// loadLog loads the rejections in a log and the resources that it prints. The file's Data has only those resources, on their own
// lines, so that no other part of the log can be shown.
func (w *Workspace) loadLog(name string, log *envoylog.Log) *File {
	f := &File{File: &eds.File{Name: name}, Data: []byte{}, Profile: w.config.ProfileFor(name), Named: true, Log: log}
	shapes := map[string]eds.Shape{"Cluster": eds.ShapeCluster, "ClusterLoadAssignment": eds.ShapeAssignment, "Bootstrap": eds.ShapeBootstrap}
	lines := map[int]string{}
	for _, r := range log.Resources {
		profile := f.Profile
		profile.Format = eds.TextProto
		profile.Shape = shapes[r.Type]
		if profile.Shape == "" {
			continue
		}

		loaded := w.loader(profile).Load(name, []byte(strings.Repeat("\n", r.Line-1)+r.Text), true)
		if slices.ContainsFunc(loaded.Resources, func(r *eds.Resource) bool { return r.Unreadable }) { // cut off, or redacted by Envoy
			continue
		}
		ignoreExtension(loaded)
		f.Resources = append(f.Resources, loaded.Resources...)
		for i, line := range strings.Split(r.Text, "\n") {
			lines[r.Line+i] = strings.TrimRight(line, " ")
		}
	}

	for _, e := range log.Events {
		isRejection := e.Kind == envoylog.Rejected || e.Kind == envoylog.StartFailed
		if isRejection && e.Recovered.Line == 0 {
			f.Configs = append(f.Configs, loggedRejection(name, e))
			lines[e.Last.Line] = cmp.Or(lines[e.Last.Line], "# not shown, because a log may hold secrets")
		}
	}

	previous := 1
	for _, number := range slices.Sorted(maps.Keys(lines)) {
		f.Data = append(f.Data, strings.Repeat("\n", number-previous)+lines[number]...)
		previous = number
	}

	if len(f.Configs) < len(log.Events) || len(log.Events) == 0 {
		const text = "only the rejections in this log are checked here; 'edsctl why' reads all of it"
		f.notes = diag.Notes{{Code: "log", File: name, Text: text}}
	}
	return f
}

func loggedRejection(file string, e *envoylog.Event) *eds.Config {
	at := diag.Position{Line: e.Last.Line, Column: 1}
	p := diag.Problem{Rule: admindump.UpdateRejected, Span: diag.Span{Start: at, End: at}, Message: fmt.Sprintf("the log records a rejection: %s", cmp.Or(e.Detail, "no reason is given"))}
	return eds.ReportedConfig(file, e.Type, p)
}
