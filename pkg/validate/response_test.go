package validate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestJudgeDoesNotListInvalidSiblings(t *testing.T) {
	const cluster = "- {'@type': type.googleapis.com/envoy.config.cluster.v3.Cluster, name: c%d, connect_timeout: %s}\n"
	allocations := func(invalid int) float64 {
		lines := []string{"resources:\n", fmt.Sprintf(cluster, 0, "1s")}
		for i := range invalid {
			lines = append(lines, fmt.Sprintf(cluster, i+1, "0s"))
		}
		resources := eds.NewLoader(eds.Options{}).Load("cds.yaml", []byte(strings.Join(lines, "")), true).Resources
		o := validate.Options{Responses: &validate.Responses{}}
		o.Responses.Add(resources, o)

		return testing.AllocsPerRun(3, func() {
			if got := validate.Judge(resources[0], o).Verdicts[diag.Envoy].Kind; got != diag.Rejected {
				t.Fatalf("beside %d invalid clusters, the verdict is %s", invalid, got)
			}
		})
	}

	if few, many := allocations(1), allocations(500); many > few+500 {
		t.Errorf("%.0f allocations beside one invalid cluster, but %.0f beside 500", few, many)
	}
}
