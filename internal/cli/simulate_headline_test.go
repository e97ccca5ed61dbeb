package cli

import (
	"encoding/json"
	"fmt"
	"html"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type simulationReport struct{ Results []simulate.Result }

const (
	longCluster = "outbound|8080|canary|checkout.payments-production.svc.cluster.local"
	longZone    = "northamerica-northeast1-"
)

// drawCluster returns a cluster or an assignment with long names and three zones.
func drawCluster(rnd *rand.Rand) string {
	var groups []string
	for z, zone := range []string{"a", "b", "c"} {
		var hosts []string
		for i := range 1 + rnd.IntN(4) {
			const host = "{endpoint: {address: {socket_address: {address: '2001:db8:85a3:8d3:1319:8a2e:%d:%d', port_value: 8080}}}, health_status: %s, load_balancing_weight: %d}"
			hosts = append(hosts, fmt.Sprintf(host, z+1, i+1, drawOne(rnd, "HEALTHY", "HEALTHY", "HEALTHY", "HEALTHY", "UNHEALTHY"), 1+rnd.IntN(3)))
		}
		const group = "{locality: {zone: %s}, priority: %d, load_balancing_weight: %d, lb_endpoints: [%s]}"
		groups = append(groups, fmt.Sprintf(group, longZone+zone, min(z, rnd.IntN(2)), 1+rnd.IntN(9), strings.Join(hosts, ", ")))
	}

	policy := drawOne(rnd, "", "", "", "", "", "drop_overloads: [{category: lb, drop_percentage: {numerator: 30}}]", "overprovisioning_factor: 0")
	text := fmt.Sprintf("{cluster_name: %q, endpoints: [%s], policy: {%s}}", longCluster, strings.Join(groups, ", "), policy)
	if rnd.IntN(2) == 0 {
		return text
	}

	settings := drawOne(rnd, "", "locality_weighted_lb_config: {}", "healthy_panic_threshold: {value: 0}")
	detection := drawOne(rnd, "", "outlier_detection: {max_ejection_percent: 100},")
	return fmt.Sprintf("{name: %q, type: STATIC, %s common_lb_config: {%s}, load_assignment: %s}", longCluster, detection, settings, text)
}

// drawFlags takes one of each list, and gives the zones their long names.
func drawFlags(rnd *rand.Rand, lists ...[]string) (flags []string) {
	for _, list := range lists {
		flags = append(flags, strings.Fields(strings.ReplaceAll(drawOne(rnd, list...), "ZONE-", longZone))...)
	}
	return flags
}

// simulateInAllFormats returns the first result and the text for 100 columns. It fails unless Markdown and HTML have the same
// claim and facts.
func simulateInAllFormats(t *testing.T, input string, flags []string) (r simulate.Result, text string) {
	t.Helper()
	dir := t.TempDir()
	args := append([]string{"simulate", saveAs(t, "web.yaml", input), "-o", "table"}, flags...)
	for _, format := range []string{"json", "markdown", "html"} {
		args = append(args, "-o", format+"="+filepath.Join(dir, format))
	}
	text, stderr, code := runMainWithEnv(t, map[string]string{"COLUMNS": "100"}, args...)
	if code > exit.Findings {
		t.Fatalf("%q: exit code %d: %s", flags, code, stderr)
	}

	read := func(format string) string {
		data, err := os.ReadFile(filepath.Join(dir, format))
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	var report simulationReport
	if err := json.Unmarshal([]byte(read("json")), &report); err != nil {
		t.Fatal(err)
	}

	head, _, _ := strings.Cut(text, "\n\n")
	lead := regexp.MustCompile(`(?s)<div class="lead .*?</div>`).FindString(read("html"))
	markdown := regexp.MustCompile(`\A.*\n(\n- \*\*.*)*`).FindString(read("markdown"))
	for _, other := range []string{
		regexp.MustCompile(`<[^>]*>`).ReplaceAllString(lead, ""),
		strings.NewReplacer("- **", "", ":**", "", "**", "", `\`, "").Replace(markdown),
	} {
		if !slices.Equal(wordsOf(html.UnescapeString(other)), wordsOf(head)) {
			t.Errorf("%q: the formats differ:\n%s\n%s", flags, head, other)
		}
	}
	return report.Results[0], text
}

// wordsOf ignores the semicolons between facts, for which text has line breaks.
func wordsOf(text string) []string { return strings.Fields(strings.ReplaceAll(text, "; ", " ")) }

// claimIn returns the heading of a text on one line, without the name of the cluster and the place.
func claimIn(text string) string {
	end := regexp.MustCompile(`  \(|\n  cluster  `).FindStringIndex(text)[0]
	return strings.TrimPrefix(strings.Join(strings.Fields(text[:end]), " "), longCluster+": ")
}

func TestClaimsAreShortAndTablesFit(t *testing.T) {
	t.Parallel()
	names := regexp.MustCompile(`(zone=)?` + longZone + `\w|\[[\w:]+\]:8080|without locality weights`)
	header := regexp.MustCompile(`\A(Failures, worst first.*\n)?(endpoint|failure)  `)

	seeds := testsample.Count(36, 120)
	tables := 0
	for seed := range uint64(seeds) {
		rnd := rand.New(rand.NewPCG(seed, 1))
		flags := drawFlags(rnd,
			[]string{"", "--fail zone=ZONE-a", "--fail 50%", "--unreachable zone=ZONE-a", "--fail zone=ZONE-c --unreachable zone=ZONE-b --compare"},
			[]string{"", "--set-weight zone=ZONE-b=7", "--set-locality-weight zone=ZONE-b=20", "--set-health zone=ZONE-c=DEGRADED"},
			[]string{"", "", "--set-drop lb=12.5%", "--lb-policy least_request", "--panic-threshold 10 --overprovisioning-factor 100"},
			[]string{"", "", "--failures zone", "--failures endpoint"},
			[]string{"", "--rps 1234567", "--rps 1234567 --capacity 500000", "--max-failed 20%", "--assert dropped==0"},
			[]string{"", "--client all"},
		)
		if i := slices.Index(flags, "--assert"); i >= 0 && slices.Contains(flags, "--failures") {
			flags[i+1] += "&&size(failures)>0"
		}
		_, text := simulateInAllFormats(t, drawCluster(rnd), flags)

		if claim := names.ReplaceAllString(claimIn(text), ""); len(claim) > 80 || strings.Contains(claim, ";") {
			t.Errorf("seed %d: the claim is not one short clause:\n%s", seed, text)
		}

		// A header that wraps has the title of the first column on its last line.
		for _, part := range strings.Split(text, "\n\n")[1:] {
			isProse := strings.HasPrefix(part, "note: ") || strings.HasPrefix(text, part) // a long report repeats its claim
			if isProse || !names.MatchString(part) {
				continue
			}
			tables++
			isTooWide := slices.ContainsFunc(strings.Split(part, "\n"), func(line string) bool { return len(line) > 100 })
			if isTooWide || !header.MatchString(part) {
				t.Errorf("seed %d: a table does not fit:\n%s", seed, part)
			}
		}
	}
	if tables < seeds*5/6 {
		t.Errorf("only %d tables were checked", tables)
	}
}

// expectedClaim returns words that the claim for a result must have, and its figure unless that is 0.
func expectedClaim(r *simulate.Result) (words string, share float64) {
	var dead, spilled, busiest float64
	for _, e := range r.Endpoints {
		if e.Health == "UNHEALTHY" || e.Unreachable {
			dead += e.Share
		}
		if e.Priority > 0 && !r.Panic {
			spilled += e.Share
		}
		busiest = max(busiest, e.Share)
	}
	lost := r.Unavailable
	if len(r.Failures) > 0 {
		lost, dead = r.Failures[0].Lost, r.Failures[0].ToDead
	}

	switch {
	case !r.Accepted():
		return "Envoy rejects", 0
	case r.Outcome != nil && dead > 0:
		return "would fail", r.Outcome.Failed - r.Dropped
	case dead > lost:
		return "go to unhealthy endpoints", dead
	case lost > 0:
		return "find no endpoint", lost
	case len(r.Failures) > 0:
		return "busiest endpoint", r.Failures[0].Hottest.Share
	case r.Outcome != nil && r.Outcome.Detection[0].Detected > 0:
		return "until detection", 0
	case r.Dropped > 0 && len(r.WhatIfs) == 0: // none of these what-ifs changes a drop
		return "dropped", r.Dropped
	case spilled > 0:
		return "spill over", spilled
	case r.Fleet != nil:
		return "cross zones", r.Fleet.CrossZone
	case len(r.WhatIfs) > 0:
		return "busiest endpoint", busiest
	case r.LocalityWeighted != nil:
		return "uses locality weights", 0
	}
	return " requests", 0
}

func TestClaimAgreesWithJSON(t *testing.T) {
	if testing.Short() {
		t.Skip("needs all of its seeds, which take minutes under the race detector")
	}
	t.Parallel()

	seen := map[string]bool{}
	for seed := range uint64(testsample.Count(60, 200)) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		flags := drawFlags(rnd, []string{
			"", "", "--fail zone=ZONE-a", "--fail all", "--fail zone=ZONE-b --compare", "--unreachable zone=ZONE-a", "--failures zone",
			"--caller ZONE-a=3 --caller ZONE-b=1",
		})
		r, text := simulateInAllFormats(t, drawCluster(rnd), flags)
		claim := claimIn(text)
		words, want := expectedClaim(&r)
		seen[words] = true

		percent := regexp.MustCompile(`[\d.]+%`).FindString(claim)
		got, _ := strconv.ParseFloat(strings.TrimSuffix(percent, "%"), 64) // a missing number is reported below
		hasFigure := want == 0 || math.Abs(got-100*want) <= 0.00501
		if !hasFigure || !strings.Contains(claim, words) {
			t.Errorf("seed %d: JSON has %v for %q, but the claim is %q", seed, want, words, claim)
		}
		if len(r.Failures) > 0 && !strings.Contains(claim, r.Failures[0].Name) {
			t.Errorf("seed %d: the ranking begins with %s, but the claim is %q", seed, r.Failures[0].Name, claim)
		}
	}
	if len(seen) < testsample.Count(8, 11) || len(seen) > 11 {
		t.Errorf("the runs cover only %v", seen)
	}
}
