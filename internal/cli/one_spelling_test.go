package cli

import (
	"encoding/csv"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// zonedHosts returns a locality for each zone, with the hosts 192.0.2.first and up.
func zonedHosts(first int, zones ...string) string {
	const group = `
  - locality: {region: eu, zone: %s}
    load_balancing_weight: 1
    lb_endpoints:
    - endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}
      metadata: {filter_metadata: {envoy.lb: {version: v1}}}`
	var text strings.Builder
	for i, zone := range zones {
		fmt.Fprintf(&text, group, zone, first+i)
	}
	return text.String() + "\n"
}

// spellingSite writes a proxy with the clusters web and db, whose assignments have other names, and starts a control plane.
// It returns the values of the variables in command lines.
func spellingSite(t *testing.T) *strings.Replacer {
	t.Helper()
	const (
		cluster  = `{name: %s, type: EDS, eds_cluster_config: {service_name: %[1]s_hosts, eds_config: {path_config_source: {path: ./%[1]s.yaml}}}}`
		response = "resources:\n- \"@type\": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment\n  cluster_name: %s_hosts\n  endpoints:%s"
	)
	dir := t.TempDir()
	listener := strings.Replace(socketListener, rdsSource, "route_config: {"+virtualHosts+"}", 1)
	saveIn(t, dir, "envoy.yaml", fmt.Sprintf("node: {id: a, cluster: a}\nstatic_resources: {listeners: [{name: in, %s}], clusters: [%s, %s]}\n",
		listener, fmt.Sprintf(cluster, "db"), fmt.Sprintf(cluster, "web")))
	saveIn(t, dir, "web.yaml", fmt.Sprintf(response, "web", zonedHosts(1, "a", "b", "c")))
	saveIn(t, dir, "db.yaml", fmt.Sprintf(response, "db", zonedHosts(11, "d", "e")))
	next := saveIn(t, t.TempDir(), "web.yaml", fmt.Sprintf(response, "web", zonedHosts(2, "a", "b", "c")))

	served := shopResources(socketListener).plus(edsCluster("db", "192.0.2.11"))
	server := served.atAddress(t, ordinaryADS)
	dump := filepath.Join(t.TempDir(), "dump.json")
	expectRun(t, exit.OK, "", "fetch", server, "--with-clusters", "-o", dump)

	zoneAware := "--local-cluster " + dir + "/web.yaml --runtime upstream.zone_routing.min_cluster_size=1"
	return strings.NewReplacer("$DIR", dir, "$NEXT", next, "$SERVER", server, "$DUMP", dump, "$ZONE_AWARE", zoneAware)
}

// selectorCommands have every place that takes a selector.
func selectorCommands() []string {
	return []string{
		"simulate $DIR -o csv --fail @", "simulate $DIR -o csv --fail @=1", "simulate $DIR -o csv --unreachable @", "simulate $DIR -o csv --sweep @",
		"simulate $DIR -o csv --set-health @=DRAINING", "simulate $DIR -o csv --set-weight @=3", "simulate $DIR -o csv --age @=1s",
		"simulate $DIR -o csv --locality-weighted --set-locality-weight @=3", "simulate $DIR -o csv --route shop/ --fail @",
		"simulate $DIR -o csv --caller a=1 --caller b=1 --fail @", "simulate $DIR -o csv --assert share('@')<0.7",
		"edit $DIR --dry-run drain @", "edit $DIR/envoy.yaml --dry-run drain @", "edit $DIR/web.yaml --dry-run drain @", "edit $DIR --all --dry-run drain @",
		"edit $DIR --dry-run remove @", "edit $DIR --dry-run set @ weight=3", "edit $DIR --dry-run scale-weights @ 2",
		"edit $DIR --dry-run shift @ 50%", "edit $DIR --dry-run move @ priority=1",
	}
}

// withoutSelectors removes the column in which CSV repeats the command line. Other output stays as it is.
func withoutSelectors(output string) string {
	rows, err := csv.NewReader(strings.NewReader(output)).ReadAll()
	if err != nil || len(rows) == 0 {
		return output
	}

	column := slices.IndexFunc(rows[0], func(name string) bool { return name == "what_ifs" || name == "selector" })
	if column < 0 {
		return output
	}
	for _, row := range rows {
		row[column] = ""
	}
	return fmt.Sprint(rows)
}

func TestEachSpellingWorksInEveryCommand(t *testing.T) {
	t.Parallel()
	site := spellingSite(t)
	takeCluster := []string{"validate $DIR @", "simulate $DIR @", "diff $DIR $DIR @", "why $DIR @", "edit $DIR --dry-run drain zone=a @"}

	for _, tt := range []struct {
		concept   string
		commands  []string // with @ for the spelling
		spellings []string
		sameAs    string // a spelling that prints the same on standard output
		code      int
		pattern   string // that either stream has
	}{
		{concept: "a cluster", commands: takeCluster, spellings: []string{"--name web", "--name web_hosts"}},
		{concept: "a served cluster", commands: []string{"fetch $SERVER @"}, spellings: []string{"--name web", "web --name web"}, sameAs: "web"},
		{
			concept: "a live cluster", spellings: []string{"--name web"}, pattern: "web|in sync",
			commands: []string{"watch $SERVER --max-updates 1 @", "status $DUMP --against xds://$SERVER @", "convert $DUMP --to-shape assignment @"},
		},
		{concept: "a name as a file", commands: takeCluster, spellings: []string{"--cluster web"}, code: exit.Failure, pattern: "--name web"},
		{
			concept: "a flag that is missing", spellings: []string{"--cluster web", "--cluster=web"}, code: exit.Usage, pattern: "--name web",
			commands: []string{"fetch $SERVER @", "watch $SERVER @", "status $DUMP @"},
		},
		{
			concept: "several hosts", commands: append(selectorCommands(), "why $DIR --endpoint @"), sameAs: "zone!=c",
			spellings: []string{"192.0.2.1,192.0.2.2", "eu/a,eu/b", "zone=a,zone=b", "cluster=web,zone!=c", "cluster=web_hosts,zone=a,zone=b"},
		},
		{concept: "hosts of two clusters", commands: []string{"simulate $DIR -o csv --fail @"}, spellings: []string{"zone=a,zone=d"}, sameAs: "zone=a --fail zone=d"},
		{concept: "hosts of two files", commands: []string{"edit $DIR --dry-run drain @"}, spellings: []string{"zone=a,zone=d"}, sameAs: "zone=a zone=d"},
		{concept: "a mistyped member", commands: selectorCommands(), spellings: []string{"192.0.2.1,192.0.2.99"}, code: exit.Usage, pattern: `selector "192.0.2.99"`},
		{concept: "an absent member", commands: []string{"why $DIR --endpoint @"}, spellings: []string{"192.0.2.1,192.0.2.99"}, pattern: "endpoint-absent"},
		{
			concept: "a bare zone", spellings: []string{"a"}, code: exit.Usage, pattern: "zone=a",
			commands: []string{"simulate $DIR --fail @", "simulate $DIR --sweep @", "edit $DIR --dry-run drain @"},
		},
		{
			concept: "a zone", spellings: []string{"zone=a", "region=eu,zone=a", "a"}, sameAs: "eu/a",
			commands: []string{
				"simulate $DIR $ZONE_AWARE --name web --node-locality @", "simulate $DIR $ZONE_AWARE --name web --caller @=3 --caller b=1",
				"simulate --caller-file @=$DIR/web.yaml --caller-file b=$NEXT", "diff $DIR/web.yaml $NEXT $ZONE_AWARE --max-shift 100 --node-locality @",
				"create web --endpoint 192.0.2.1:80,locality=eu/a --locality-weight @=3",
			},
		},
		{
			concept: "a zone as a flag", spellings: []string{"--zone a"}, code: exit.Usage, pattern: "zone=",
			commands: []string{"edit $DIR add 192.0.2.9 @", "create web --endpoint 192.0.2.1:80 @"},
		},
		{
			concept: "a host's fields", spellings: []string{"version=v2,weight=2"}, sameAs: "metadata.envoy.lb.version=v2,weight=2", pattern: "load_balancing_weight: 2",
			commands: []string{"edit $DIR/web.yaml --dry-run set zone=a @", "edit $DIR/web.yaml --dry-run add 192.0.2.9,zone=a,@"},
		},
		{
			concept: "several files", spellings: []string{"$DIR/db.yaml $DIR/envoy.yaml $DIR/web.yaml"}, sameAs: "$DIR",
			commands: []string{"validate @", "simulate @", "edit @ --all --dry-run set all weight=2"},
		},
		{concept: "a route", commands: []string{"simulate $DIR --route @", "why $DIR --route @"}, spellings: []string{"/cart"}, sameAs: "shop/cart"},
		{
			concept: "a control plane", spellings: []string{"$SERVER", "xds://$SERVER"},
			commands: []string{"fetch @", "watch @ --max-updates 1", "validate @", "simulate @", "diff @ @", "status $DUMP --against @"},
		},
		{
			concept: "both clients", spellings: []string{"envoy,grpc", "grpc,envoy"}, sameAs: "all",
			commands: []string{"validate $NEXT --client @", "simulate $NEXT --client @", "diff $NEXT $NEXT --client @", "why $NEXT --client @", "fetch $SERVER --client @"},
		},
		{
			concept: "a repeat", spellings: []string{"--client grpc --client envoy"}, sameAs: "--client envoy", pattern: `warning: --client "grpc"`,
			commands: []string{"validate $DIR @", "simulate $DIR @", "diff $DIR $DIR @", "why $DIR @", "fetch $SERVER @", "create web --endpoint 192.0.2.1:80 @"},
		},
		{concept: "a repeated format", commands: []string{"status $DUMP @", "version @"}, spellings: []string{"-o text -o json"}, pattern: "warning: --output"},
	} {
		t.Run(tt.concept, func(t *testing.T) {
			t.Parallel()
			for _, command := range tt.commands {
				run := func(spelling string) (stdout, stderr string, code int) {
					return runMain(t, strings.Fields(site.Replace(strings.ReplaceAll(command, "@", spelling)))...)
				}
				var want string
				if tt.sameAs != "" {
					want, _, _ = run(tt.sameAs)
				}

				for _, spelling := range tt.spellings {
					stdout, stderr, code := run(spelling)
					if code != tt.code || !regexp.MustCompile(tt.pattern).MatchString(stdout+stderr) {
						t.Errorf("%s with %s: exit code %d, want %d and %q in:\n%s%s", command, spelling, code, tt.code, tt.pattern, stdout, stderr)
					} else if tt.sameAs != "" && withoutSelectors(stdout) != withoutSelectors(want) {
						t.Errorf("%s with %s prints\n%s\nbut with %s\n%s", command, spelling, stdout, tt.sameAs, want)
					}
				}
			}
		})
	}
}

func TestRepeatsWarnOnlyOfLostValues(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--timeout 60s --timeout 1m -v -v --retry --retry=false --name a --name b": "",
		"--color never --color auto":                   `--color "never"`,
		"-o json -o yaml":                              `--output "json"`,
		"--server https://me:hunter2x@cp --server cp2": `--server "https://***@cp"`,
	} {
		var stderr strings.Builder
		cmd, _, err := NewRoot(&console.Env{Stderr: &stderr}).Find([]string{"fetch"})
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.ParseFlags(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		if got := regexp.MustCompile(`--\S+ "\S+"`).FindString(stderr.String()); got != want {
			t.Errorf("%s: got %q, want a warning of %q", args, &stderr, want)
		}
	}
}

func TestFetchIgnoresTheVariableOfName(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).asServer(t, ordinaryADS)
	stdout, stderr, _ := runMainWithEnv(t, map[string]string{"EDSCTL_NAME": "other"}, "fetch", server)
	if !strings.Contains(stdout, "cluster_name: web") {
		t.Errorf("the assignment is missing:\n%s%s", stdout, stderr)
	}
}

func TestAdviceOmitsExcludedFlags(t *testing.T) {
	t.Parallel()
	site := spellingSite(t)
	fixable := saveIn(t, t.TempDir(), "eds.yaml", "cluster_name: web\npolicy: {drop_overloads: [{category: lb, drop_percentage: 5}]}\n")
	for _, tt := range []struct{ command, advised, excluding string }{
		{"simulate $DIR --unreachable zone=a", "--route", "--name web"},
		{"validate " + fixable, "--fix", "--name web"},
	} {
		for line, want := range map[string]bool{tt.command: true, tt.command + " " + tt.excluding: false} {
			stdout, stderr, _ := runMain(t, strings.Fields(site.Replace(line))...)
			if strings.Contains(stdout+stderr, tt.advised) != want {
				t.Errorf("%s: advising %s should be %t:\n%s%s", line, tt.advised, want, stdout, stderr)
			}
		}
	}
}
