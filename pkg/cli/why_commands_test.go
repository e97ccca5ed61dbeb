package cli

import (
	"testing"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
)

func TestWhyRepeatsAccessFlagsOnlyForTheSameSource(t *testing.T) {
	t.Parallel()
	flags := pflag.NewFlagSet("why", pflag.ContinueOnError)
	flags.String("context", "", "")
	flags.StringArray("header", nil, "")
	if err := flags.Parse([]string{"--context", "prod", "--header", "x-token: hunter2x"}); err != nil {
		t.Fatal(err)
	}
	flags.Visit(func(f *pflag.Flag) { setOrigin(f, fromFlag) })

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
		set := &inputSet{live: map[string]*liveInput{"k8s://shop/web": {}}}
		set.connection.xdsFlags = &xdsFlags{flags: flags}
		set.connection.besideControlPlane = tt.besideControlPlane

		gaps := []diagnose.Gap{{Command: tt.command}}
		addAccessFlags(gaps, set)
		if want := tt.command + tt.added; gaps[0].Command != want {
			t.Errorf("got %q, want %q", gaps[0].Command, want)
		}
	}
}
