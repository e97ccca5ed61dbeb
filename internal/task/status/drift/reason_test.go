package drift

import (
	"slices"
	"testing"
)

func TestDescribe(t *testing.T) {
	t.Parallel()
	reason := func(code Code, name, detail string) *Reason {
		r := reasons{}.add(code, clusterNamed(name))
		r.Detail = detail
		return r
	}
	for _, tt := range []struct {
		reasons []*Reason
		want    []string
	}{
		{[]*Reason{reason(CodeDiffers, "db", ""), reason(CodeDiffers, "web", "")}, []string{"differs in db, web"}},
		{[]*Reason{reason(CodeWarming, "db", ""), reason(CodeDiffers, "web", "")}, []string{"still warming db", "differs in web"}},
		// db only came in the same response as the invalid assignment.
		{[]*Reason{reason(CodeRejected, "db", ""), reason(CodeRejected, "web", "bad")}, []string{"rejected an update of web: bad"}},
	} {
		if got := describe(tt.reasons); !slices.Equal(got, tt.want) {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
