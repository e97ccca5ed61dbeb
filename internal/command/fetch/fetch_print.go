package fetch

import (
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/pkg/eds"
)

// printsTable reports whether the output is a table. An empty one is left out if an error says why it is empty.
func (o *fetchOptions) printsTable(s *source.Snapshot, failure error) bool {
	return o.output == "table" && (len(s.Assignments) > 0 || failure == nil)
}

// print writes what has arrived. failure is the error for the rest, if any.
func (r *fetchRun) print(s *source.Snapshot, failure error) error {
	switch {
	case r.withListeners:
		return r.printFullDump(s)
	case r.withClusters:
		return printConfigDump(r.env, r.say, r.output, s)
	case r.output == "table" && !r.printsTable(s, failure):
		return nil
	}
	return printAssignments(r.env, r.output, s)
}

func printAssignments(env *console.Process, format string, s *source.Snapshot) error {
	list := make([]eventview.Assignment, 0, len(s.Assignments))
	for _, held := range s.Assignments {
		a := eventview.Assignment{Name: held.Name, Version: held.Version, Resource: held.Assignment, TypeURL: held.Any.GetTypeUrl(), Wire: held.Any.GetValue()}
		if held.Admin != nil {
			a.Cluster, a.Hosts = held.Admin.Cluster, held.Admin.Hosts
		}
		if a.Resource != nil {
			list = append(list, a)
		}
	}
	return eventview.Assignments(env.DocumentOutput(), format, list, layout.Options{Width: env.Width(env.Stdout)})
}

func printConfigDump(env *console.Process, say *connect.Remarks, format string, s *source.Snapshot) error {
	if s.IsEmpty() {
		return nil
	}
	noteClustersLeftOut(say, s)
	dump, err := s.ConfigDump()
	if err != nil {
		return err
	}
	return printMessage(env, format, dump)
}

func (r *fetchRun) printFullDump(s *source.Snapshot) error {
	if s.IsEmpty() {
		return nil
	}
	noteClustersLeftOut(r.say, s)
	if s.Served == nil && s.Dump == nil {
		r.say.Note("listeners and routes are left out, because assignments were named")
	}
	dump, unknownTypes, err := s.FullDump()
	if err != nil {
		return err
	}
	if len(unknownTypes) > 0 {
		r.say.Note("the settings of these unknown types are left out: " + phrase.List(unknownTypes, phrase.Many))
	}
	return printMessage(r.env, r.output, dump)
}

// noteClustersLeftOut prints even the routine notes, because the user has asked for the clusters.
func noteClustersLeftOut(say *connect.Remarks, s *source.Snapshot) {
	for _, note := range s.ClusterNotes() {
		say.Note(note.Text)
	}
}

func printMessage(env *console.Process, format string, m proto.Message) error {
	data, err := convert.EncodeMessages(eds.Format(format), m)
	if err != nil {
		return err
	}
	_, err = env.DocumentOutput().Write(data)
	return err
}
