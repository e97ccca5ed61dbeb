package drift

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/admindump"
	"github.com/edsctl/edsctl/pkg/xds"
)

// Admin is the admin interface of a running Envoy. It receives GET requests for three pages and nothing else.
type Admin struct {
	Name  string
	Dial  xds.Dial
	Names []string // in addition to Options.Names
}

func (a Admin) name() string { return a.Name }

func (a Admin) read(ctx context.Context, d *decoder) ([]*snapshot, error) {
	var p pages
	dump, err := xds.GetAdmin(ctx, a.Dial, admindump.DumpPage)
	if err != nil {
		return nil, pageError(ctx, "/config_dump", err)
	}
	if p.dump, err = admindump.Split(dump); err != nil {
		return nil, fmt.Errorf("/config_dump: %w", err)
	}
	p.stats, err = xds.GetAdmin(ctx, a.Dial, statsPage)
	// An admin interface may allow only some paths. That is noted later; a broken reply is an error.
	if failed, ok := errors.AsType[*xds.StreamError](err); err != nil && (!ok || failed.HTTP/100 != 4) {
		return nil, pageError(ctx, "/stats", err)
	}
	hosts, err := xds.GetAdmin(ctx, a.Dial, admindump.ClustersPage)
	if err != nil {
		return nil, pageError(ctx, "/clusters", err)
	}
	s := newSnapshot(a.Name, a.Names)
	if p.hosts, err = admindump.Clusters(hosts); err != nil {
		return nil, fmt.Errorf("/clusters: %w", err)
	}
	return []*snapshot{s}, d.decode(s, p)
}

// pageError shortens an error to fit a table row. It leaves out the body of an error page, which could hold anything.
func pageError(ctx context.Context, page string, err error) error {
	failed, ok := errors.AsType[*xds.StreamError](err)
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("no complete response to %s", page)
	case !ok:
		return err
	case failed.HTTP != 0:
		return fmt.Errorf("%s: HTTP %d %s", page, failed.HTTP, http.StatusText(failed.HTTP))
	case strings.Contains(failed.Text, "malformed HTTP"):
		return errors.New("the reply is not HTTP/1; is this the admin port?")
	case failed.Text == "EOF":
		return errors.New("the connection was closed without a reply")
	default:
		return errors.New(failed.Text)
	}
}
