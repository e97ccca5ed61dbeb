package source

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/project/applied"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Client is a running Envoy or gRPC process.
type Client struct {
	Name  string      // as reports show it
	Kind  diag.Client // an Envoy is read through its admin interface, gRPC through CSDS
	Names []string    // the assignments or clusters to read; empty for all
	// Focus has the names that a command is about although it reads all settings. Other clusters may then lack their hosts.
	Focus []string
	Dial  xds.Dial
	// Container has the arguments by which kubectl names the client's container, if it runs in a pod.
	Container []string
	// IfRefused, if set, is the hint for a port on which nothing listens.
	IfRefused string
	// TLSAdvice, if set, says how to switch between TLS and plaintext.
	TLSAdvice string

	narrow  admindump.Narrow // of the last reading
	state   *admindump.State // likewise
	reading *Reading         // likewise
	wasTorn bool             // its pages disagreed

	bootstrap []byte // the JSON in the last config dump

	wasRead   bool  // at least once, so a later 404 is only an outage
	dumpError error // of /config_dump before that, which may show that the server is no Envoy
}

// Reading is the admin pages of an Envoy at one time.
type Reading struct {
	*admindump.Pages
	Taken time.Time
}

// PauseAfter returns how long to wait after a reading, so that polling takes at most a tenth of a client's time.
func PauseAfter(reading time.Duration) time.Duration { return 9 * reading }

// pageGetter requests a page over the connection of one reading.
type pageGetter = func(ctx context.Context, page string) ([]byte, error)

// readAdmin reads the config dump and the hosts of an Envoy.
func (c *Client) readAdmin(ctx context.Context, get pageGetter, onlyClusters bool) (*applied.Admin, *admindump.Pages, error) {
	admin, pages, err := applied.Read(c.Dial.Target, c.startReading(ctx, get, onlyClusters), c.Names)
	if failed, ok := errors.AsType[*xds.StreamError](err); ok && !c.wasRead && strings.Contains(failed.Method, "/config_dump") {
		c.dumpError = failed
	}
	if err != nil {
		return nil, nil, err
	}
	c.wasRead = true
	if pages.Dump != nil {
		c.bootstrap = pages.Dump.Bootstrap
	}
	pages.Narrowed, pages.Filtered = c.narrow.IsNarrowed(), c.narrow.IsFiltered()
	return admin, pages, nil
}

// startReading returns a function that requests no more of each page than the client's names need.
func (c *Client) startReading(ctx context.Context, get pageGetter, onlyClusters bool) func(page string) ([]byte, error) {
	c.narrow = admindump.Narrow{Names: slices.Concat(c.Names, c.Focus), OnlyClusters: onlyClusters, IsRefusal: isRefusal}
	return c.continueReading(ctx, get)
}

// continueReading is startReading for further pages about the same clusters.
func (c *Client) continueReading(ctx context.Context, get pageGetter) func(page string) ([]byte, error) {
	c.narrow.Request = func(page string) ([]byte, error) { return get(ctx, page) }
	return c.narrow.Get
}

// State returns the facts that the last Read found, or none before it.
func (c *Client) State() *admindump.State { return cmp.Or(c.state, &admindump.State{}) }

// Subjects returns the clusters and assignments that the last reading was about, or none if it was about all.
func (c *Client) Subjects() []string { return c.narrow.Subjects() }

// Reading returns the pages that were read AsFile, or nil if there are none or Focus has left out some hosts.
func (c *Client) Reading() *Reading { return c.reading }

// Pages returns an Envoy's admin pages with their clusters still encoded, so that a caller that reads many proxies can
// decode equal clusters once. Its errors fit a table row.
func (c *Client) Pages(ctx context.Context, statsPage string) (*admindump.Pages, error) {
	request, done := c.Dial.OpenAdmin()
	defer done()

	get := c.startReading(ctx, request, false)
	pages, err := admindump.Read(func(page string) ([]byte, error) {
		data, err := get(page)
		// An admin interface may allow only some paths, and statistics are optional. A broken reply is an error.
		isDispensable := err != nil && page == statsPage && isRefusal(err)
		if err == nil || isDispensable {
			return data, nil
		}
		return nil, c.pageError(ctx, page, err)
	}, statsPage)
	if err != nil {
		return nil, err
	}
	pages.Narrowed = c.narrow.IsNarrowed()
	return pages, nil
}

// Counters returns a page of statistics and the hosts of an Envoy. The statistics are nil if the admin interface refuses them.
func (c *Client) Counters(ctx context.Context, statsPage string) ([]byte, *hoststatus.Report, error) {
	get, done := c.Dial.OpenAdmin()
	defer done()

	stats, err := get(ctx, statsPage)
	if err != nil && !isRefusal(err) {
		return nil, nil, c.pageError(ctx, statsPage, err)
	}
	data, err := c.continueReading(ctx, get)(admindump.ClustersPage)
	if err != nil {
		return nil, nil, c.pageError(ctx, admindump.ClustersPage, err)
	}
	hosts, err := admindump.Clusters(data)
	return stats, hosts, err
}

// MissingError is the error for names that a reading of the client lacks, or nil if there are none. what begins its text.
func (c *Client) MissingError(what string, s *Snapshot, names []string) error {
	if len(names) == 0 {
		return nil
	}

	lack := "Envoy has no active cluster"
	if c.Kind == diag.GRPC {
		lack = "the gRPC client has no assignment"
	}
	return hint.With(Unanswered("%s: %s for %s", what, lack, phrase.QuotedList(names, phrase.Many)), s.Suggest(names...)...)
}
