//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// serveHoldTime is how long "edsctl serve" waits for a missing file.
const serveHoldTime = 5 * time.Second

func TestServeWithMissingFiles(t *testing.T) {
	for _, api := range []string{"GRPC", "DELTA_GRPC"} {
		t.Run(api, func(t *testing.T) {
			t.Parallel()
			e := startServedEnvoy(t, api)
			e.write("spare.yaml", assignmentText("spare", 1, e.web[0])) // the last assignment would never be removed
			e.runWithoutFailures([]serveEvent{
				{"slow checkout", e.checkOutSlowly},
				{"restart while an assignment is missing", e.restartWithoutFile},
				{"deleted assignment of a declared cluster", e.deleteDeclared},
				{"restart beside a generator's error", e.restartBesideError},
				{"deleted assignment", e.deleteUndeclared},
			})
			e.await("/stats", "cluster_manager.cluster_modified: 0\n")

			e.must(os.Remove(e.path("cds.yaml")))
			e.await("/stats", "cluster_manager.cluster_removed: 2\n")
		})
	}
}

func (e *servedEnvoy) git(args ...string) {
	e.t.Helper()
	cmd := exec.CommandContext(e.t.Context(), "git", append([]string{"-c", "user.name=t", "-c", "user.email=t@example.com"}, args...)...)
	cmd.Dir = e.vars["DIR"]
	cmd.Env = cleanEnv(e.t)
	if output, err := cmd.CombinedOutput(); err != nil {
		e.t.Fatalf("git %q: %v\n%s", args, err, output)
	}
}

// wantNoRemoval fails if Envoy has ever lost a cluster, or the hosts of web.
func (e *servedEnvoy) wantNoRemoval() {
	e.t.Helper()
	stats := e.page("/stats")
	for _, want := range []string{"cluster_manager.cluster_removed: 0\n", "cluster.web.membership_total: 2\n"} {
		if !strings.Contains(stats, want) {
			e.t.Fatalf("the statistics lack %q", want)
		}
	}
}

// checkOutSlowly switches to a commit that changes every file. git deletes each one before it runs the filter, which takes a second.
func (e *servedEnvoy) checkOutSlowly() {
	commit := func(weight int, comment string) {
		e.write("cds.yaml", servedClusters+comment)
		e.write("api.yaml", assignmentText("api", weight, e.web[0]))
		e.write("web.yaml", assignmentText("web", weight, e.web...))
		e.git("add", "-A")
		e.git("commit", "-qm", "change")
		e.awaitWeight("web", weight)
	}
	e.git("init", "-q")
	e.write(".gitattributes", "*.yaml filter=slow\n")
	commit(2, "")
	commit(3, "# changed\n")
	e.git("-c", "filter.slow.smudge=sleep 1; cat", "checkout", "-q", "HEAD~")
	e.awaitWeight("api", 2)
	e.awaitWeight("web", 2)
	e.server.waitFor(e.t, "holding back")
	e.wantNoRemoval()
}

// restartWithoutFile starts the server between the deletion of api.yaml and its return.
func (e *servedEnvoy) restartWithoutFile() {
	const weight = 4
	e.server.stop()
	e.must(os.Remove(e.path("api.yaml")))
	e.startServer()
	e.server.waitFor(e.t, "keeps Cluster api")
	e.write("api.yaml", assignmentText("api", weight, e.web[0]))
	e.awaitWeight("api", weight)
	e.wantNoRemoval()
}

func (e *servedEnvoy) deleteDeclared() {
	e.must(os.Remove(e.path("web.yaml")))
	e.server.waitFor(e.t, keepsLastHosts)
	e.updateAPI(5)
	e.wantNoRemoval()
	e.await("/clusters", "web::"+e.web[0]+"::weight::2\n")
}

func (e *servedEnvoy) restartBesideError() {
	e.server.stop()
	e.write("web.yaml", "Error: the inventory did not answer\n")
	e.startServer()
	e.server.waitFor(e.t, keepsLastHosts)
	time.Sleep(serveHoldTime)
	e.updateAPI(6)
	e.wantNoRemoval()
}

func (e *servedEnvoy) deleteUndeclared() {
	deleted := time.Now()
	e.must(os.Remove(e.path("api.yaml")))
	e.await("/stats", "cluster_manager.cluster_removed: 1\n")
	if waited := time.Since(deleted); waited < serveHoldTime {
		e.t.Fatalf("the cluster was removed after only %s", waited)
	}
}

// updateAPI returns once Envoy has everything that the server has sent so far.
func (e *servedEnvoy) updateAPI(weight int) {
	e.write("api.yaml", assignmentText("api", weight, e.web[0]))
	e.awaitWeight("api", weight)
}
