package revision

import "testing"

func TestArgumentsThatOverlapAPath(t *testing.T) {
	t.Parallel()
	for arg, want := range map[string]bool{
		"/":                       true,
		"/repo/web":               true,
		"/repo/web/xds":           true,
		"/repo/web/xds/eds.yaml":  true,
		"/repo/we":                false,
		"/repo/web/xds2/eds.yaml": false,
		"/repo/w*":                true,
		"/repo/we?":               true,
		"/repo/[vw]eb":            true,
		"/repo/{api,web}":         true,
		"/repo/a*":                false,
	} {
		if got := overlaps(arg, "/repo/web/xds"); got != want {
			t.Errorf("%s: got %t, want %t", arg, got, want)
		}
	}
}
