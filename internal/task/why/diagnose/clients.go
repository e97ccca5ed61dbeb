package diagnose

import (
	"cmp"
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// RunForClients diagnoses the inputs for each client that they are for, in place of q.Client.
func RunForClients(ctx context.Context, config workspace.Config, args []string, q Question) (*Report, error) {
	in := openInputs(ctx, config, args)
	if in.inv == nil {
		return nil, in.err
	}

	if i := slices.IndexFunc(in.inv.Files, (*workspace.File).IsClientStatus); i >= 0 {
		libraries := in.inv.Files[i].Profile.Validation.Libraries // the other inputs are what that client gets
		config = withProfiles(config, func(p *workspace.Profile) { p.Validation.Libraries = libraries })
		if in = openInputs(ctx, config, args); in.inv == nil {
			return nil, in.err
		}
	}

	selected := in.clients(config)
	run := func(client diag.Client) (*Report, error) {
		q.Client = client
		own := onlyFor(client, config)
		if slices.Equal(selected, []diag.Client{client}) {
			return runWithServers(ctx, own, in, q)
		}
		return runWithServers(ctx, own, openInputs(ctx, own, args), q)
	}
	report, err := runEach(narrowClients(selected, config, q), in.inv, run)
	if report != nil && !report.hasClientStatus {
		for i, note := range workspace.ClientNotes(in.inv.Files...) {
			report.insertNote(i, note)
		}
	}
	return report, err
}

// runEach joins the reports for some clients.
func runEach(clients []diag.Client, inv *workspace.Inventory, run func(diag.Client) (*Report, error)) (*Report, error) {
	if coverage.OnlyGRPC(clients) {
		return run(diag.GRPC)
	}

	envoy, err := run(diag.Envoy)
	if envoy != nil && envoy.hasClientStatus {
		return run(diag.GRPC)
	}
	if envoy == nil || len(clients) == 1 || envoy.Checked.Proxies > 0 { // gRPC is not given what an Envoy holds
		return envoy, err
	}

	grpc, grpcErr := run(diag.GRPC)
	err = cmp.Or(err, grpcErr) // both have read the same input
	if grpc == nil {
		return envoy, err
	}
	byFile := workspace.ClientsByFile(inv.Files)
	envoy.keepFilesFor(diag.Envoy, byFile)
	grpc.keepFilesFor(diag.GRPC, byFile)
	return joinReports(envoy, grpc), err
}

// clients returns those of the inputs that have configuration, or else those of any input.
func (in *inputs) clients(config workspace.Config) []diag.Client {
	configured := slices.DeleteFunc(slices.Clone(in.inv.Files), func(f *workspace.File) bool {
		return f.Log != nil || len(f.Resources)+len(f.Configs) == 0
	})
	switch {
	case len(configured) > 0:
		clients := workspace.ClientsOf(configured...)
		for _, ofFile := range workspace.ClientsByFile(configured) {
			clients = workspace.JoinClients(clients, ofFile)
		}
		return clients
	case len(in.inv.Files) > 0:
		return workspace.ClientsOf(in.inv.Files...)
	}
	return config.Profile.Validation.Clients
}

// narrowClients lets a running gRPC process or a sidecar settle a choice of both clients.
func narrowClients(clients []diag.Client, config workspace.Config, q Question) []diag.Client {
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

// onlyFor makes a workspace validate for one client, because the severity of a finding is that for the worst affected one.
func onlyFor(client diag.Client, config workspace.Config) workspace.Config {
	return withProfiles(config, func(p *workspace.Profile) {
		p.Validation.Clients = []diag.Client{client}
		p.HasDefaultClient = false
	})
}

// withProfiles changes the profile of every file.
func withProfiles(config workspace.Config, change func(*workspace.Profile)) workspace.Config {
	change(&config.Profile)
	if profileFor := config.ProfileFor; profileFor != nil {
		config.ProfileFor = func(name string) workspace.Profile {
			p := profileFor(name)
			change(&p)
			return p
		}
	}
	return config
}

// keepFilesFor removes the causes whose evidence is all in files that are not for a client.
func (r *Report) keepFilesFor(client diag.Client, byFile map[string][]diag.Client) {
	r.Causes = slices.DeleteFunc(r.Causes, func(c *Cause) bool {
		inFiles := slices.DeleteFunc(slices.Clone(c.Evidence), func(e Evidence) bool { return e.File == "" })
		isForClient := func(e Evidence) bool { return byFile[e.File] == nil || slices.Contains(byFile[e.File], client) }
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
	joined.Unchecked = grouping.Union(envoy.Unchecked, grpc.Unchecked)
	for _, n := range grpc.Notes {
		joined.insertNote(len(joined.Notes), n)
	}
	return &joined
}
