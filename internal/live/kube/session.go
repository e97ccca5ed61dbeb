package kube

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Session answers for the k8s:// arguments of one run. It implements source.Cluster and is safe for concurrent use.
type Session struct {
	open func() (*Cluster, error)
}

// NewSession returns a session that reads the kubeconfig when it is first needed.
func NewSession(config Config) *Session {
	return &Session{open: sync.OnceValues(func() (*Cluster, error) { return Open(config) })}
}

// with calls f with the cluster and the parsed address. Errors begin with the address.
func (s *Session) with(address string, f func(*Cluster, Ref) error) error {
	ref, err := Parse(address)
	if err != nil {
		return outcome.ArgumentError{Err: err}
	}
	cluster, err := s.open()
	if err == nil {
		err = f(cluster, ref)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", address, err)
	}
	return nil
}

// Proxies implements source.Cluster.
func (s *Session) Proxies(ctx context.Context, address string, template source.Client) ([]*source.Client, diag.Notes, error) {
	var clients []*source.Client
	var notes diag.Notes
	err := s.with(address, func(c *Cluster, ref Ref) (err error) {
		if ref.Objects {
			return source.ErrObjectsAsProxy
		}
		clients, notes, err = c.Proxies(ctx, ref, template)
		return err
	})
	return clients, notes, err
}

// Objects implements source.Cluster.
func (s *Session) Objects(ctx context.Context, address string) (data []byte, notes diag.Notes, err error) {
	err = s.with(address, func(c *Cluster, ref Ref) (err error) {
		data, notes, err = c.Objects(ctx, ref.Namespace)
		return err
	})
	return data, notes, err
}

// EndpointSlices implements source.Cluster.
func (s *Session) EndpointSlices(ctx context.Context, address string) (data []byte, err error) {
	err = s.with(address, func(c *Cluster, ref Ref) (err error) {
		if !ref.SelectsSlices() {
			const forms = "k8s://NAMESPACE, k8s://NAMESPACE/service/NAME or k8s://NAMESPACE?selector=LABELS"
			return outcome.ArgumentError{Err: errors.New("for EndpointSlices, use " + forms)}
		}
		data, err = c.EndpointSlices(ctx, ref)
		return err
	})
	return data, err
}

// Routes returns the Gateway API routes of one kind in the namespace of the address, as a JSON List.
func (s *Session) Routes(ctx context.Context, address, kind string) (data []byte, err error) {
	err = s.with(address, func(c *Cluster, ref Ref) error {
		versions := slices.Concat(gateway, experimental[1:])
		items, err := c.query(ctx, query{kind, strings.ToLower(kind) + "s", versions, ref.Namespace, ""})
		if err == nil {
			data, err = json.Marshal(object{"apiVersion": "v1", "kind": "List", "items": items})
		}
		return err
	})
	return data, err
}

// Forward points d at the management server that the address names.
func (s *Session) Forward(ctx context.Context, address string, d *xds.Dial) error {
	return s.with(address, func(c *Cluster, ref Ref) error { return c.Server(ctx, ref, d) })
}
