package cli

import (
	"net"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestOnlyATypedFlagSkipsTheChecksOfABootstrap(t *testing.T) {
	t.Parallel()
	const accepted, refused = "status 418", "x509|cannot check"
	address, _ := serveTLSAs(t, "xds.example")
	_, port, _ := net.SplitHostPort(address)
	_, otherCA := serveTLSAs(t, "xds.example")
	envoy := func(settings string) string {
		const socket = `transport_socket: {name: s, typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext, `
		return strings.Replace(bootstrapWith(socket+settings+"}}"), "PORT", port, 1)
	}
	validating := func(settings string) string {
		return envoy("common_tls_context: {validation_context: {" + settings + "}}")
	}

	for bootstrap, withVariable := range map[string]string{
		envoy("sni: xds.example"):                                  accepted,
		envoy("sni: other.example, auto_sni_san_validation: true"): refused,
		envoy("common_tls_context: {validation_context_sds_secret_config: {name: ca, sds_config: {ads: {}}}}"): refused,
		validating("trusted_ca: {filename: " + otherCA + "}"):                                                  refused,
		validating("verify_certificate_hash: [" + strings.Repeat("ab", 32) + "]"):                              refused,
		`xds_servers: [{server_uri: "` + address + `", channel_creds: [{type: tls}]}]`:                         refused,
	} {
		args := []string{"fetch", "--name=web", "--transport=rest", "--service=eds", "--bootstrap", saveIn(t, t.TempDir(), "bootstrap.yaml", bootstrap)}
		expectRun(t, exit.Failure, accepted, append(args, "--insecure")...)

		_, stderr, _ := runMainWithEnv(t, map[string]string{"EDSCTL_INSECURE": "true"}, args...)
		isExplained := matchesUnwrapped("only --insecure on the command line", stderr)
		if !matchesUnwrapped(withVariable, stderr) || isExplained != (withVariable == refused) {
			t.Errorf("want %q for\n%s\ngot:\n%s", withVariable, bootstrap, stderr)
		}
	}
}

func TestNoErrorQuotesThePasswordOfAURL(t *testing.T) {
	t.Parallel()
	file := saveIn(t, t.TempDir(), "web.yaml", "cluster_name: web")
	commands := []string{
		"fetch URL", "fetch web --server URL", "fetch --admin URL", "watch URL", "validate URL -o json", "simulate URL", "why URL", "status URL -o json",
		"diff FILE URL",
	}
	for _, password := range []string{"hunter2", "hunter2/x", "hunter2#x", "hunter2?x", "hunter2%zz", "/hunter2", "12/hunter2", "12?hunter2", "a@b/hunter2"} {
		for _, url := range []string{"http://USER@ADDR", "https://USER@ADDR/v3/discovery:endpoints", "xds://USER@ADDR/web", "admin://USER@ADDR"} {
			url = strings.NewReplacer("USER", "localhost:"+password, "ADDR", "127.0.0.1:1").Replace(url)
			for _, command := range commands {
				stdout, stderr, code := runMain(t, strings.Fields(strings.NewReplacer("URL", url, "FILE", file).Replace(command))...)
				if code != exit.Usage || matchesUnwrapped("hunter2|localhost:12", stdout+stderr) {
					t.Errorf("%s with %s: exit code %d:\n%s%s", command, url, code, stdout, stderr)
				}
			}
		}
	}
}
