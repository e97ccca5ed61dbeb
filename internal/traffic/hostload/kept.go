package hostload

import (
	"cmp"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// KeptNote qualifies the shares of a cluster that still has removed hosts.
var KeptNote = diag.Note{Code: "hosts-kept", Text: "these shares apply while the removed hosts pass their health checks"}

// ShowKept replaces Envoy's traffic in a comparison with that of the running version, which still has the kept hosts. It
// returns the former traffic, which applies once they have stopped, or nil if it replaced nothing.
func (u *Update) ShowKept(r *diff.Result, old *eds.Resource, before, after *simulate.Options) (settled []diff.Traffic, err error) {
	i := slices.IndexFunc(r.Traffic, acceptedByEnvoy)
	if i < 0 || len(u.Kept) == 0 {
		return nil, nil
	}
	running := *r
	running.Traffic = nil
	if err := running.Impact(diff.Pair{Old: old, New: u.Running}, diag.Envoy, before, WithoutValidation(after)); err != nil {
		return nil, err
	}
	t := running.Traffic[0]
	if !acceptedByEnvoy(t) {
		return nil, nil
	}
	t.Notes = append(slices.Clone(r.Traffic[i].Notes), KeptNote)
	addKeptShares(&t, len(u.Kept))
	settled = slices.Clone(r.Traffic)
	r.Traffic[i] = t
	return settled, nil
}

func acceptedByEnvoy(t diff.Traffic) bool {
	return t.Client == diag.Envoy.String() && t.NewVerdict == diag.Accept
}

// addKeptShares corrects the rows of the kept hosts, which the comparison takes for removed. They are the last endpoints.
func addKeptShares(t *diff.Traffic, kept int) {
	hosts := map[string]simulate.Endpoint{}
	for _, e := range t.After.Endpoints[max(0, len(t.After.Endpoints)-kept):] {
		hosts[e.Address] = e
	}
	for i := range t.Endpoints {
		row := &t.Endpoints[i]
		host := hosts[row.Address]
		if host.BusyShare > 0 || row.Busy != (diff.Shift{}) {
			row.Busy = row.UnderLoad()
			row.Busy.After += host.ShareUnderLoad()
			row.Busy.Delta += host.ShareUnderLoad()
		}
		row.After += host.Share
		row.Delta += host.Share
		if t.Others.Count > 0 {
			t.Others.Delta -= host.Share
		}
	}
	slices.SortStableFunc(t.Endpoints, func(a, b diff.EndpointShift) int { return cmp.Compare(math.Abs(b.Delta), math.Abs(a.Delta)) })
}
