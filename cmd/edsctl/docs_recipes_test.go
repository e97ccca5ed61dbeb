package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/mattn/go-shellwords"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

func textOf(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("../..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestReadmeShowsItsAssignment(t *testing.T) {
	const file = "testdata/example/shop/eds.yaml"
	if !strings.Contains(textOf(t, "README.md"), "```yaml\n"+textOf(t, file)+"```\n") {
		t.Errorf("no block of the README equals %s", file)
	}
}

// TestReadmeSettings gives production a load of 1.7, which only its own limit forbids.
func TestReadmeSettings(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}

	settings := regexp.MustCompile("(?s)```yaml\n(exclude:.*?)```").FindStringSubmatch(textOf(t, "README.md"))
	if settings == nil {
		t.Fatal("the README shows no settings")
	}

	shell := &exampleShell{t: t, dir: t.TempDir()}
	if err := os.CopyFS(shell.dir, os.DirFS("../../testdata/example/repository")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(shell.dir, ".edsctl.yaml"), []byte(settings[1]), 0o600); err != nil {
		t.Fatal(err)
	}

	output := shell.run(`git init -q && git add . && git -c user.name=me -c user.email=me@example.com commit -qm shop &&
		edsctl validate && edsctl edit eds/prod/cart.yaml set 192.0.2.1 weight=2 && edsctl diff --base HEAD`)
	if !strings.Contains(output, "the limit is 1.5") {
		t.Errorf("the gate did not apply the limit of production:\n%s", output)
	}
}

// recipeListener completes the bootstrap of testdata/example/shop, for --route.
const recipeListener = `  listeners:
  - name: http
    address: {socket_address: {address: 127.0.0.1, port_value: 8000}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: http
          http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          route_config:
            virtual_hosts: [{name: shop, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: checkout}}]}]
`

// recipeProxies is a local cluster, for zone-aware routing.
const recipeProxies = `
cluster_name: proxies
endpoints:
- locality: {region: eu, zone: a}
  lb_endpoints: [{endpoint: {address: {socket_address: {address: 198.51.100.2, port_value: 80}}}}]
`

const recipeBootstrap = `
node: {id: edge-1, cluster: edge}
dynamic_resources:
  ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: "127.0.0.1:18000", stat_prefix: xds}}]}
  cds_config: {ads: {}}
`

// newRecipeShell returns a shell in a new directory, with the files and the server that a line of the README needs.
func newRecipeShell(t *testing.T, line string) *exampleShell {
	t.Helper()
	shell := &exampleShell{t: t, dir: t.TempDir(), servers: map[string]string{}}
	if err := os.CopyFS(filepath.Join(shell.dir, "deploy"), os.DirFS("../../testdata/example/shop")); err != nil {
		t.Fatal(err)
	}

	assignment := textOf(t, "testdata/example/shop/eds.yaml")
	files := map[string]string{
		"eds.yaml":   assignment,
		"old.yaml":   assignment,
		"new.yaml":   strings.Replace(assignment, "192.0.2.3", "192.0.2.4", 1),
		"envoy.yaml": textOf(t, "testdata/example/shop/envoy.yaml") + recipeListener,
		"hosts.csv":  textOf(t, "testdata/example/hosts.csv"),

		"proxies.yaml": recipeProxies,
	}
	if strings.Contains(line, "HOST:PORT") || strings.Contains(line, "--bootstrap") {
		shell.serve("edsctl serve deploy")
		files["envoy.yaml"] = shell.withActualAddresses(recipeBootstrap)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(shell.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return shell
}

// TestReadmeRecipes runs the commands that the README shows without their output. Each must succeed on the README's assignment.
func TestReadmeRecipes(t *testing.T) {
	lines := regexp.MustCompile(`(?m)^edsctl .*`).FindAllString(strings.Join(shellBlocks(textOf(t, "README.md")), ""), -1)
	if len(lines) < 29 {
		t.Fatalf("found only %d commands", len(lines))
	}

	needsMore := []string{"--base", "--cacert", "ADMIN:PORT"} // a checkout, certificates or an Envoy
	for _, line := range lines {
		line, _, _ = strings.Cut(line, "  #")
		t.Run(strings.Fields(line)[1], func(t *testing.T) {
			t.Parallel()
			if slices.ContainsFunc(needsMore, func(word string) bool { return strings.Contains(line, word) }) {
				checkFlagsParse(t, line)
				return
			}

			if out, err := runRecipe(t, line); err != nil {
				t.Errorf("%s: %v\n%s", line, err, out)
			}
		})
	}
}

// runRecipe runs a line of the README. On Linux, HOST is 0.0.0.0, which reaches a local server but counts as another host.
func runRecipe(t *testing.T, line string) ([]byte, error) {
	t.Helper()
	shell := newRecipeShell(t, line)
	address := shell.withActualAddresses("127.0.0.1:18000")
	if runtime.GOOS == "linux" {
		address = strings.Replace(address, "127.0.0.1", "0.0.0.0", 1)
	}

	runnable := strings.NewReplacer("HOST:PORT", address, "--for 30s", "--max-updates 1 --timeout 30s --for 30s")
	return shell.command(runnable.Replace(line)).CombinedOutput()
}

func TestRecipesForLoopbackFail(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has a local address that counts as remote")
	}

	for line, advice := range map[string]string{
		"edsctl fetch HOST:PORT checkout":                     "add --plaintext",
		"edsctl diff eds.yaml HOST:PORT/checkout --plaintext": "xds://0.0.0.0:",
	} {
		if out, err := runRecipe(t, line); err == nil || !strings.Contains(string(out), advice) {
			t.Errorf("%s: got %v, want a failure with %q:\n%s", line, err, advice, out)
		}
	}
}

func shellBlocks(page string) []string {
	return regexp.MustCompile("(?s)```sh\n.*?```\n").FindAllString(page, -1)
}

func checkFlagsParse(t *testing.T, line string) {
	t.Helper()
	words, err := shellwords.Parse(line)
	if err != nil {
		t.Fatal(err)
	}

	cmd, args, err := cli.NewRoot(&console.Env{}).Find(words[1:])
	if err == nil {
		err = cmd.ParseFlags(args)
	}
	if err != nil {
		t.Errorf("%s: %v", line, err)
	}
}
