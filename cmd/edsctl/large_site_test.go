package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/dev/testsite"
)

// largeSites is a directory with several versions of a mesh and of one service.
type largeSites string

func writeLargeSites(t *testing.T, scale int) largeSites {
	t.Helper()
	dir := t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	clusters, hosts := 16*scale, 200*scale
	sites := map[string]testsite.Site{
		"mesh":     {Clusters: clusters, Hosts: hosts},
		"rolled":   {Clusters: clusters, Hosts: hosts, Rolled: true, Empty: "service-11"},
		"typo":     {Clusters: clusters, Hosts: hosts, Typo: true},
		"weights":  {Clusters: 1, Hosts: hosts, Weights: 3},
		"ring":     {Clusters: 1, Hosts: hosts, Policy: "RING_HASH"},
		"ring-100": {Clusters: 1, Hosts: 100, Policy: "RING_HASH"},
		"service":  {Clusters: 1, Hosts: hosts, HealthChecks: true},
		"synced":   {Clusters: 1, Hosts: hosts, HealthChecks: true},
		"replaced": {Clusters: 1, Hosts: hosts, HealthChecks: true, Rolled: true},
	}
	for name, site := range sites {
		check(site.Write(filepath.Join(dir, name)))
	}
	plant := func(file, old, fault string) {
		data, err := os.ReadFile(filepath.Join(dir, file))
		check(err)
		middle := len(data) / 2
		text := string(data[:middle]) + strings.Replace(string(data[middle:]), old, fault, 1)
		check(os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600))
	}
	plant("typo/"+testsite.EDSFile(7), "load_balancing_weight", "wieght")
	plant("weights/"+testsite.EDSFile(0), "HEALTHY", "TIMEOUT")
	check(sites["mesh"].WriteAdminPages(dir, "us-west-2b"))
	check(os.WriteFile(filepath.Join(dir, "hosts.csv"), sites["replaced"].Inventory(0), 0o600))
	return largeSites(dir)
}

// run returns what a command prints in 120 columns.
func (dir largeSites) run(t *testing.T, command string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "edsctl", strings.Fields(command)...)
	cmd.Dir = string(dir)
	cmd.Env = append(cmd.Environ(), "COLUMNS=120")
	out, err := cmd.CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || exit.ExitCode() != 1) {
		t.Fatalf("edsctl %s: %v\n%s", command, err, out)
	}
	return string(out)
}

func TestLargeSiteFitsAScreen(t *testing.T) {
	t.Parallel()
	small, large := writeLargeSites(t, 1), writeLargeSites(t, 10)
	type report struct{ command, fault string }
	reports := []report{
		{"simulate rolled", "service-11: 100% of requests find no endpoint"},
		{"simulate rolled -o markdown", "service-11: 100% of requests find no endpoint"},
		{"simulate rolled --routes", "main > service-11 "},
		{"simulate rolled --failures zone", "service-11: "},
		{"simulate weights", "TIMEOUT"},
		{"simulate ring", "times the mean"},
		{"validate ring", "2000 entries for 2000 endpoints"},
		{"validate typo", `"wieght"`},
		{"validate typo -o markdown", "1997 more errors of this kind in 160 files"},
		{"diff mesh rolled", "service-11: "},
		{"diff mesh rolled -o markdown", "service-11: "},
		{"diff service replaced", "499 more like this"},
		{"diff --gate harm mesh rolled", "more requests of service-11 fail"},
		{"diff --gate harm service replaced -o markdown", "500 hosts removed, 500 hosts added"},
		{"edit synced/eds/service-0.yaml sync hosts.csv", "500 hosts: leaving"},
		{"why " + testsite.ClustersPage + " " + testsite.StatsPage, "zone us-west-2/us-west-2b"},
	}
	for _, tt := range testsample.Of(reports, 4, 7, func(r report) string { return r.command }) {
		t.Run(tt.command, func(t *testing.T) {
			t.Parallel()
			fewer := strings.Count(small.run(t, tt.command), "\n")
			out := large.run(t, tt.command)
			lines := slices.Collect(strings.Lines(out))
			t.Logf("%d lines, and %d for the smaller site", len(lines), fewer)
			if len(lines) > min(100, fewer+10) {
				t.Errorf("the report grows with the site:\n%s", out)
			}
			visible := slices.Concat(lines[:min(len(lines), 30)], lines[max(len(lines)-30, 0):])
			unwrapped := strings.Join(strings.Fields(strings.Join(visible, "")), " ")
			if !strings.Contains(unwrapped, tt.fault) {
				t.Errorf("the first and last 30 lines lack %q:\n%s", tt.fault, out)
			}
		})
	}
}

func TestLargeSiteDetails(t *testing.T) {
	t.Parallel()
	sites := writeLargeSites(t, 1)
	check := func(command, text string, want int) {
		t.Helper()
		if out := sites.run(t, command); strings.Count(out, text) != want {
			t.Errorf("edsctl %s: want %q %d times:\n%s", command, text, want, out)
		}
	}
	for _, flag := range []string{" -v", " --show-all"} {
		check("simulate mesh"+flag, "HEALTHY", 200)
		check("validate typo"+flag, `has no field "health"`, 200)
		check("diff service replaced"+flag, "[removed-host-kept]", 50)
	}
	check("simulate mesh --name service-3", ", Envoy, ", 1)
	check("simulate weights", "largest share: ", 1)
	check(`simulate mesh --assert name!="service-15"`, "limit  name!=\"service-15\"\n", 1)
	check("diff --gate harm mesh rolled", "in all: ", 1)
	check("validate ring-100", "no problems found", 1)
	check("why "+testsite.ClustersPage+" "+testsite.StatsPage, "requests fail:", 1)

	const sync = "edit synced/eds/service-0.yaml sync hosts.csv"
	sites.run(t, sync)
	check("diff --gate harm service synced", "50 hosts marked as leaving", 1)
	if err := os.CopyFS(filepath.Join(string(sites), "drained"), os.DirFS(filepath.Join(string(sites), "synced"))); err != nil {
		t.Fatal(err)
	}
	check(sync, "50 hosts: removed", 1)
	check("diff --gate harm drained synced", "removed-host-kept", 0)
}
