package connect

import (
	"context"
	"fmt"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// Server is the management server that a run has chosen, from its arguments and flags.
type Server struct {
	Address   string // empty if the bootstrap is to name it
	Bootstrap bootstrapFile
	query     string // of a URL; see source.Query
	discovery
}

// discovery is what contacting an address has shown about a management server.
type discovery struct {
	// found is what is at the address, if that was given without a scheme.
	found *source.Found
	// lacksAdminPages is set if the address is a URL that was first read as an Envoy.
	lacksAdminPages bool
}

// ProbedRef is a source with what contacting it has shown, if anything.
type ProbedRef struct {
	source.Ref
	discovery
}

// bootstrapFile is the file of --bootstrap.
type bootstrapFile struct {
	Name      string
	text      []byte // kept once it has been read, because the file may be a pipe
	EnvoyText []byte // the text of the bootstrap, unless that is for gRPC
}

// GivenServer returns the server of --server and --bootstrap.
func (f *Flags) GivenServer() Server {
	return Server{Address: f.server, Bootstrap: bootstrapFile{Name: f.bootstrap}, query: source.Query(f.server)}
}

// ServerOf returns the server that an xds:// source names. If it names none, --server or the bootstrap does.
// label begins an error in the address.
func (f *Flags) ServerOf(label string, ref ProbedRef) (Server, error) {
	if ref.Address == "" && (source.IsKubernetes(f.server) || flagset.IsOnCommandLine(f.FlagSet.Lookup("server"))) {
		return f.GivenServer(), nil
	}
	if ref.Address != "" && !source.IsKubernetes(ref.Address) {
		if _, _, err := xds.ParseServer(ref.Address); err != nil {
			return Server{}, exit.Usagef("%s: value %q: %w", label, source.RedactURL(ref.Address), err)
		}
	}
	return f.GivenServer().At(ref), nil
}

// At returns the server at the address of a source, with the same bootstrap.
func (s Server) At(ref ProbedRef) Server {
	return Server{Address: ref.Address, Bootstrap: s.Bootstrap, query: source.Query(ref.Arg), discovery: ref.discovery}
}

// ReadBootstrap returns the bootstrap, which is empty if there is none. Even after an error, file keeps what was read.
func (s Server) ReadBootstrap(ctx context.Context, env *console.Process) (b *xds.Bootstrap, file bootstrapFile, err error) {
	file = s.Bootstrap
	name, data := file.Name, file.text
	if name == "" && s.Address == "" {
		name = env.Getenv("GRPC_XDS_BOOTSTRAP")
		if text := env.Getenv("GRPC_XDS_BOOTSTRAP_CONFIG"); name == "" && text != "" {
			name, data = "GRPC_XDS_BOOTSTRAP_CONFIG", []byte(text)
		}
	}
	if name == "" {
		return &xds.Bootstrap{}, file, nil
	}
	if data == nil {
		if data, err = flagset.NewFlagFiles(flagset.MaxBootstrap).Read(ctx, name); err != nil {
			return nil, file, fmt.Errorf("read the bootstrap: %s: %w", name, err)
		}
	}
	if file.Name != "" {
		file.text = data
	}
	b, err = xds.ReadBootstrap(data)
	if err != nil {
		return nil, file, fmt.Errorf("%s: %w", name, err)
	}
	if !b.GRPC {
		file.EnvoyText = data
	}
	return b, file, nil
}
