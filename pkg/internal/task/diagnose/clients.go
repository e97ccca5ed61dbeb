package diagnose

import (
	"cmp"
	"context"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// RunForClients is Run for each client that the profiles of the files name, in place of q.Client.
func RunForClients(ctx context.Context, config workspace.Config, args []string, q Question) (*Report, error) {
	run := func(client diag.Client) (*Report, error) {
		q.Client = client
		return runWithServers(ctx, onlyFor(client, config), args, q)
	}
	clients := clientsOf(ctx, config, args, q)
	if slices.Equal(clients, []diag.Client{diag.GRPC}) {
		return run(diag.GRPC)
	}
	envoy, err := run(diag.Envoy)
	if envoy != nil && envoy.hasClientStatus {
		return run(diag.GRPC)
	}
	if envoy != nil && envoy.hasAPIListeners && len(clients) == 1 {
		gap := Gap{"what gRPC clients make of the API listeners, because the input was judged for Envoy", "edsctl why --client grpc ..."}
		envoy.Unchecked = slices.Insert(envoy.Unchecked, 0, gap)
	}
	if envoy == nil || len(clients) == 1 || envoy.Checked.Proxies > 0 { // gRPC is not given what an Envoy holds
		return envoy, err
	}
	grpc, grpcErr := run(diag.GRPC)
	err = cmp.Or(err, grpcErr) // both have read the same input
	if grpc == nil {
		return envoy, err
	}
	envoy.keepFilesFor(diag.Envoy, config)
	grpc.keepFilesFor(diag.GRPC, config)
	return joinReports(envoy, grpc), err
}

// clientsOf returns the clients that the inputs are for. A running gRPC process or a sidecar settles a choice of both.
func clientsOf(ctx context.Context, config workspace.Config, args []string, q Question) []diag.Client {
	var clients []diag.Client
	inputs, _ := config.Find(ctx, args) // Run reports the error
	for _, in := range inputs {
		clients = union(clients, clientsFor(config, in.Name))
	}
	if len(clients) == 0 {
		clients = config.Profile.Validation.Clients
	}
	if len(clients) == 1 {
		return clients
	}
	for _, c := range q.Live {
		if c != nil && c.Kind == diag.GRPC {
			return []diag.Client{diag.GRPC}
		}
	}
	if config.Istio != nil {
		return []diag.Client{diag.Envoy}
	}
	return clients
}

func clientsFor(config workspace.Config, file string) []diag.Client {
	if config.ProfileFor == nil {
		return config.Profile.Validation.Clients
	}
	return config.ProfileFor(file).Validation.Clients
}

// onlyFor makes a workspace validate for one client, because the severity of a finding is that for the worst affected one.
func onlyFor(client diag.Client, config workspace.Config) workspace.Config {
	config.Profile.Validation.Clients = []diag.Client{client}
	if profileFor := config.ProfileFor; profileFor != nil {
		config.ProfileFor = func(name string) workspace.Profile {
			p := profileFor(name)
			p.Validation.Clients = []diag.Client{client}
			return p
		}
	}
	return config
}

// keepFilesFor removes the causes whose evidence is all in files that are not for a client.
func (r *Report) keepFilesFor(client diag.Client, config workspace.Config) {
	r.Causes = slices.DeleteFunc(r.Causes, func(c *Cause) bool {
		inFiles := slices.DeleteFunc(slices.Clone(c.Evidence), func(e Evidence) bool { return e.File == "" })
		isForClient := func(e Evidence) bool { return slices.Contains(clientsFor(config, e.File), client) }
		return len(inFiles) > 0 && !slices.ContainsFunc(inFiles, isForClient)
	})
}

// joinReports lists a cause that both clients have once, and names the client in the others.
func joinReports(envoy, grpc *Report) *Report {
	type identity struct {
		effect  Effect
		message string
	}
	clients := map[identity]int{}
	for _, c := range slices.Concat(envoy.Causes, grpc.Causes) {
		clients[identity{c.Effect, c.Message}]++
	}
	isShared := func(c *Cause) bool { return clients[identity{c.Effect, c.Message}] > 1 }
	grpc.Causes = slices.DeleteFunc(grpc.Causes, isShared)
	for name, causes := range map[string][]*Cause{"Envoy": envoy.Causes, "gRPC": grpc.Causes} {
		for _, c := range causes {
			if !isShared(c) && !c.verdict { // a verdict names its client
				c.Message = "with " + name + ", " + c.Message
			}
		}
	}
	joined := *envoy
	joined.Causes = append(envoy.Causes, grpc.Causes...)
	slices.SortStableFunc(joined.Causes, func(a, b *Cause) int { return a.Effect.rank() - b.Effect.rank() })
	joined.Unchecked = union(envoy.Unchecked, grpc.Unchecked)
	for _, n := range grpc.notes {
		joined.insertNote(len(joined.Notes), n)
	}
	return &joined
}

// union returns a, followed by the elements of b that it lacks.
func union[T comparable](a, b []T) []T {
	for _, item := range b {
		if !slices.Contains(a, item) {
			a = append(a, item)
		}
	}
	return a
}
