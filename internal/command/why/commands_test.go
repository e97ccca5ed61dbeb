package why

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

func TestWhyRepeatsAccessFlagsOnlyForTheSameSource(t *testing.T) {
	t.Parallel()
	cmd := &cobra.Command{}
	flags := cmd.Flags()
	flags.String("context", "", "")
	flags.StringArray("header", nil, "")
	if err := flags.Parse([]string{"--context", "prod", "--header", "x-token: hunter2x"}); err != nil {
		t.Fatal(err)
	}
	noFile := func() (*settings.File, error) { return nil, nil }
	if err := flagset.FillFlags(cmd, &console.Process{ProjectConfig: noFile, UserConfig: noFile}); err != nil {
		t.Fatal(err)
	}

	for _, tt := range []struct {
		command            string
		besideControlPlane bool
		added              string
	}{
		{"edsctl why --observe 30s k8s://shop/web", false, " --context prod --header 'x-token: ...'"},
		{"edsctl why --observe 30s k8s://shop/web", true, " --context prod"},
		{"edsctl why k8s://shop/web xds://SERVER:PORT", false, " --context prod"},
		{"edsctl why admin://ADMIN", false, ""},
	} {
		set := &inputs.Set{Live: map[string]*inputs.Live{"k8s://shop/web": {Source: &source.Source{}}}}
		set.Connection.Flags = &connect.Flags{FlagSet: flags}
		set.Connection.BesideControlPlane = tt.besideControlPlane

		gaps := []diagnose.Gap{{Command: tt.command}}
		addAccessFlags(gaps, set)
		if want := tt.command + tt.added; gaps[0].Command != want {
			t.Errorf("got %q, want %q", gaps[0].Command, want)
		}
	}
}
