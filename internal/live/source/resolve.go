package source

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// MaxConnections bounds the sources that are resolved or read at once.
const MaxConnections = 16

// Kind is what a source yields.
type Kind int

// The kinds.
const (
	Path         Kind = iota // a file, a directory or standard input
	Running                  // the pages of an Envoy, or the client status of a gRPC process
	ControlPlane             // the response of a management server
	Objects                  // the Kubernetes objects that istiod translates
	Slices                   // EndpointSlices
	Unidentified             // a loopback address without a scheme; see Identify
)

// Source is one thing to read. An argument that selects several pods yields a Source for each.
type Source struct {
	Ref
	Kind Kind
	// Name identifies the source in reports. It is the argument with its scheme and without the query of a URL, or the
	// address of a pod.
	Name   string
	Client *Client // set for Running, unless Err is
	// Notes say what the argument also names but was left out. Of an argument's sources, the first has them.
	Notes diag.Notes
	Err   error // why the argument could not be resolved

	cluster Cluster
}

// ReadObjects returns the JSON List of an Objects or Slices source, and notes about what it lacks.
func (s *Source) ReadObjects(ctx context.Context) (data []byte, notes diag.Notes, err error) {
	if s.Kind == Slices {
		data, err = s.cluster.EndpointSlices(ctx, s.Address)
		return data, nil, err
	}
	return s.cluster.Objects(ctx, s.Address)
}

// Cluster answers for k8s:// addresses, and begins its errors with the address. It is an interface so that users of this
// package need not link client-go.
type Cluster interface {
	// Proxies returns a copy of template for each proxy, at least one, and notes about the pods that it skipped.
	Proxies(ctx context.Context, address string, template Client) ([]*Client, diag.Notes, error)
	Objects(ctx context.Context, address string) (data []byte, notes diag.Notes, err error)
	EndpointSlices(ctx context.Context, address string) ([]byte, error)
}

// ErrObjectsAsProxy is the error for k8s://NAMESPACE?objects in the place of a proxy.
var ErrObjectsAsProxy error = outcome.ArgumentError{Err: hint.Errorf("objects are not a proxy; they are input for 'edsctl validate --workload'")}

// PodsAs says what a k8s:// argument stands for, unless it asks for objects.
type PodsAs int

// The meanings of a k8s:// argument.
const (
	EachProxy      PodsAs = iota // a source for each proxy
	FirstProxy                   // one proxy under the name of the argument; like kubectl, prefer a pod that is ready
	EndpointSlices               // the endpoints of Services
)

// Resolver turns arguments into sources. It lists pods, but connects to no proxy and no control plane.
type Resolver struct {
	// NewClient returns a client with the security, credentials and limits for an address. The resolver fills in the rest.
	NewClient func(address string) (Client, error)
	Cluster   Cluster
	Pods      PodsAs
	// BareAddresses makes HOST:PORT and unix:PATH name an admin interface, unless a file has that name. Otherwise only
	// a loopback address is a source, because the arguments may be the names of a stranger's files.
	BareAddresses bool
}

// Resolve returns the sources in the order of the arguments. One that several arguments name is returned once, because
// it would otherwise be read twice and count twice.
func (r Resolver) Resolve(ctx context.Context, args ...string) []*Source {
	found := make([][]*Source, len(args))
	parallel.For(len(args), MaxConnections, func(i int) { found[i] = r.resolve(ctx, args[i]) })
	var sources []*Source
	byName := map[string]*Source{}
	for _, s := range slices.Concat(found...) {
		switch first := byName[s.Name]; {
		case first == nil:
			byName[s.Name] = s
			sources = append(sources, s)
		case s.mayBePolled() && Query(first.Arg) != Query(s.Arg): // reports could not tell them apart
			err := fmt.Errorf("%s: two sources cannot differ only in their query", RedactURL(s.Arg))
			first.Err = outcome.ArgumentError{Err: hint.With(err, "save one of them with 'edsctl fetch --with-clusters', and pass that file")}
		case first.Arg != s.Arg:
			first.Notes = append(first.Notes, s.Notes...)
		}
	}
	return sources
}

