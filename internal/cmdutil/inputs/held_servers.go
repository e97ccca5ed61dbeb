package inputs

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/live/source"
)

// HeldServer is a control plane that waits for the other sources, because a proxy among them decides as whom it is asked.
type HeldServer struct {
	*source.Source
	Probed connect.ProbedRef
}

// WithHeldServers reads the control planes that were held back, as the run's proxy if it has one.
func (set *Set) WithHeldServers() *Set {
	p := set.findProxy()
	out := *set
	out.HeldServers = nil
	out.adoptVersion(p)
	if len(set.HeldServers) == 0 {
		return &out
	}

	out.Connection.Proxy = set.nodeToSend(p)
	out.Live = maps.Clone(set.Live)
	out.gaps = slices.Clone(set.gaps)
	sources := grouping.Map(set.HeldServers, func(s HeldServer) *source.Source { return s.Source })
	out.readEach(sources, func(say *connect.Remarks, i int, in *Live) error {
		return out.readServer(set.cmd.Context(), say, set.HeldServers[i].Probed, in)
	})
	return &out
}

// WithoutHeldServers leaves the control planes to a command that asks them itself.
func (set *Set) WithoutHeldServers() *Set {
	out := *set
	out.HeldServers = nil
	out.Names = set.namesWithoutServers()
	out.adoptVersion(set.findProxy())
	return &out
}

func (set *Set) namesWithoutServers() []string {
	return slices.DeleteFunc(slices.Clone(set.Names), func(name string) bool { return set.heldIndex(name) >= 0 })
}

// heldIndex returns the place of a source in HeldServers, or -1.
func (set *Set) heldIndex(name string) int {
	return slices.IndexFunc(set.HeldServers, func(s HeldServer) bool { return s.Name == name })
}
