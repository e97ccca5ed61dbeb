package workspace

import (
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/project/applied"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// IsClientStatus reports whether the file is the status of a gRPC process, live or saved.
func (f *File) IsClientStatus() bool {
	state := f.State()
	return state != nil && state.IsGRPC
}

// completeClientStatus gives a saved status what a live one has: gRPC as its client, and a problem for each listener that it
// holds but cannot use. Either is judged as its own library.
func (f *File) completeClientStatus() {
	if !f.IsClientStatus() {
		return
	}

	f.Profile.Validation.Libraries = grpclib.OfUserAgent(f.State().UserAgent)
	if f.Profile.HasDefaultClient {
		f.Profile.Validation.Clients = []diag.Client{diag.GRPC}
		f.Profile.HasDefaultClient = false
	}
	for _, l := range f.Listeners() {
		if served.LacksAPIListener(l.Message) {
			missing := served.Missing{Type: served.Listeners, Name: l.Message.GetName(), NotAPI: true}
			f.Configs = append(f.Configs, missing.Config(f.Name))
		}
	}
}

// checkGRPCRouting has the API listeners and routes of a linked dump or snapshot validated, if gRPC is its only client.
func (f *File) checkGRPCRouting() {
	clients := f.Profile.Validation.Clients
	if !coverage.OnlyGRPC(clients) {
		return
	}

	for _, c := range f.Configs {
		isCompletedByController := f.isManifest && !c.Entry.Embedded
		if !c.Unchecked || isCompletedByController {
			continue
		}
		switch m := c.Message.(type) {
		case *listenerv3.Listener:
			c.Unchecked = m.GetApiListener() == nil
		case *routev3.RouteConfiguration:
			c.Unchecked = !route.IsForGRPC(m, f.Deployments.OfConfig(c), clients)
		}
	}
}

// factsAbout returns the entries for those facts about a running client that concern some names, and notes on the others. There
// are none if the client has none of the names and no fact says why, because a misspelt name must remain an error.
func (f *File) factsAbout(names []string) (entries []*eds.Config, _ diag.Notes) {
	subjects := applied.Subjects(names, f.Resources)
	var leftOut []*admindump.Fact
	for _, c := range f.Configs {
		switch {
		case c.Fact == nil:
		case c.Fact.Concerns(subjects):
			entries = append(entries, c)
		default:
			leftOut = append(leftOut, c.Fact)
		}
	}

	isHeld := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return slices.ContainsFunc(names, r.HasName) })
	isExplained := slices.ContainsFunc(entries, func(c *eds.Config) bool { return c.Fact.IsGRPC() || c.Fact.Code == admindump.NotReceived })
	if !isHeld && !isExplained {
		return nil, nil
	}
	return entries, admindump.NotesOnLeftOut(f.Name, leftOut)
}
