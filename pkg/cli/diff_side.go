package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/source"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
)

// loadSide loads one side. Files may hold routes and no assignment.
func (o *diffOptions) loadSide(cmd *cobra.Command, env *Env, arg string) ([]workspace.Assignment, error) {
	inv, err := o.loadInventory(cmd, env, []string{arg})
	if err != nil {
		return nil, err
	}
	o.proxies = inv.Proxies()
	if slices.ContainsFunc(o.proxies, (*workspace.Proxy).HasRoutes) {
		return inv.Assignments, nil
	}
	return named(cmd, inv.Assignments, "", []string{arg})
}

// narrowToNames handles a live side that was given names. It returns the other side's assignments with those names, or all
// if there are none.
//
// A cluster that was looked up for such a side is context. If it balances like the other side's, it is dropped in favour
// of that one, so that differences such as the cluster type are not reported.
func narrowToNames(arg string, side, other []workspace.Assignment) []workspace.Assignment {
	ref, _ := source.Parse(arg)
	named := slices.DeleteFunc(slices.Clone(other), func(a workspace.Assignment) bool { return !slices.ContainsFunc(ref.Names, a.HasName) })
	if len(named) == 0 {
		named = other
	}
	if ref.Scheme == source.Admin || len(ref.Names) == 0 {
		return named
	}
	for _, a := range side {
		if a.Cluster != nil && slices.ContainsFunc(named, func(b workspace.Assignment) bool {
			return (a.Name == b.Name || len(named) == 1) && b.Cluster != nil && source.BalanceAlike(a.Cluster.Message, b.Cluster.Message)
		}) {
			a.Cluster = nil
		}
	}
	return named
}
