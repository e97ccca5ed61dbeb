package admindump

import (
	"net/url"
	"regexp"
	"strings"
	"testing"
)

func TestHasDropped(t *testing.T) {
	page, err := url.Parse(StatsPage)
	if err != nil {
		t.Fatal(err)
	}
	filter := regexp.MustCompile(page.Query().Get("filter"))

	const half = "upstream_rq_total=50 "
	for stats, want := range map[string]bool{
		half:                   true,
		"upstream_rq_total=89": true,
		"upstream_rq_total=90": false,
		"upstream_cx_active=1": false, // the tries are hidden

		half + "upstream_cx_none_healthy=50":                   false,
		half + "upstream_rq_pending_failure_eject=50":          false,
		half + "upstream_rq_pending_overflow=50":               false,
		half + "upstream_rq_maintenance_mode=50":               false,
		half + "ext_authz.login.denied=50":                     false,
		half + "ext_authz.denied=25 ext_authz.login.denied=25": false,
		half + "ratelimit.by_user.over_limit=50":               false,
	} {
		var lines string
		for stat := range strings.FieldsSeq(stats + " upstream_rq_completed=100") {
			if name, value, _ := strings.Cut("cluster.web."+stat, "="); filter.MatchString(name) {
				lines += name + ": " + value + "\n"
			}
		}
		if got := ParseStats([]byte(lines)).Cluster("web").HasDropped(); got != want {
			t.Errorf("%s: got %v, want %v", stats, got, want)
		}
	}
}
