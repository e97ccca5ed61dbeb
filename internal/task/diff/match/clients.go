package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// A change is judged for the clients of both sides. Otherwise, removing an API listener would also remove the client that needs it.

// ClientsOfProxies returns the clients of both versions of a proxy.
func ClientsOfProxies(p ProxyPair) (clients []diag.Client) {
	for _, version := range []*side.Proxy{p.Old, p.New} {
		if version != nil {
			clients = workspace.JoinClients(clients, version.Clients)
		}
	}
	return clients
}

// ClientsOfFiles returns the clients of both versions of some files.
func ClientsOfFiles(pairs ...result.FilePair) (clients []diag.Client) {
	for _, p := range pairs {
		clients = workspace.JoinClients(clients, workspace.ClientsOf(p.Old, p.New))
	}
	return clients
}

// Clients returns the clients of both versions.
func (u *Update) Clients() (clients []diag.Client) {
	for _, a := range []*workspace.Assignment{u.OldUse, u.NewUse} {
		if a != nil {
			clients = workspace.JoinClients(clients, a.Validation.Clients)
		}
	}
	return clients
}

// IncludesEnvoy reports whether Envoy is among some clients.
func IncludesEnvoy(clients []diag.Client) bool { return slices.Contains(clients, diag.Envoy) }
