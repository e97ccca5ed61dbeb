package why

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// addAccessFlags gives the commands that read a live source again the flags with which this run has reached it.
func addAccessFlags(gaps []diagnose.Gap, set *inputs.Set) {
	addresses := map[string]bool{}
	for name, in := range set.Live {
		addresses[name] = true
		if in.Kind == source.Running {
			addresses[source.WithoutNames(in.Arg, in.Names)] = true
		}
	}

	isLive := func(word string) bool { return addresses[strings.Trim(word, "'")] }
	for i, gap := range gaps {
		words := strings.Fields(gap.Command)
		if !strings.HasPrefix(gap.Command, "edsctl why ") || !slices.ContainsFunc(words, isLive) {
			continue
		}

		flags := set.Connection.AccessFlags()
		if set.Connection.BesideControlPlane || slices.ContainsFunc(words, source.IsControlPlane) {
			// Beside a control plane, credentials are for that server, so repeating them would send them elsewhere.
			flags = flagset.TypedFlags(set.Connection.FlagSet, "kubeconfig", "context")
		}
		if len(flags) > 0 {
			gaps[i].Command += " " + cmdline.Join(flags)
		}
	}
}
