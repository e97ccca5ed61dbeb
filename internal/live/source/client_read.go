package source

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/project/applied"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Purpose says what a reading of a client is for, which decides how much is asked of an Envoy.
type Purpose int

// The purposes.
const (
	// ForFetch asks for as little as possible, and does without the statistics if it can.
	ForFetch Purpose = iota
	// ForWatch needs the statistics.
	ForWatch
	// AsFile treats an Envoy like its saved pages. The snapshot's File also has the warming clusters that were asked for, and the
	// facts as problems.
	AsFile
)

const (
	// optionalStatsTimeout is how long a fetch waits for statistics that it can do without.
	optionalStatsTimeout = 5 * time.Second
	// watchTimeout limits each request of a watch, which may have no deadline of its own.
	watchTimeout = 15 * time.Second
)

// errWebPage is how a sign-in page in front of an admin interface refuses the statistics, with the status 200.
var errWebPage = errors.New("/stats is a web page")

var errNoStats = errors.New("/stats has no statistics")

// Read returns what the client holds now, with the facts about its state. Explain makes its errors fit for people.
func (c *Client) Read(ctx context.Context, purpose Purpose) (snapshot *Snapshot, err error) {
	if c.Kind == diag.GRPC {
		snapshot, err = c.readGRPC(ctx, purpose)
	} else {
		snapshot, err = c.readEnvoy(ctx, purpose)
	}
	if err != nil {
		return nil, err
	}

	c.state = snapshot.State
	return snapshot, nil
}

func (c *Client) readGRPC(ctx context.Context, purpose Purpose) (*Snapshot, error) {
	if purpose == ForWatch {
		limited, cancel := context.WithTimeout(ctx, watchTimeout)
		defer cancel()
		ctx = limited
	}

	configs, err := xds.ReadCSDS(ctx, c.Dial)
	if err != nil {
		return nil, err
	}

	var clients [][]admindump.ClientEntry
	var clusters []*eds.Resource
	for _, config := range configs {
		own := heldClusters(config.Resources)
		clients = append(clients, ClientEntries(config.Resources, own))
		clusters = append(clusters, own...)
	}

	s := fromCSDS(configs, c.Names)
	s.Clients = configs
	s.State = admindump.InspectCSDS(clients...)
	if len(configs) > 0 {
		s.State.UserAgent = configs[0].Node.GetUserAgentName()
	}
	s.Subjects = applied.Subjects(c.Names, clusters)
	s.learnNames(clusters)
	return s, nil
}

// readEnvoy reads the pages once more if an update has come between them, unless they disagreed in the previous reading too.
func (c *Client) readEnvoy(ctx context.Context, purpose Purpose) (*Snapshot, error) {
	get, done := c.Dial.OpenAdmin()
	defer done()
	if purpose == ForWatch {
		get = withTimeout(get, watchTimeout)
	}

	s, err := c.readPages(ctx, get, purpose)
	if err != nil {
		return nil, err
	}
	if s.isTorn && !c.wasTorn {
		s = c.readAgain(ctx, get, purpose, s)
	}
	c.wasTorn = s.isTorn
	return s, nil
}

// readAgain returns a second reading, or the first if that shows more. It leaves half of the time for what follows.
func (c *Client) readAgain(ctx context.Context, get pageGetter, purpose Purpose, first *Snapshot) *Snapshot {
	if deadline, ok := ctx.Deadline(); ok {
		limited, cancel := context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
		ctx = limited
	}

	trial := *c
	second, err := trial.readPages(ctx, get, purpose)
	if err != nil || second.StatsError != nil && first.StatsError == nil {
		return first
	}
	c.narrow, c.reading = trial.narrow, trial.reading
	return second
}

func (c *Client) readPages(ctx context.Context, get pageGetter, purpose Purpose) (*Snapshot, error) {
	taken := time.Now()
	admin, pages, err := c.readAdmin(ctx, get, purpose == ForFetch)
	if err != nil {
		return nil, err
	}

	s := FromAdmin(admin)
	s.isTorn = slices.ContainsFunc(admin.Dump.Resources, pagesDisagreeOn)
	// A fetch goes on without statistics that it cannot read, unless a cluster is empty.
	needsZeros := slices.ContainsFunc(s.Assignments, Held.isEmptyEDS) // only they show that an assignment never arrived
	isOptional := purpose == ForFetch && !needsZeros
	pages.UsedOnly = isOptional && len(c.Names) > 0
	pages.Stats, s.StatsError = readStats(ctx, get, pages.UsedOnly, isOptional)
	isRefused := isRefusal(s.StatsError) || errors.Is(s.StatsError, errWebPage)
	isTolerated := isRefused || isOptional && !errors.Is(ctx.Err(), context.Canceled)
	if s.StatsError != nil && !isTolerated {
		return nil, s.StatsError
	}

	s.State = admindump.Inspect(pages)
	if s.StatsError == nil && s.State.LacksStats() {
		s.StatsError = errNoStats
	}
	s.Subjects = applied.Subjects(c.Names, admin.Dump.Resources)
	s.learnNames(admin.Dump.Resources)
	if purpose == AsFile || len(c.Names) == 0 {
		s.Dump = admin.Dump
	}
	if purpose != AsFile {
		s.markNeverReceived()
		return s, nil
	}

	s.Dump.AddPages(nil, pages.Stats)
	if len(c.Names) > 0 {
		s.narrowDump(c.Names)
		s.State.ShowsListeners = false
	}
	if coversNames := !pages.Narrowed || len(c.Focus) == 0; coversNames {
		c.reading = &Reading{pages, taken}
	}
	return s, nil
}

func pagesDisagreeOn(r *eds.Resource) bool {
	return slices.ContainsFunc(r.Problems, func(p diag.Problem) bool { return p.Rule == admindump.PagesDisagree })
}

func readStats(ctx context.Context, get pageGetter, usedOnly, isOptional bool) ([]byte, error) {
	page := admindump.StatsPage
	if usedOnly {
		page = admindump.UsedStatsPage
	}
	if isOptional {
		get = withTimeout(get, optionalStatsTimeout)
	}

	data, err := get(ctx, page)
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte("<")) {
		return nil, errWebPage
	}
	return data, err
}

// withTimeout limits the time of each page.
func withTimeout(get pageGetter, timeout time.Duration) pageGetter {
	return func(ctx context.Context, page string) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		return get(ctx, page)
	}
}
