package capture

import "testing"

func TestUnpack(t *testing.T) {
	t.Parallel()
	for data, want := range map[string]string{"\ufeffa\r\nb": "a\r\nb", "a\rb": "a\nb", "first\x00\x00\nb": "first\nb", "\x0a\x03web": ""} {
		if got := string(Unpack([]byte(data), 100)); got != want {
			t.Errorf("%q: got %q, want %q", data, got, want)
		}
	}
}
