package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/edsctl/edsctl/internal/dev/testsite"
)

const (
	siteClusters  = 500
	siteHosts     = 20_000
	oneClusterRow = "site: fetch of one cluster from Envoy, against all"
)

// siteRows writes a large site and one a tenth of its size, each before and after a rolling deploy.
func siteRows(ctx context.Context, o options, p programs) ([]row, error) {
	large := filepath.Join(o.dir, "site")
	small := filepath.Join(o.dir, "site-tenth")
	for dir, divisor := range map[string]int{large: 1, small: 10} {
		site := testsite.Site{Clusters: siteClusters / divisor, Hosts: siteHosts / divisor}
		rolled := site
		rolled.Rolled = true
		if err := errors.Join(commitSite(ctx, dir, site), commitSite(ctx, dir+"-rolled", rolled)); err != nil {
			return nil, err
		}
	}
	pullRequest := large + "-pull-request"
	if err := writePullRequest(ctx, pullRequest, large+"-rolled"); err != nil {
		return nil, err
	}

	gateOnHead := command{"sh", "-c", `edsctl=$(realpath "$0") && cd "$1" && exec "$edsctl" diff --gate harm --base HEAD`, p.edsctl, pullRequest}
	validate := func(path ...string) command { return command{p.edsctl, "validate", filepath.Join(path...)} }
	gate := func(dir string) command { return command{p.edsctl, "diff", "--gate", "harm", dir, dir + "-rolled"} }
	bootstrap := validate(large, "envoy.yaml")
	rows := []row{
		{name: "site: validate of its directory, against its bootstrap", edsctl: validate(large), baseline: bootstrap, bar: 1.3},
		{name: "site: validate of one small file, against its bootstrap", edsctl: validate(large, testsite.EDSFile(siteClusters-1)), baseline: bootstrap, bar: 0.3},
		{name: "site: the gate on one changed EDS file, against validate of its bootstrap", edsctl: gateOnHead, baseline: bootstrap, bar: 1.7, knownMiss: 2.3, byCPU: true},
		{name: "site: the gate on two directories, against validate of its bootstrap", edsctl: gate(large), baseline: bootstrap, bar: 3.2, knownMiss: 4.6, byCPU: true},
		{name: "site: the gate, against a tenth of the site", edsctl: gate(large), baseline: gate(small), bar: 12},
	}
	for _, verb := range []string{"validate", "simulate", "why"} {
		name := "site: " + verb + ", against a tenth of the site"
		rows = append(rows, row{name: name, edsctl: command{p.edsctl, verb, large}, baseline: command{p.edsctl, verb, small}, bar: 12})
	}

	subsets, err := subsetRow(ctx, o, p)
	folder, folderErr := folderRow(ctx, o, p)
	assertions, assertionErr := assertionRow(ctx, o, p)
	return append(rows, subsets, folder, assertions), errors.Join(err, folderErr, assertionErr)
}

// assertionRow writes the large site again, with three assertions for every cluster.
func assertionRow(ctx context.Context, o options, p programs) (row, error) {
	const settings = `assert: {"*": ['healthy("all") >= 1', 'count("0.0.0.0/0") == count("all")', 'share("all") > 0.5']}`
	dir := filepath.Join(o.dir, "site-asserted")
	err := commitSite(ctx, dir, testsite.Site{Clusters: siteClusters, Hosts: siteHosts})

	validateIn := func(dir string) command {
		return command{"sh", "-c", `edsctl=$(realpath "$0") && cd "$1" && exec "$edsctl" validate`, p.edsctl, dir}
	}
	return row{
		name:     "site: validate with three assertions, against none",
		edsctl:   validateIn(dir),
		baseline: validateIn(filepath.Join(o.dir, "site")),
		bar:      1.5,
	}, errors.Join(err, os.WriteFile(filepath.Join(dir, ".edsctl.yaml"), []byte(settings), 0o600))
}

