package admindump

import (
	"errors"
	"slices"
	"testing"
)

var errNoPage = errors.New("no such page")

// fakeAdmin serves pages and records which were requested.
type fakeAdmin struct {
	pages     map[string]string
	requested []string
}

func newFakeAdmin() *fakeAdmin {
	return &fakeAdmin{pages: map[string]string{
		DumpPage:     dumpOf(activeClusters(edsWeb)),
		StatsPage:    "server.state: 0",
		ClustersPage: `{"cluster_statuses": [{"name": "web"}]}`,
	}}
}

func (a *fakeAdmin) get(page string) ([]byte, error) {
	a.requested = append(a.requested, page)
	text, ok := a.pages[page]
	if !ok {
		return nil, errNoPage
	}
	return []byte(text), nil
}

func TestRead(t *testing.T) {
	t.Parallel()
	for statsPage, want := range map[string][]string{
		StatsPage: {DumpPage, StatsPage, ClustersPage},
		"":        {DumpPage, ClustersPage},
	} {
		admin := newFakeAdmin()
		p, err := Read(admin.get, statsPage)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(admin.requested, want) {
			t.Errorf("requested %q, want %q", admin.requested, want)
		}
		if len(p.Dump.Active) != 1 || len(p.Hosts.GetClusterStatuses()) != 1 || string(p.Stats) != admin.pages[statsPage] {
			t.Errorf("got %+v", p)
		}
	}
}

func TestReadFailsWithoutAPage(t *testing.T) {
	t.Parallel()
	for _, page := range []string{DumpPage, StatsPage, ClustersPage} {
		admin := newFakeAdmin()
		delete(admin.pages, page)
		if _, err := Read(admin.get, StatsPage); !errors.Is(err, errNoPage) {
			t.Errorf("%s: got %v, want the error of the request", page, err)
		}
	}
}

func TestReadNamesThePageThatIsWrong(t *testing.T) {
	t.Parallel()
	for page, want := range map[string]string{
		DumpPage:     "/config_dump: not an Envoy config dump: expected a JSON object",
		ClustersPage: "/clusters: not the output of Envoy's /clusters",
	} {
		admin := newFakeAdmin()
		admin.pages[page] = "<html>Sign in</html>"
		if _, err := Read(admin.get, StatsPage); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
