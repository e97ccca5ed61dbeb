package simulate

import "testing"

func FuzzParseAge(f *testing.F) {
	for _, seed := range []string{"all=1s", "zone=a=1h2m", "all=-1s", "zone=a", "=", "all=9999999h"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseAge(text)
		if err != nil {
			return
		}
		again, err := ParseAge(c.Selector.String() + "=" + c.Age.String())
		if err != nil || again.Age != c.Age || c.Age < 0 {
			t.Errorf("%q has the age %v, which reads back as %v, %v", text, c.Age, again.Age, err)
		}
	})
}
