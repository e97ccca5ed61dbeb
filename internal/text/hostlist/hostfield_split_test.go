package hostlist_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/hostfield"
)

func TestParseSettings(t *testing.T) {
	labels := hostfield.ShortLabels{{"stage": true, "weight": true, "zone": true}}
	for text, want := range map[string][]string{
		"metadata.a.b=next,weight=2":               {"metadata.a.b next", "weight 2"},
		"weight=2,stage=a,b":                       {"weight 2", "metadata.envoy.lb.stage a,b"},
		"metadata.a.b=CN=x,OU=y":                   {"metadata.a.b CN=x,OU=y"},
		"metadata.a.b=CN=x,OU=y,zone=z":            nil,
		"stage=a,priority=1":                       nil,
		"hostname=h,locality=r/z":                  nil,
		`stage:="x,weight=2"`:                      {`metadata.envoy.lb.stage "x,weight=2"`},
		"metadata.a.b:=[1,2],weight:=2,hostname=h": {"metadata.a.b [1,2]", "weight 2", "hostname h"},
		"version=v2, stage=prod":                   {"metadata.envoy.lb.version v2", "metadata.envoy.lb.stage prod"},
		"metadata.a.b=CN=x, OU=y":                  {"metadata.a.b CN=x, OU=y"},
		"stage=dGVzdA==":                           {"metadata.envoy.lb.stage dGVzdA=="},
		"version=v2 stage=prod":                    nil,
		"version=v2;stage=prod":                    nil,
		"version=v2,track=b":                       nil,
		"version=stage=prod":                       nil,
		"metadata.envoy.lb.x=a,version=3":          nil,
		"stag=a":                                   nil,
		"zone=a":                                   nil,
		`stage:="x,weight=2`:                       nil,
	} {
		settings, err := labels.ParseSettings(text, hostfield.Host)
		var got []string
		for _, s := range settings {
			got = append(got, s.Name+" "+s.Text)
		}
		if !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestUsualLabelStaysInFreeText(t *testing.T) {
	labels := hostfield.ShortLabels{{"stage": true, "team": true}}
	for text, want := range map[string][]string{
		"metadata.app.tags=a,version=3":      {"a,version=3"},
		"metadata.app.tags=none,canary=true": {"none,canary=true"},
		"hostname=a,version=3":               {"a,version=3"},
		"metadata.app.tags=a,stage=3":        {"a", "3"}, // in use
		"metadata.app.tags:=1,version=3":     {"1", "3"},
		"weight=2,version=3":                 {"2", "3"},
		"version=3,canary=true":              {"3", "true"},
	} {
		settings, err := labels.ParseSettings(text, hostfield.Host)
		var got []string
		for _, s := range settings {
			got = append(got, s.Text)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, %v; want %q", text, got, err, want)
		}
	}
}

// FuzzSplit checks that no text is lost, except for spaces.
func FuzzSplit(f *testing.F) {
	for _, text := range []string{"a=1,b=2", `a:={"b":",c="},d:=1,`, ":=,"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		withoutSpaces := strings.NewReplacer(" ", "").Replace
		if parts := hostfield.SplitAll(text); withoutSpaces(strings.Join(parts, ",")) != withoutSpaces(text) {
			t.Errorf("%q becomes %q", text, parts)
		}
	})
}
