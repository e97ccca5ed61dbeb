package source

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/admindump"
	"github.com/edsctl/edsctl/pkg/internal/escape"
	"github.com/edsctl/edsctl/pkg/xds"
)

// Client is a running Envoy or gRPC process.
type Client struct {
	Name  string      // as reports show it
	Kind  diag.Client // an Envoy is read through its admin interface, gRPC through CSDS
	Names []string    // the assignments or clusters to read; empty for all
	Dial  xds.Dial
}

// Resolve returns the clients that ref names. d has their credentials. A connection is plaintext unless d or the URL
// asks for TLS.
func Resolve(ref Ref, d xds.Dial) ([]*Client, error) {
	target, plaintext, err := xds.ParseServer(ref.Address)
	if err != nil {
		return nil, fmt.Errorf("value %q: %w", RedactURL(ref.Address), err)
	}
	d.Target = target
	if u, err := url.Parse(ref.Address); err == nil && isHTTP(ref.Address) {
		d.Path = strings.TrimRight(u.EscapedPath(), "/")
		for _, page := range []string{"/config_dump", "/clusters"} { // a URL copied from the browser
			d.Path = strings.TrimSuffix(d.Path, page)
		}
	}
	secure := d.CACert != "" || d.Cert != "" || d.Insecure || d.ServerName != ""
	d.Plaintext = !secure && (plaintext == nil || *plaintext)
	c := &Client{Name: WithoutQuery(ref.Arg), Kind: diag.Envoy, Names: ref.Names, Dial: d}
	if ref.Scheme == CSDS {
		c.Kind = diag.GRPC
	}
	return []*Client{c}, nil
}

// Read returns what the client holds now. Explain makes its errors fit for people.
func (c *Client) Read(ctx context.Context) (*Snapshot, error) {
	if c.Kind == diag.GRPC {
		configs, err := xds.ReadCSDS(ctx, c.Dial)
		return FromCSDS(configs, c.Names), err
	}
	admin, err := xds.ReadAdmin(ctx, c.Dial, c.Names)
	if err != nil {
		return nil, err
	}
	snapshot := FromAdmin(admin)
	if len(c.Names) == 0 {
		snapshot.Dump = admin.Dump
	}
	return snapshot, nil
}

// Pages returns an Envoy's admin pages with their clusters still encoded, so that a caller that reads many proxies can
// decode equal clusters once. Its errors fit a table row.
func (c *Client) Pages(ctx context.Context, statsPage string) (*admindump.Pages, error) {
	return admindump.Read(func(page string) ([]byte, error) {
		data, err := xds.GetAdmin(ctx, c.Dial, page)
		// An admin interface may allow only some paths, and statistics are optional. A broken reply is an error.
		if err == nil || page == statsPage && isRefusal(err) {
			return data, nil
		}
		return nil, pageError(ctx, page, err)
	}, statsPage)
}

// MissingError is the error for names that the client does not have, or nil if there are none. what begins its text.
func (c *Client) MissingError(what string, names []string) error {
	switch {
	case len(names) == 0:
		return nil
	case c.Kind == diag.GRPC:
		return unanswered("%s: the gRPC client has no assignment for %s", what, escape.QuotedNames(names))
	}
	return unanswered("%s: Envoy has no active cluster for %s", what, escape.QuotedNames(names))
}
