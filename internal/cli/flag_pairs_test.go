package cli_test

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
)

func TestAFlagTakesOnePair(t *testing.T) {
	t.Parallel()
	for value, isRefused := range map[string]bool{
		`a,stage=b`:            true,
		`a,_x=b`:               true,
		`a,b,envoy.lb/stage=c`: true,
		`a,stage:=1`:           true,
		`"a",stage="b"`:        true,
		`[1],stage=[2]`:        true,
		`x,y`:                  false,
		`a=b`:                  false,
		`a,1=b`:                false,
		`"a,stage=b"`:          false,
		`["a,stage=b"]`:        false,
		`{"k":"a,stage=b"}`:    false,
	} {
		var caller whatif.CallerFlags
		cmd := &cobra.Command{}
		caller.Bind(cmd)

		err := cmd.Flags().Set("runtime", "version="+value)
		pairs := caller.Runtime
		switch {
		case isRefused && (err == nil || !strings.Contains(err.Error(), "repeat the flag")):
			t.Errorf("%s: got the error %v, want the advice to repeat the flag", value, err)
		case !isRefused && (len(pairs) != 1 || pairs[0].Key != "version" || pairs[0].Value != value):
			t.Errorf("%s: got %v and the error %v", value, pairs, err)
		}
	}
}
