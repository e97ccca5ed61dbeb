package canonical

import "testing"

func TestCutLocality(t *testing.T) {
	for text, want := range map[string][2]string{
		"eu/a=3":               {"eu/a", "3"},
		"zone=a=3":             {"zone=a", "3"},
		"zone=3":               {"zone", "3"},
		"region=eu,zone=a=3":   {"region=eu,zone=a", "3"},
		"zone=a=env=prod.yaml": {"zone=a", "env=prod.yaml"},
		"a=env=prod.yaml":      {"a", "env=prod.yaml"},
		"a=":                   {},
	} {
		if locality, value, _ := CutLocality(text); [2]string{locality, value} != want {
			t.Errorf("%s: got %q and %q, want %q", text, locality, value, want)
		}
	}
}

func FuzzLocalityArgument(f *testing.F) {
	for _, text := range []string{"zone=a=1", "/a=1", "zone=a,sub_zone=1=x", "//="} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		locality, value, ok := CutLocality(text)
		if ok && locality+"="+value != text {
			t.Errorf("%q is cut into %q and %q", text, locality, value)
		}
		if _, literal := OpenZone(Place(ParseLocalityArgument(locality))); literal != Place(ParseLocality(locality)) {
			t.Errorf("without an input, %q means %v", locality, literal)
		}
	})
}
