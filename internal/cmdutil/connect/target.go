package connect

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// target returns the address to connect to, or "" if nothing names one. replicas are those of the bootstrap's server.
func (f *Flags) target(ctx context.Context, say *Remarks, server Server, b *xds.Bootstrap, replicas []string) (string, error) {
	switch {
	case server.Address == "" && len(replicas) > 1:
		return f.chooseReplica(ctx, say, replicas), nil
	case server.Address == "":
		return withoutLocalResolver(b.Target), nil
	case source.IsKubernetes(server.Address):
		return server.Address, nil
	}

	target, _, err := xds.ParseServer(server.Address)
	if err != nil {
		return "", exit.Usagef("--server: value %q: %w", source.RedactURL(server.Address), err)
	}
	return withoutLocalResolver(target), nil
}

// withoutLocalResolver turns dns:///localhost:PORT into localhost:PORT, which gRPC resolves alike, and which probes and REST can use too.
func withoutLocalResolver(target string) string {
	if address := strings.TrimPrefix(target, "dns:///"); (source.Ref{Address: address}).IsLoopback() {
		return address
	}
	return target
}

// chooseReplica returns the first address that can be reached. If none can, the request to the first explains why.
func (f *Flags) chooseReplica(ctx context.Context, say *Remarks, replicas []string) string {
	i := source.FirstReachable(ctx, replicas, f.connectTimeout)
	switch {
	case i < 0:
		say.Note("none of the control plane's addresses can be reached: " + phrase.List(replicas, phrase.Few))
		return replicas[0]
	case i > 0:
		say.Note(fmt.Sprintf("using the control plane at %s, because %s cannot be reached", replicas[i], phrase.List(replicas[:i], phrase.Few)))
	}
	return replicas[i]
}

// noServerError says how to name a server. notes are those about the bootstrap, and names were taken for assignments.
func (f *Flags) noServerError(notes, names []string) error {
	for _, name := range names {
		address, _, _ := strings.Cut(name, "/")
		if host := strings.Trim(address, "[]"); host == "localhost" || net.ParseIP(host) != nil {
			return hint.With(fmt.Errorf("%s: the port is missing", address), "write "+net.JoinHostPort(host, "PORT"))
		}
	}

	how := "name it in the argument: xds://HOST:PORT"
	if f.bootstrap != "" {
		return hint.With(fmt.Errorf("no management server found in %s", f.bootstrap), append(notes, how)...)
	}

	err := errors.New("no server given")
	if f.FlagSet.NArg() == 0 {
		err = exit.WithUsage(err)
	}
	return hint.With(err, how+", or give an Envoy or gRPC bootstrap with --bootstrap FILE")
}
