package diagnose_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsite"
)

func sitePages(t *testing.T, dead ...string) files {
	t.Helper()
	dir := t.TempDir()
	must(t, testsite.Site{Clusters: 3, Hosts: 180}.WriteAdminPages(dir, dead...))
	pages := files{}
	for _, name := range []string{testsite.ClustersPage, testsite.StatsPage} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		must(t, err)
		pages[name] = string(data)
	}
	return pages
}

// withFlagInZone gives the hosts of us-west-2b a health flag.
func withFlagInZone(pages files, flag string) files {
	inZone := regexp.MustCompile(`::healthy(\n.*\n.*\n.*::zone::us-west-2b)`)
	pages[testsite.ClustersPage] = inZone.ReplaceAllString(pages[testsite.ClustersPage], "::"+flag+"$1")
	return pages
}

func TestFailingLocality(t *testing.T) {
	const zone = "requests_fail locality-failing us-west-2/us-west-2b"
	const cluster = "requests_fail host-failing service-"
	for _, tt := range []struct {
		name string
		scenario
		want []string // the causes that are not part of another
	}{
		{"zone", scenario{files: sitePages(t, "us-west-2b")}, []string{zone}},
		{"one cluster of it", scenario{files: sitePages(t, "us-west-2b"), cluster: "service-2"}, []string{zone}},
		{"region", scenario{files: sitePages(t, "eu-west-1")}, []string{"requests_fail locality-failing eu-west-1"}},
		{"two zones", scenario{files: sitePages(t, "us-west-2b", "eu-west-1c")}, []string{zone, "requests_fail locality-failing eu-west-1/eu-west-1c"}},
		{"and a host elsewhere", scenario{files: sitePages(t, "us-west-2b", "127.1.0.2")}, []string{zone, cluster + "0"}},
		{"and a whole cluster", scenario{files: sitePages(t, "us-west-2b", "service-2")}, []string{cluster + "2", zone}},
		{"only a cluster", scenario{files: sitePages(t, "service-0")}, []string{cluster + "0"}},
		{"some hosts of a zone", scenario{files: sitePages(t, "127.1.0.2", "127.1.0.11", "127.1.0.20", "127.1.0.29")}, []string{cluster + "0"}},
		{"everywhere", scenario{files: sitePages(t, "us-east-1", "us-west-2", "eu-west-1")}, []string{cluster + "0", cluster + "1", cluster + "2"}},
		{"ejected", scenario{files: withFlagInZone(sitePages(t, "us-west-2b"), "/failed_outlier_check")}, []string{"warning locality-failing us-west-2/us-west-2b"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			report, err := tt.ask(t)
			must(t, err)
			var got []string
			for _, c := range report.Causes {
				if c.PartOf == "" {
					got = append(got, fmt.Sprintf("%s %s %s", c.Effect, c.Code, c.Subject))
				}
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("causes = %q, want %q", got, tt.want)
			}
		})
	}
}
