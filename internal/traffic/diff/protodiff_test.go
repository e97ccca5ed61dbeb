package diff_test

import (
	"fmt"
	"strings"
	"testing"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/model/protodiff"
)

func TestCompareMessages(t *testing.T) {
	t.Parallel()
	const types = `"@type": "type.googleapis.com/envoy.extensions.`
	tcp := func(fields string) string {
		return `"filters": [{"name": "t", "typed_config": {` + types + `filters.network.tcp_proxy.v3.TcpProxy", ` + fields + `}}]`
	}
	key := func(text string) string {
		return `"transport_socket": {"typed_config": {` + types + `transport_sockets.tls.v3.DownstreamTlsContext",
			"common_tls_context": {"tls_certificates": [{"private_key": {"inline_string": "` + text + `"}}]}}}`
	}
	long := strings.Repeat("x", 120)
	names := func(names ...string) string {
		return `"filter_chain_match": {"server_names": ["` + long + `", "` + strings.Join(names, `", "`) + `"]}`
	}
	subject := func(name string) string {
		return `"transport_socket": {"typed_config": {` + types + `transport_sockets.tls.v3.DownstreamTlsContext",
			"common_tls_context": {"validation_context": {"match_typed_subject_alt_names": [{"matcher": {"exact": "` + name + `"}}]}}}}`
	}
	const subjectPath = "transport_socket.typed_config.common_tls_context.validation_context.match_typed_subject_alt_names[0].matcher.exact: "
	for _, c := range []struct{ before, after, want string }{
		{tcp(`"cluster": "a", "stat_prefix": "s"`), tcp(`"statPrefix": "s", "cluster": "a"`), ""},
		{tcp(`"idle_timeout": "1s"`), tcp(`"idle_timeout": "90s"`), "filters[0].typed_config.idle_timeout: 1s > 1m30s"},
		{tcp(`"cluster": "a"`), tcp(`"cluster": "a", "max_connect_attempts": 0`), "filters[0].typed_config.max_connect_attempts:  > 0"},
		{`"filters": [{"name": "a"}, {"name": "b"}]`, `"filters": [{"name": "b"}, {"name": "a"}]`, "filters: in the order a, b > in the order b, a"},
		{`"filters": [{"name": "a"}]`, `"filters": [{"name": "b"}, {"name": "a"}]`, `filters[0]:  > {name: "b"}`},
		{`"filters": [{"name": "a"}, {"name": "b"}]`, `"filters": [{"name": "b"}]`, `filters: {name: "a"} > `},
		{`"filter_chain_match": {"server_names": ["a", "b"]}`, `"filter_chain_match": {"server_names": ["b", "a"]}`, ""},
		{`"filter_chain_match": {}`, `"filter_chain_match": {"source_type": "EXTERNAL"}`, "filter_chain_match.source_type: ANY > EXTERNAL"},
		{
			`"filter_chain_match": {"prefix_ranges": [{"prefix_len": 1}, {"prefix_len": 2}, {"prefix_len": 3}]}`,
			`"filter_chain_match": {"prefix_ranges": [{"prefix_len": 3}, {"prefix_len": 4}, {"prefix_len": 1}]}`,
			"filter_chain_match.prefix_ranges[1].prefix_len: 2 > 4",
		},
		{`"metadata": {"filter_metadata": {"m": {"n": 1}}}`, `"metadata": {"filter_metadata": {"m": {"n": 2}}}`, "metadata.filter_metadata[m][n]: 1 > 2"},
		{`"metadata": {"filter_metadata": {"m": {"n": "secret"}}}`, `"metadata": {"filter_metadata": {"m": {"n": "other"}}}`, "metadata.filter_metadata[m][n]:  > "},
		{key("secret"), key("other"), "transport_socket.typed_config.common_tls_context.tls_certificates[0].private_key:  > "},
		{"", key("secret"), "transport_socket:  > {typed_config: {common_tls_context: {tls_certificates: [{private_key: [redacted]}]}}}"},
		{names("a"), names("a", "b"), `filter_chain_match.server_names: [...] > [..., "b"]`},
		{`"name": "` + long + `1"`, `"name": "` + long + `2"`, "name: ..." + long[:30] + `1" > ...` + long[:30] + `2"`},
		{subject("a.example"), subject("b.example"), subjectPath + `"a.example" > "b.example"`},
		{subject("a.example"), subject("https://user:secret@a"), subjectPath + `"a.example" > [redacted]`},
		{`"name": "https://user:secret@a"`, `"name": "b"`, `name: [redacted] > "b"`},
	} {
		var before, after listenerv3.FilterChain
		for text, m := range map[*string]*listenerv3.FilterChain{&c.before: &before, &c.after: &after} {
			if err := protojson.Unmarshal([]byte("{"+*text+"}"), m); err != nil {
				t.Fatal(err)
			}
		}
		var got []string
		for _, d := range protodiff.Compare(&before, &after) {
			got = append(got, fmt.Sprintf("%s: %s > %s", d.NewPath, d.Old, d.New))
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", c.after, got, c.want)
		}
	}
}