func (r Resolver) resolve(ctx context.Context, arg string) []*Source {
	ref, isLive := Parse(arg)
	s := &Source{Ref: ref, Name: WithoutQuery(arg), cluster: r.Cluster}
	switch {
	case !isLive && r.BareAddresses && IsBareAddress(arg):
		address, names := cutNames(arg)
		s.Ref = Ref{Arg: arg, Scheme: Admin, Address: address, Names: SplitNames(names), Bare: true}
		s.Name = string(Admin) + arg
		return r.running(ctx, s, "source")
	case !isLive && !r.BareAddresses && isLoopbackSource(arg):
		s.Ref, _ = ParseBare(arg)
		s.Kind = Unidentified
	case !isLive && IsBareAddress(arg): // it may as well be FILE:LINE, so it is not contacted
		s.Arg = arg
		s.Err = hint.With(fmt.Errorf("%s: no such file or directory", RedactURL(arg)), SchemeHints(arg)...)
	case !isLive:
		s.Arg = arg
	case ref.Scheme == XDS:
		s.Kind = ControlPlane
	case ref.Scheme == Kubernetes && r.Pods == EndpointSlices:
		s.Kind = Slices
	case ref.asksForObjects():
		s.Kind = Objects
	default:
		return r.running(ctx, s, string(ref.Scheme))
	}
	return []*Source{s}
}

// isLoopbackSource reports whether an argument is a loopback address, and neither it nor that address is the name of a file.
func isLoopbackSource(arg string) bool {
	ref, isBare := ParseBare(arg)
	return isBare && ref.IsLoopback() && IsBareAddress(ref.Address)
}

// ResolveFlag returns the one client that the value of a flag such as --admin names.
func (r Resolver) ResolveFlag(ctx context.Context, flag string, scheme Scheme, address string, names []string) *Source {
	r.Pods = FirstProxy
	ref := Ref{Arg: address, Scheme: scheme, Address: address, Names: names}
	return r.running(ctx, &Source{Ref: ref, Name: WithoutQuery(address)}, flag)[0]
}

// running returns at least one source for the clients that s names. label begins an error in the address.
func (r Resolver) running(ctx context.Context, s *Source, label string) []*Source {
	s.Kind = Running
	clients, skipped, err := r.clients(ctx, s, label)
	if err != nil {
		s.Err = err
		return []*Source{s}
	}
	if s.Scheme == Kubernetes {
		s.Scheme = Admin // of each pod
	}
	s.Names = clients[0].Names
	if r.Pods == FirstProxy {
		s.Client = clients[0]
		if len(clients) > 1 {
			const format = "it has %d proxies; reading only %s ('edsctl status' compares them all)"
			s.Notes.Add(diag.Note{Code: "first-proxy", Text: fmt.Sprintf(format, len(clients), s.Client.Dial.Target)})
		}
		return []*Source{s}
	}
	sources := make([]*Source, len(clients))
	for i, c := range clients {
		sources[i] = &Source{Ref: s.Ref, Kind: Running, Name: c.Name, Client: c}
	}
	sources[0].Notes = skipped
	return sources
}

func (r Resolver) clients(ctx context.Context, s *Source, label string) (clients []*Client, skipped diag.Notes, err error) {
	c, err := r.NewClient(s.Address)
	if err != nil {
		return nil, nil, err
	}
	c.Name, c.Kind, c.Names = s.Name, diag.Envoy, s.Names
	if s.Scheme == CSDS {
		c.Kind = diag.GRPC
	}
	if IsKubernetes(s.Address) {
		return r.Cluster.Proxies(ctx, s.Address, c)
	}
	if err := setTarget(&c.Dial, s.Address); err != nil {
		return nil, nil, outcome.ArgumentError{Err: fmt.Errorf("%s: value %q: %w", label, RedactURL(s.Address), err)}
	}
	return []*Client{&c}, nil, nil
}

// setTarget points d at the address of a client.
func setTarget(d *xds.Dial, address string) error {
	if address == "" {
		return errors.New("must be HOST:PORT, a URL or unix:PATH")
	}
	target, _, err := xds.ParseServer(address)
	if err != nil {
		return err
	}
	d.Target = target
	if u, err := url.Parse(address); err == nil && isHTTP(address) {
		d.Path = strings.TrimRight(u.EscapedPath(), "/")
		for _, page := range []string{"/config_dump", "/clusters"} { // a URL copied from the browser
			d.Path = strings.TrimSuffix(d.Path, page)
		}
	}
	return nil
}
