package baseline_test

import (
	_ "embed"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Users commit files like this one, so it must stay readable. Do not regenerate it.
//
//go:embed testdata/v1.json
var version1 string

const checkedFile = "repo/deploy/eds.yaml"

func zeroWeights(localities ...int) (findings []diag.Finding) {
	for _, i := range localities {
		findings = append(findings, diag.Finding{
			File: checkedFile, Resource: "web", Rule: "locality-weight-zero", Severity: diag.Error,
			Path: diag.Path{}.Field("endpoints").Index(i).Field("load_balancing_weight"),
		})
	}
	return findings
}

func TestMarshal(t *testing.T) {
	t.Parallel()
	got, err := baseline.New("repo/baseline.json", zeroWeights(1), nil).Marshal()
	if err != nil || string(got) != version1 {
		t.Errorf("got %s, %v; want %s", got, err, version1)
	}
}

func TestFilter(t *testing.T) {
	t.Parallel()
	b, err := baseline.Parse("repo/baseline.json", []byte(version1))
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name, checked string
		found, fresh  []int
		unused        int
	}{
		{"unchanged", checkedFile, []int{1}, nil, 0},
		{"moved", checkedFile, []int{4}, nil, 0},
		{"one more before it", checkedFile, []int{0, 1}, []int{0}, 0},
		{"fixed", checkedFile, nil, nil, 1},
		{"not checked", "other.yaml", nil, nil, 0},
	} {
		fresh, unused := b.Filter(zeroWeights(tt.found...), nil, []string{tt.checked})
		if diff := cmp.Diff(zeroWeights(tt.fresh...), fresh); diff != "" || unused != tt.unused {
			t.Errorf("%s: %d unused, want %d; findings (-want +got):\n%s", tt.name, unused, tt.unused, diff)
		}
	}
}

func TestParseErrors(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ old, new, want string }{
		{"edsctl-baseline", "other", "not a baseline file"},
		{`"1"`, `"2"`, `unsupported format_version "2"`},
		{`"rule"`, "<<<<<<<", "line 8: invalid character '<'"},
		{`"web"`, "1", "line 7: unexpected number"},
		{`"rule"`, `"rules"`, "findings[0]: file, rule and severity are required"},
	} {
		_, err := baseline.Parse("b.json", []byte(strings.Replace(version1, tt.old, tt.new, 1)))
		if err == nil || !strings.HasPrefix(err.Error(), tt.want) {
			t.Errorf("got %v, want %s", err, tt.want)
		}
	}
}

func FuzzBaseline(f *testing.F) {
	f.Add([]byte(version1))
	f.Fuzz(func(t *testing.T, data []byte) {
		b, err := baseline.Parse("b.json", data)
		if err != nil {
			return
		}
		if data, err = b.Marshal(); err != nil {
			t.Fatal(err)
		}
		if again, err := baseline.Parse("b.json", data); err != nil || !slices.Equal(again.Findings, b.Findings) {
			t.Errorf("round trip of %s: %v, %v", data, again, err)
		}
	})
}

func TestOnlyAComparisonCountsSeverity(t *testing.T) {
	t.Parallel()
	warnings, errs := zeroWeights(1), zeroWeights(1)
	warnings[0].Severity = diag.Warning

	if fresh, unused := baseline.New("repo/baseline.json", warnings, nil).Filter(errs, nil, []string{checkedFile}); len(fresh)+unused > 0 {
		t.Errorf("got the fresh findings %v and %d unused entries, want none", fresh, unused)
	}
	if introduced := baseline.Introduced(warnings, errs, nil, nil); len(introduced) != 1 {
		t.Errorf("got the introduced findings %v, want the error", introduced)
	}
	if introduced := baseline.Introduced(errs, warnings, nil, nil); len(introduced) != 0 {
		t.Errorf("got the introduced findings %v, want none for an error that has become a warning", introduced)
	}
}
