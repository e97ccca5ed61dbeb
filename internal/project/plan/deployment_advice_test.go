package plan_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

func TestAdviceMatchesOnlyItsFiles(t *testing.T) {
	t.Parallel()
	got := deployment.Inference{Answer: "web.yaml", Cluster: "web.yaml", Asker: "[prod]/a, b.yaml"}.Advice()
	for _, want := range []string{"`exclude: [/web.yaml]`", `"/\\[prod\\]/a, b.yaml"`, "{paths: [web.yaml]}"} {
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}
}
