package cli

import (
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// bootstrapAt returns the JSON of a bootstrap whose control plane is at server. It also has a static cluster at backend.
func bootstrapAt(node, server, backend string) string {
	cluster := func(name, address string) string {
		host, port, _ := net.SplitHostPort(address)
		const format = `{"name": %q, "http2_protocol_options": {}, "load_assignment": {"cluster_name": %[1]q,
			"endpoints": [{"lb_endpoints": [{"endpoint": {"address": {"socket_address": {"address": %q, "port_value": %s}}}}]}]}}`
		return fmt.Sprintf(format, name, host, port)
	}
	const format = `{"node": %s, "static_resources": {"clusters": [%s, %s]}, "dynamic_resources": {"cds_config": {"ads": {}},
		"ads_config": {"api_type": "GRPC", "grpc_services": [{"envoy_grpc": {"cluster_name": "xds"}}]}}}`
	return fmt.Sprintf(format, node, cluster("xds", server), cluster("backend", backend))
}

func TestWhatAServerGetsOfAProxysMetadata(t *testing.T) {
	t.Parallel()
	const (
		elsewhere = "192.0.2.80:18000"
		withToken = `"zone": "label-1", "link": {"auth_token": "secret-1"}`
		withOdd   = withToken + `, "license": "doubtful-value-1"`

		withNested = `"app": {"license": "doubtful-value-1"}`
	)
	commands := []string{
		"diff PROXY SERVER", "diff DUMP SERVER", "validate PROXY SERVER", "simulate PROXY SERVER",
		"why PROXY SERVER --observe=0", "why DUMP SERVER", "status PROXY --against SERVER", "status DUMP --against SERVER",
	}

	for name, c := range map[string]struct {
		metadata, flags, variable string
		isOwn                     bool
		sent                      string // of the values label, secret, doubtful and given
		code                      int    // if nothing is sent
		says                      string
	}{
		"its own server":             {metadata: withOdd, flags: "--plaintext", isOwn: true, sent: "label secret doubtful"},
		"its own, after a fallback":  {metadata: withOdd, isOwn: true, sent: "label secret doubtful"},
		"a declared forward":         {metadata: withOdd, flags: "--plaintext --authority=" + elsewhere, sent: "label secret doubtful"},
		"a forward without TLS":      {metadata: withOdd, flags: "--authority=" + elsewhere, code: exit.Failure, says: "does not speak TLS.*--plaintext"},
		"another server":             {metadata: withToken, sent: "label", says: `without its metadata "link.auth_token"`},
		"doubtful metadata":          {metadata: withOdd, flags: "--plaintext", code: exit.Usage, says: `metadata "license" may be secret.* add --authority ` + elsewhere},
		"another authority":          {metadata: withOdd, flags: "--plaintext --authority=192.0.2.81:18000", code: exit.Usage, says: "use --authority " + elsewhere + " instead.* each group in a run of its own"},
		"an authority from settings": {metadata: withOdd, flags: "--plaintext", variable: elsewhere, code: exit.Usage, says: "may be secret"},
		"a value from a flag":        {metadata: withOdd, flags: "--plaintext --node-metadata=license=given-1", sent: "label given"},
		"a nested value":             {metadata: withNested, flags: "--plaintext", code: exit.Usage, says: `"app.license".*a mapping as a whole, in JSON`},
		"a mapping from a flag":      {metadata: withNested, flags: `--plaintext --node-metadata=app={"license":"given-1"}`, sent: "given"},
		"a short password":           {metadata: `"pw": "secret-1"`, flags: "--plaintext", code: exit.Usage, says: `"pw" may be secret.* add --authority ` + elsewhere},
		"a region":                   {metadata: `"region": "label-southeast-1"`, flags: "--plaintext", sent: "label"},
		"another node":               {metadata: withOdd, flags: "--plaintext --node-id=given-1", sent: "given"},
		"an Istio node":              {metadata: withOdd + `, "ISTIO_VERSION": "1.31.0"`, flags: "--plaintext", sent: "label", says: `"license", "link.auth_token"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, command := range commands {
				server, seen := serverForNodes(t, "edge-7", "given-1")
				own := elsewhere
				if c.isOwn {
					own = strings.TrimPrefix(server, "xds://")
				}
				node := envoyNode("edge-7", envoyapi.NewestEnvoy, c.metadata)
				proxy, dump := envoyWithBootstrap(t, bootstrapAt(node, own, "192.0.2.1:80"), node)
				line := strings.NewReplacer("PROXY", "admin://"+proxy, "DUMP", dump, "SERVER", server).Replace(command + " " + c.flags)

				stdout, stderr, code := runMainWithEnv(t, map[string]string{"EDSCTL_AUTHORITY": c.variable}, strings.Fields(line)...)
				output := stdout + stderr
				for _, value := range []string{"label", "secret", "doubtful", "given"} {
					if wasSent := seen.count(value+"-") > 0; wasSent != strings.Contains(c.sent, value) {
						t.Errorf("%s: the value %q was sent: %v", command, value, wasSent)
					}
				}

				isContradicted := code == exit.Usage && strings.Contains(output, "asked as")
				isRefusedOnce := code == c.code && seen.text() == "" && !isContradicted && strings.Count(output, "--authority") <= 1
				isRight := c.sent == "" && isRefusedOnce || c.sent != "" && code <= exit.Findings
				if !isRight || !matchesUnwrapped(c.says, output) || matchesUnwrapped("secret-1|doubtful-value", output) {
					t.Errorf("%s: exit code %d, want %q in:\n%s", command, code, c.says, output)
				}
			}
		})
	}
}

func TestMetadataThatTheGivenBootstrapHasToo(t *testing.T) {
	t.Parallel()
	const elsewhere = "192.0.2.80:18000"
	nodeWith := func(token, license string) string {
		return envoyNode("edge-7", envoyapi.NewestEnvoy, fmt.Sprintf(`"link": {"auth_token": %q}, "license": %q`, token, license))
	}
	node := nodeWith("secret-1", "doubtful-value-1")

	for name, c := range map[string]struct {
		given, says           string
		isRefused, sendsToken bool
	}{
		"the same values": {given: node, sendsToken: true},
		"another token":   {given: nodeWith("secret-2", "doubtful-value-1"), says: `without its metadata "link.auth_token"`},
		"another license": {given: nodeWith("secret-1", "doubtful-value-2"), isRefused: true, says: `a --node-id other than "edge-7"`},
	} {
		for _, command := range []string{"why DUMP SERVER --node-id=edge-7", "status DUMP --against SERVER"} {
			server, seen := serverForNodes(t, "edge-7")
			_, dump := envoyWithBootstrap(t, bootstrapAt(node, elsewhere, "192.0.2.1:80"), node)
			file := saveIn(t, t.TempDir(), "envoy.json", bootstrapAt(c.given, elsewhere, "192.0.2.1:80"))
			line := strings.NewReplacer("DUMP", dump, "SERVER", server).Replace(command)

			stdout, stderr, code := runMain(t, append(strings.Fields(line), "--plaintext", "--bootstrap", file)...)
			if (code > exit.Findings) != c.isRefused || !matchesUnwrapped(c.says, stdout+stderr) {
				t.Errorf("%s, %s: exit code %d, want %q in:\n%s%s", name, command, code, c.says, stdout, stderr)
			}
			if (seen.count("secret-1") > 0) != c.sendsToken || (seen.count("doubtful-value-1") == 0) != c.isRefused {
				t.Errorf("%s, %s: the server got %s", name, command, seen.text())
			}
		}
	}
}

func TestHeaderForALocalDNSTarget(t *testing.T) {
	t.Parallel()
	server, _ := serverForNodes(t, "edge-7")
	target := strings.Replace(server, "xds://127.0.0.1", "dns:///localhost", 1)

	_, stderr, code := runMainWithEnv(t, map[string]string{"EDSCTL_PLAINTEXT": "true"}, "fetch", "--server", target, "--node-id=edge-7", "-H", "x-token: canary")
	if code != exit.OK {
		t.Errorf("exit code %d:\n%s", code, stderr)
	}
}

func TestAStaticBackendIsNotTheControlPlane(t *testing.T) {
	t.Parallel()
	server, seen := serverForNodes(t, "edge-7")
	node := envoyNode("edge-7", envoyapi.NewestEnvoy, `"auth_token": "secret-1"`)
	_, dump := envoyWithBootstrap(t, bootstrapAt(node, "192.0.2.80:18000", strings.TrimPrefix(server, "xds://")), node)

	expectRun(t, exit.OK, `without its metadata "auth_token"`, "diff", dump, server, "--plaintext", "--name=web")
	if seen.count("secret-1") > 0 {
		t.Error("the token was sent")
	}
}

func TestLogsShowOnlyPublicMetadata(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"fetch", "watch --max-updates=1"} {
		server, seen := serverForNodes(t, "edge-7")
		node := `{"id": "edge-7", "cluster": "edge", "metadata": {"team": "label-1", "api_token": 918273, "license": "doubtful-value-1"}}`
		dir := t.TempDir()
		bootstrap := saveIn(t, dir, "envoy.json", bootstrapAt(node, strings.TrimPrefix(server, "xds://"), "192.0.2.1:80"))
		recording := filepath.Join(dir, "run.rec")

		_, log, code := runMain(t, append(strings.Fields(command), "--bootstrap", bootstrap, "-vv", "--record", recording)...)
		if code != exit.OK || seen.count("doubtful-value-1") == 0 || seen.count("918273") == 0 {
			t.Fatalf("%s: exit code %d, and the server got %s\n%s", command, code, seen.text(), log)
		}
		for _, text := range []string{log, recordedMessages(t, recording)} {
			if !strings.Contains(text, "label-1") || strings.Contains(text, "doubtful-value") || strings.Count(text, "[redacted]") < 2*strings.Count(text, "label-1") {
				t.Errorf("%s: got %q", command, text)
			}
		}
	}
}

func recordedMessages(t *testing.T, recording string) (all string) {
	t.Helper()
	data, err := os.ReadFile(recording)
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`"message":"([^"]*)"`).FindAllStringSubmatch(string(data), -1) {
		message, err := base64.StdEncoding.DecodeString(match[1])
		if err != nil {
			t.Fatal(err)
		}
		all += string(message)
	}
	return all
}
