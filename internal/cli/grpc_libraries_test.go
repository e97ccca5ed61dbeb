package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/librarycase"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The end-to-end tests confirm these cases with the real clients.
func TestEachLibraryGetsItsOwnAnswer(t *testing.T) {
	t.Parallel()
	for _, c := range testsample.Of(librarycase.All(), 12, 0, func(c librarycase.Case) string { return c.Name }) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			dir, sound := t.TempDir(), t.TempDir()
			ports := librarycase.Ports{A: 8001, B: 8002, C: 8003, V6: 8004}
			if err := errors.Join(c.Write(dir, ports), (&librarycase.Case{Name: c.Name}).Write(sound, ports)); err != nil {
				t.Fatal(err)
			}

			expectStopped(t, &c, c.Stops != 0, "validate", dir) // the API listener shows that the client is gRPC
			for _, library := range diag.AllLibraries.Selected() {
				client := "--client=" + library.String()
				expectStopped(t, &c, c.Stops.Has(library), "validate", dir, client)
				if c.Stops.Has(library) {
					expectRun(t, 1, "^FAIL", "diff", sound, dir, "--gate=harm", client)
					expectRun(t, 1, "^FAIL", "diff", sound, dir, "--gate=harm")
				}

				stdout, _, _ := runMain(t, "simulate", dir, client, "-o=json", "--route="+c.Name+"/a.B/C")
				handled, ofA := sharesIn(t, stdout)
				if isStopped := handled == 0; isStopped != c.Stops.Has(library) {
					t.Errorf("%s serves or drops %g of the calls:\n%s", library, handled, stdout)
				}
				if c.ShareOfA != nil && math.Abs(ofA-c.ShareOfA[library]) > 0.04 { // a ring is uneven
					t.Errorf("%s sends %g of the calls to the first backend, want %g", library, ofA, c.ShareOfA[library])
				}
			}
		})
	}
}

func expectStopped(t *testing.T, c *librarycase.Case, isStopped bool, args ...string) {
	t.Helper()
	if isStopped {
		expectRun(t, 1, fmt.Sprintf(`error: .*\[(%s)\]`, c.Rule), args...)
	} else {
		expectRun(t, 0, "gRPC accepts", args...)
	}
}

// sharesIn returns the share of all endpoints and drops in the JSON of simulate, and that of the endpoint with the port 8001.
func sharesIn(t *testing.T, report string) (handled, ofA float64) {
	t.Helper()
	var doc struct{ Results []simulate.Result }
	if err := json.Unmarshal([]byte(report), &doc); err != nil || len(doc.Results) != 1 {
		t.Fatalf("%v in:\n%s", err, report)
	}
	for _, e := range doc.Results[0].Endpoints {
		handled += e.Share
		if strings.HasSuffix(e.Address, ":8001") {
			ofA += e.Share
		}
	}
	return handled + doc.Results[0].Dropped, ofA
}

func TestRunningClientIsJudgedAsItself(t *testing.T) {
	t.Parallel()
	cluster := strings.Replace(workingCluster("web"), "type: EDS", "type: EDS, lb_policy: LEAST_REQUEST", 1)
	for agent, code := range map[string]int{"gRPC Go": 0, "gRPC Java": 0, "gRPC C-core linux": 1, "gRPC Node Pure JS": 0} {
		status := saveIn(t, t.TempDir(), "status.yaml", "node: {user_agent_name: "+agent+"}\ngeneric_xds_configs:"+cluster)
		expectRun(t, code, "", "validate", status)
		expectRun(t, code, "", "validate", status, "--client=grpc")
		expectRun(t, code, "", "validate", status, "--client=grpc-core")
	}
}