// subsetRow writes a site with and without subsets. Each cluster has a draining host, so validate simulates every subset.
func subsetRow(ctx context.Context, o options, p programs) (row, error) {
	plain := testsite.Site{Clusters: 600, Hosts: siteHosts, Canaries: true}
	divided := plain
	divided.Subsets = true

	plainDir := filepath.Join(o.dir, "site-canaries")
	dividedDir := filepath.Join(o.dir, "site-subsets")
	err := errors.Join(commitSite(ctx, plainDir, plain), commitSite(ctx, dividedDir, divided))
	return row{
		name:     "site: validate of 600 clusters with subsets, against none",
		edsctl:   command{p.edsctl, "validate", dividedDir},
		baseline: command{p.edsctl, "validate", plainDir},
		bar:      3,
	}, err
}

// writePullRequest commits the large site, and then replaces one EDS file with its version from the rolled site.
func writePullRequest(ctx context.Context, dir, rolled string) error {
	if err := commitSite(ctx, dir, testsite.Site{Clusters: siteClusters, Hosts: siteHosts}); err != nil {
		return err
	}
	changed := testsite.EDSFile(siteClusters / 10)
	return copyFile(filepath.Join(dir, changed), filepath.Join(rolled, changed), 0o600)
}

// commitSite writes a site as a work tree of its own. Otherwise the search for a file's bootstrap would also read the inputs of
// other rows and the files of this repository, and the result would change with them.
func commitSite(ctx context.Context, dir string, site testsite.Site) error {
	return errors.Join(os.RemoveAll(dir), site.Write(dir), commitTree(ctx, dir, nil))
}

// oneClusterAgainstAll runs Envoy on the site that siteRows wrote. It has no health checks, so Envoy contacts no host.
func oneClusterAgainstAll(ctx context.Context, w io.Writer, o options, p programs) (int, error) {
	r := row{name: oneClusterRow, bar: 0.2}
	if o.envoy == "" {
		r.skip(w)
		return 0, nil
	}
	address, stop, err := startEnvoy(ctx, o.envoy, filepath.Join(o.dir, "site"))
	if err != nil {
		return 0, err
	}
	defer stop()
	one := command{p.edsctl, "fetch", "--admin", address, testsite.ClusterName(siteClusters / 10)}
	all := command{p.edsctl, "fetch", "--admin", address, "--timeout", "2m"}
	a, b, err := compare(ctx, o.runs, one, all)
	if err != nil {
		return 0, err
	}
	return r.print(w, "", a.seconds, b.seconds, "%.4g s", r.bar), nil
}

// startEnvoy runs the envoy.yaml of a directory, and returns the address of its admin interface once it is ready.
func startEnvoy(ctx context.Context, binary, dir string) (address string, stop func(), err error) {
	const addressFile = "../admin-address"
	binary, err = filepath.Abs(binary)
	if err != nil {
		return "", nil, err
	}
	if err := os.RemoveAll(filepath.Join(dir, addressFile)); err != nil {
		return "", nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	cmd := exec.CommandContext(ctx, binary, "-c", "envoy.yaml", "--concurrency", "1", "--disable-hot-restart", "-l", "error", "--admin-address-path", addressFile)
	cmd.Dir = dir
	cmd.Stderr = os.Stderr
	stop = func() {
		cancel()
		_ = cmd.Wait() // it was killed
	}
	if err := cmd.Start(); err != nil {
		stop()
		return "", nil, err
	}
	for deadline := time.Now().Add(2 * time.Minute); ctx.Err() == nil && time.Now().Before(deadline); time.Sleep(200 * time.Millisecond) {
		if text, err := os.ReadFile(filepath.Join(dir, addressFile)); err == nil && isReady(string(text)) {
			return string(text), stop, nil
		}
	}
	stop()
	return "", nil, fmt.Errorf("the Envoy in %s did not become ready; it needs fs.inotify.max_user_instances above %d", dir, siteClusters)
}

func isReady(address string) bool {
	resp, err := (&http.Client{Timeout: time.Minute}).Get("http://" + address + "/ready")
	if err != nil {
		return false
	}
	return resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
}

func (r row) skip(w io.Writer) {
	fmt.Fprintf(w, rowFormat, "-", "-", "-", r.bar, "skipped", r.name+" (no Envoy)")
}
