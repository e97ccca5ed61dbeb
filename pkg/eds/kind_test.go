package eds_test

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/eds"
)

func TestKindAndShows(t *testing.T) {
	t.Parallel()
	const endpoint = `{"endpoint": {"address": {"socket_address": {"address": "10.0.0.1", "port_value": 80}}}}`
	const assignment = `{"cluster_name": "web", "endpoints": [{"lb_endpoints": [` + endpoint + `]}]}`
	for _, tt := range []struct {
		text  string
		kind  eds.Kind
		shows eds.Detail
	}{
		{assignment, eds.KindAssignment, eds.ShowsAll},
		{`{"name": "web", "type": "EDS", "connect_timeout": "1s", "eds_cluster_config": {"eds_config": {"ads": {}}}}`, eds.KindCluster, eds.ShowsAll},
		{`{"cluster_name": [`, eds.KindUnreadable, eds.ShowsAll},
		{`{"resources": []}`, eds.KindEmpty, eds.ShowsAll},
		{`{"dynamic_endpoint_configs": [{"endpoint_config": ` + assignment + `}]}`, eds.KindAssignment, eds.ShowsUnready | eds.ShowsPlacement | eds.ShowsPolicy},
		{`{"cluster_statuses": [{"name": "web", "added_via_api": true}]}`, eds.KindAssignment, eds.ShowsDraining | eds.ShowsUnready | eds.ShowsPlacement},
		{"ENDPOINT     STATUS   OUTLIER CHECK  CLUSTER\n10.0.0.1:80  HEALTHY  OK             web\n", eds.KindAssignment, eds.ShowsDraining | eds.ShowsUnready},
	} {
		r := eds.NewLoader(eds.Options{}).Load("input", []byte(tt.text), true).Resources[0]
		if r.Kind() != tt.kind || r.Shows() != tt.shows {
			t.Errorf("%s: got kind %d showing %05b, want %d showing %05b", tt.text, r.Kind(), r.Shows(), tt.kind, tt.shows)
		}
	}
}
