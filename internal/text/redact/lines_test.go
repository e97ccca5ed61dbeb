package redact

import "testing"

func TestLines(t *testing.T) {
	t.Parallel()
	var lines Lines
	lines.Add("a", []byte("a: 1\r\nb: 2\npassword: s3cret"))
	lines.Add("b", []byte("c: 3\nd: 4\n"))
	for _, tt := range []struct {
		file   string
		number int
		want   string // empty if there is no such line
	}{
		{"a", 2, "b: 2"}, {"a", 2, "b: 2"}, {"a", 3, "password: ******"}, {"a", 1, "a: 1"}, {"b", 1, "c: 3"}, {"b", 2, "d: 4"}, {"a", 2, "b: 2"},
		{"a", 0, ""}, {"c", 1, ""},
	} {
		if got, ok := lines.Line(tt.file, tt.number); got != tt.want || ok != (tt.want != "") {
			t.Errorf("%s:%d: got %q, %t; want %q", tt.file, tt.number, got, ok, tt.want)
		}
	}
}
