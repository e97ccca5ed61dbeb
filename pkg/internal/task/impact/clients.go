package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// A change is judged for the clients of both sides. Otherwise, removing an API listener would also remove the client that needs it.

func (u *assignmentPair) clients() (clients []diag.Client) {
	for _, a := range []*workspace.Assignment{u.was, u.now} {
		if a != nil {
			clients = workspace.JoinClients(clients, a.Validation.Clients)
		}
	}
	return clients
}

func clientsOfProxies(p proxyPair) (clients []diag.Client) {
	for _, version := range []*proxy{p.Old, p.New} {
		if version != nil {
			clients = workspace.JoinClients(clients, version.clients)
		}
	}
	return clients
}

func clientsOfFiles(pairs ...filePair) (clients []diag.Client) {
	for _, p := range pairs {
		clients = workspace.JoinClients(clients, workspace.ClientsOf(p.Old, p.New))
	}
	return clients
}

func includesEnvoy(clients []diag.Client) bool { return slices.Contains(clients, diag.Envoy) }

// clientNotes explain the clients that the directories of the changed files have chosen.
func (c *comparison) clientNotes() diag.Notes {
	var files []*workspace.File
	for _, p := range c.files.changed {
		if p.New != nil && len(workspace.ClientNotes(p.New)) > 0 {
			files = append(files, p.New)
		} else if p.Old != nil {
			files = append(files, p.Old)
		}
	}
	return c.now.CheckedClientNotes(files)
}
