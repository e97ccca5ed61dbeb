package source

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/model/coverage"
)

func TestHiddenRejectionsOfListeners(t *testing.T) {
	const bootstrap = `{"dynamic_resources": {"lds_config": {"ads": {}}}, "stats_config": {"stats_matcher": {"reject_all": true}}}`
	pages := &admindump.Pages{Dump: &admindump.Dump{Bootstrap: []byte(bootstrap)}, Stats: []byte{}}
	s := &Snapshot{State: admindump.Inspect(pages)}
	if got := s.UnreadTypes(); !slices.Equal(got, []string{coverage.HiddenRejections}) {
		t.Errorf("the whole proxy: got %q, want the hidden rejections", got)
	}

	s.Subjects = []string{"web"}
	if got := s.UnreadTypes(); len(got) > 0 {
		t.Errorf("one cluster: got %q, want nothing", got)
	}
}
