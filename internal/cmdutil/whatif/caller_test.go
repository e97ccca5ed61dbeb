package whatif

import (
	"strings"
	"testing"
)

func TestAFlagTakesOnePair(t *testing.T) {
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
		pair, err := parseKeyValue("version=" + value)
		switch {
		case isRefused && (err == nil || !strings.Contains(err.Error(), "repeat the flag")):
			t.Errorf("%s: got the error %v, want the advice to repeat the flag", value, err)
		case !isRefused && pair != keyValue{"version", value}:
			t.Errorf("%s: got %v and the error %v", value, pair, err)
		}
	}
}
