package redact

import "testing"

func TestSentHidesHeaders(t *testing.T) {
	tests := []struct {
		name, header, value string
		reply               string // marks with «» what must be hidden
	}{
		{"whole value", "authorization", "Bearer s3cret", "refused «Bearer s3cret» for web"},
		{"without the scheme", "authorization", "Bearer s3cret", "Bearer token «s3cret» has expired"},
		{"Basic as sent", "authorization", "Basic YW5uOnMzY3JldA==", "refused «YW5uOnMzY3JldA==»"},
		{"Basic decoded", "authorization", "basic YW5uOnMzY3JldA==", "refused «ann:s3cret»: «s3cret» is wrong for ann"},
		{"cookies", "cookie", "session=s3cret; csrf=t0ken", "session «s3cret» does not match csrf «t0ken»"},
		{"binary", "x-proof-bin", "s3cret!", "got «czNjcmV0IQ==», also written «czNjcmV0IQ»"},
		{"quoted", "x-api-key", `s3"cr\et`, `bad key "«s3\"cr\\et»"`},
		{"in a URL", "x-api-key", "s3 c/t", "GET /keys/«s3%20c%2Ft»?again=«s3+c%2Ft»"},
		{"spaces around the value", "x-api-key", " s3cret\n", "bad key '«s3cret»'"},
		{"ordinary header", "x-tenant", "payments", "no tenant «payments»"},
		{"three characters stay", "x-api-key", "the", "the key is wrong"},
		{"four characters, as a word", "x-api-key", "prod", "«prod» «prod», not product, reprod or éprod"},
		{"five characters, as a word", "x-api-key", "stage", "«stage» is not staged"},
		{"six characters, anywhere", "x-api-key", "s3cret", "key_«s3cret»2"},
		{"short, ending in punctuation", "x-api-key", "pw1!", "«pw1!» is wrong, and so is «pw1!»"},
		{"short, ending in an accent", "x-api-key", "café", `bad key "«café»"`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var sent Sent
			sent.AddHeader(tt.header, tt.value)
			want := marked.ReplaceAllString(tt.reply, "***")
			if got := sent.Hide(unmarked(tt.reply)); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestSentHidesAllOfAValueThatContainsAnother(t *testing.T) {
	for _, values := range [][]string{{"s3cret", "s3cret-and-more"}, {"s3cret-and-more", "s3cret"}} {
		var sent Sent
		sent.Add(values...)
		if got := sent.Hide("s3cret-and-more or s3cret"); got != "*** or ***" {
			t.Errorf("%q: got %s", values, got)
		}
	}
}

func TestSentHideCertain(t *testing.T) {
	const version = "staging-42"
	tests := []struct {
		headers []string // each has the value "staging"
		want    string
	}{
		{[]string{"x-env"}, version},
		{[]string{"x-env", "x-tier"}, version},
		{[]string{"x-api-key"}, "***-42"},
		{[]string{"x-env", "x-api-key"}, "***-42"},
		{[]string{"x-api-key", "x-env"}, "***-42"},
	}
	for _, tt := range tests {
		var sent Sent
		for _, name := range tt.headers {
			sent.AddHeader(name, "staging")
		}
		if got := sent.HideCertain(version); got != tt.want {
			t.Errorf("%q: got %s, want %s", tt.headers, got, tt.want)
		}
	}
}

func TestSentIsEmpty(t *testing.T) {
	for value, want := range map[string]bool{"": true, "abc": true, "abcd": false} {
		var sent Sent
		sent.Add(value)
		if got := sent.IsEmpty(); got != want {
			t.Errorf("after adding %q: got %t", value, got)
		}
	}
}
