package cli

import (
	"context"
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/xds"
)

// xdsServer is the management server that a run has chosen, from its arguments and flags.
type xdsServer struct {
	address   string // empty if the bootstrap is to name it
	bootstrap bootstrapFile
	discovery
}

// discovery is what contacting an address has shown about a management server.
type discovery struct {
	// found is what is at the address, if that was given without a scheme.
	found *source.Found
	// lacksAdminPages is set if the address is a URL that was first read as an Envoy.
	lacksAdminPages bool
}

// probedRef is a source with what contacting it has shown, if anything.
type probedRef struct {
	source.Ref
	discovery
}

// bootstrapFile is the file of --bootstrap.
type bootstrapFile struct {
	name      string
	text      []byte // kept once it has been read, because the file may be a pipe
	envoyText []byte // the text of the bootstrap, unless that is for gRPC
}

// givenServer returns the server of --server and --bootstrap.
func (f *xdsFlags) givenServer() xdsServer {
	return xdsServer{address: f.server, bootstrap: bootstrapFile{name: f.bootstrap}}
}

// serverOf returns the server that an xds:// source names. If it names none, --server or the bootstrap does.
// label begins an error in the address.
func (f *xdsFlags) serverOf(label string, ref probedRef) (xdsServer, error) {
	if ref.Address == "" && (source.IsKubernetes(f.server) || flagset.IsOnCommandLine(f.flags.Lookup("server"))) {
		return f.givenServer(), nil
	}
	if ref.Address != "" && !source.IsKubernetes(ref.Address) {
		if _, _, err := xds.ParseServer(ref.Address); err != nil {
			return xdsServer{}, exit.Usagef("%s: value %q: %w", label, source.RedactURL(ref.Address), err)
		}
	}
	return f.givenServer().at(ref), nil
}

// at returns the server at the address of a source, with the same bootstrap.
func (s xdsServer) at(ref probedRef) xdsServer {
	return xdsServer{address: ref.Address, bootstrap: s.bootstrap, discovery: ref.discovery}
}

// readBootstrap returns the bootstrap, which is empty if there is none. Even after an error, file keeps what was read.
func (s xdsServer) readBootstrap(ctx context.Context, env *console.Process) (b *xds.Bootstrap, file bootstrapFile, err error) {
	file = s.bootstrap
	name, data := file.name, file.text
	if name == "" && s.address == "" {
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
	if file.name != "" {
		file.text = data
	}
	b, err = xds.ReadBootstrap(data)
	if err != nil {
		return nil, file, fmt.Errorf("%s: %w", name, err)
	}
	if !b.GRPC {
		file.envoyText = data
	}
	return b, file, nil
}
