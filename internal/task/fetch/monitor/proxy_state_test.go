package monitor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

func TestFollowState(t *testing.T) {
	t.Parallel()
	stats := func(connected, rejected int) string {
		return fmt.Sprintf("control_plane.connected_state: %d\ncluster.a.update_rejected: %[2]d\ncluster.b.update_rejected: %[2]d\n", connected, rejected)
	}
	for _, tt := range []struct {
		name  string
		polls []string
		want  string // CODE@POLL of each event
		text  string // a part of the last one
	}{
		{"old rejections", []string{stats(1, 3), stats(1, 3)}, "", ""},
		{"one response for two clusters", []string{stats(1, 0), stats(1, 1), stats(1, 1)}, "proxy_rejected@1", `2 clusters ("a", "b")`},
		{"two rejections", []string{stats(1, 1), stats(1, 2), stats(1, 2), stats(1, 3)}, "proxy_rejected@1 proxy_rejected@3", ""},
		{"a loop", []string{stats(1, 0), stats(1, 9), stats(1, 19), stats(1, 29), stats(1, 39)}, "proxy_rejected@1 proxy_rejected@3", "every NACK"},
		{"a restart", []string{stats(1, 3), stats(1, 0)}, "", ""},
		{"clusters", []string{"", "cluster_manager.cds.update_rejected: 1"}, "proxy_rejected@1", "its clusters (CDS)"},
		{"an outage", []string{stats(1, 0), stats(0, 0), stats(0, 0), stats(1, 0)}, "proxy_disconnected@1 proxy_connected@3", "again"},
		{"disconnected from the start", []string{stats(0, 0)}, "proxy_disconnected@0", "not connected"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			text := ""
			w := &Watcher{Emit: func(ev Event) {
				got = append(got, fmt.Sprint(ev.Code, "@", ev.Time.Unix()))
				text = ev.Text
			}}
			for i, page := range tt.polls {
				w.followState(admindump.Inspect(&admindump.Pages{Stats: []byte(page)}).Facts, nil, time.Unix(int64(i), 0))
			}
			if strings.Join(got, " ") != tt.want || !strings.Contains(text, tt.text) {
				t.Errorf("got %q with the text %q; want %q with %q", got, text, tt.want, tt.text)
			}
		})
	}
}
