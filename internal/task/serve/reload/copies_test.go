package reload

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestCopiesAtTheStart(t *testing.T) {
	const refused = ""
	for files, want := range map[string]string{
		"d/backup.yaml=web@1 d/web.yaml=web@2":                       refused,
		"d/backup.yaml=web@1 d/web.yaml=bad-web":                     refused,
		"d/old/web.yaml=web@1 d/web.yaml=web@2":                      refused,
		"d/web-new.yaml=web@1 d/web-old.yaml=web@2":                  refused,
		"d/web.yaml=web@1+web@2":                                     refused,
		"d/backup.yaml=web@1 d/web-old.yaml=web@1 d/web.yaml=web@2":  refused,
		"d/backup.yaml=web@1 d/web.yaml=web@1":                       "web@1",
		"d/web-new.yaml=web@1 d/web-old.yaml=web@2 d/web.yaml=web@3": "web@3",
		"d/backup.yaml=web@2 d/web-old.yaml=web@1 d/web.yaml=web@2":  "web@2",
	} {
		t.Run(files, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for change := range strings.FieldsSeq(files) {
				apply(t, change)
			}

			got := refused
			config := Config{Paths: []string{"d"}, Publish: func(list []server.Assignment, _ server.Gaps) error {
				got = shown(list)
				return nil
			}}
			config.Workspace.Profile.Validation.Clients = []diag.Client{diag.Envoy}
			_, err := New(config).Load(t.Context())

			isRefused := err != nil && strings.Contains(err.Error(), `different versions of "web" in d/`)
			if got != want || isRefused != (want == refused) {
				t.Errorf("serving %q with the error %v, want %q", got, err, want)
			}
		})
	}
}
