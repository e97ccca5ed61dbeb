package inputs

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/selector"
)

// CompleteNames completes the names of the assignments in the files that are named so far. It works on what it can
// read and is silent about the rest.
func CompleteNames(env *console.Process) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		ws, err := workspace.Open(cmd.Context(), workspace.Config{Input: input.Options{Stdin: env.Stdin}})
		if err != nil {
			return nil, cobra.ShellCompDirectiveError
		}
		files, _ := ws.Find(cmd.Context(), args)
		seen := map[string]bool{}
		for _, file := range files {
			if file.Name == input.Stdin {
				continue // it would wait for the user
			}
			for _, r := range ws.Read(cmd.Context(), file).Resources {
				if strings.HasPrefix(r.Name, prefix) {
					seen[r.Name] = true
				}
			}
		}
		return flagset.Completions(slices.Sorted(maps.Keys(seen))), cobra.ShellCompDirectiveNoFileComp
	}
}

// completionTime limits the reading of files while the shell waits.
const completionTime = 2 * time.Second

// SelectorCompletions completes a selector from the files among the paths. It contacts no live source.
func SelectorCompletions(cmd *cobra.Command, env *console.Process, paths []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(paths) == 0 {
		paths = []string{"."}
	}
	paths = slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return path == "-" }) // it would wait for the user
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTime)
	defer cancel()
	name, _ := cmd.Flags().GetString("name")
	var assignments []*endpointv3.ClusterLoadAssignment
	config := workspace.Config{Input: input.Options{Stdin: env.Stdin}}
	for _, a := range assignmentsIn(ctx, config, paths) {
		if name != "" && !a.HasName(name) {
			continue
		}
		cluster := a.Name
		if a.Cluster != nil {
			cluster = a.Cluster.Message.GetName()
		}
		assignments = append(assignments, selector.InCluster(a.Assignment, cluster))
	}
	out := selector.Complete(prefix, assignments...)
	if slices.ContainsFunc(out, func(term string) bool { return strings.HasSuffix(term, "=") }) {
		return out, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}
