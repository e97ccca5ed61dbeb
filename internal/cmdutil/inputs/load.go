package inputs

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Gaps collects what a run's input lacked, to be reported after the results.
type Gaps struct {
	Notes   diag.Notes
	Skipped []*workspace.File
}

func (g *Gaps) AddNotes(notes ...diag.Note) {
	for _, note := range notes {
		g.Notes.Add(note)
	}
}

func (g *Gaps) PrintNotes(env *console.Process, advice diag.Advice) {
	for _, note := range g.Notes.Format(advice) {
		console.PrintNote(env.Stderr, note)
	}
}

// LoadInventory reads the paths. An unreadable file does not hide the others: its error goes to result, and notes go to gaps.
func (set *Set) LoadInventory(args []string, gaps *Gaps, result *output.Outcome) (*workspace.Inventory, error) {
	cmd := set.cmd
	ws, err := set.OpenWorkspace()
	if err != nil {
		return nil, err
	}
	inv, err := ws.Inventory(cmd.Context(), args)
	if set.Istio == nil { // gateways have no part in a sidecar's requests
		gaps.AddNotes(inv.Mesh.Unevaluated.NotesForOneCaller(set.options.WorkloadCommand(cmd.Name(), args))...)
	}
	if err != nil && len(inv.Assignments) == 0 {
		for _, note := range inv.Notes {
			if obstacle.IsRejection(note) {
				gaps.AddNotes(note)
			}
		}
		return nil, err
	}
	if len(inv.Templates) > 0 && len(inv.Assignments) == 0 && len(inv.Proxies()) == 0 {
		return nil, hint.With(fmt.Errorf("%s: no assignment found outside templates", cmd.Name()), inv.Notes.Format(flagset.AdviceFor(cmd))...)
	}
	gaps.Notes = append(gaps.Notes, inv.Notes...)
	gaps.Skipped = append(gaps.Skipped, inv.Skipped...)
	result.AddGaps(err)
	return inv, nil
}

// LoadAssignments reads the assignments that the arguments name, or those with one name. Finding none is an error.
// It collects no notes or gaps, so a command can look at inputs before it loads them.
func (set *Set) LoadAssignments(name string, args []string) ([]workspace.Assignment, error) {
	inv, err := set.LoadInventory(args, &Gaps{}, &output.Outcome{})
	if err != nil {
		return nil, err
	}
	return Named(set.cmd, inv.Assignments, name, args)
}

// Named keeps the assignments with a name; all when it is empty.
func Named(cmd *cobra.Command, all []workspace.Assignment, name string, args []string) ([]workspace.Assignment, error) {
	if len(all) == 0 {
		return nil, NoneFound(cmd.Name(), escape.Count(len(args), "path"))
	}
	if name == "" {
		return all, nil
	}

	filter := workspace.FilterByName([]string{name}, nil)
	var names []string
	var out []workspace.Assignment
	for _, r := range all {
		names = append(names, workspace.NamesOf(r.Resource)...)
		if filter.IsNamed(r.Resource) {
			out = append(out, r)
		}
	}
	if len(out) == 0 {
		return nil, suggest.NoSuchName(name, names)
	}
	return out, nil
}

// LoadFile reads the assignments in the file that a flag names.
func LoadFile(ctx context.Context, c workspace.Config, name string) ([]workspace.Assignment, error) {
	c.ClusterFile = ""
	ws, err := workspace.Open(ctx, c)
	if err != nil {
		return nil, err
	}
	return ws.Assignments(ctx, []string{name})
}

// NoneFound tells that a command found no assignment, and what that is.
func NoneFound(command, where string) error {
	return hint.With(fmt.Errorf("%s: no assignment found in %s", command, where),
		"an assignment is a ClusterLoadAssignment: alone, in a cluster's load_assignment, or in a discovery response")
}
