package source_test

import (
	"testing"

	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// A resource that cannot be decoded must be an error, whatever the others hold.
func FuzzServedFile(f *testing.F) {
	valid, corrupt := []byte("\x0a\x01a"), []byte{0xff}
	f.Add(valid, valid, valid)
	f.Add(corrupt, valid, valid)
	f.Add(valid, corrupt, valid)
	f.Add(valid, valid, corrupt)
	f.Fuzz(func(t *testing.T, listener, routes, cluster []byte) {
		isCorrupt := false
		decode := func(kind served.Type, body []byte) []served.Resource {
			r := served.Decode(kind, "a", "1", &anypb.Any{TypeUrl: string(kind), Value: body})
			isCorrupt = isCorrupt || r.Message == nil
			return []served.Resource{r}
		}
		set := served.Set{Listeners: decode(served.Listeners, listener), Routes: decode(served.Routes, routes), Clusters: decode(served.Clusters, cluster)}
		_, set.AllClusters = set.TargetClusters()
		file := set.File(eds.NewLoader(eds.Options{}), "server", nil, nil)
		report := validate.RunFile(file, validate.Options{Deployments: plan.Alone(file)})
		if isCorrupt && report.Count(diag.Error) == 0 {
			t.Errorf("no error among %v", report.Findings)
		}
	})
}
