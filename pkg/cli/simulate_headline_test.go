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
	"strconv"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

type simulationReport struct{ Results []simulate.Result }

// drawSimulation returns a cluster with zones a, b and c, and the flags of a run.
func drawSimulation(rnd *rand.Rand) (text string, flags []string) {
	var groups []string
	for z, zone := range []string{"a", "b", "c"} {
		var hosts []string
		for i := range 1 + rnd.IntN(4) {
			hosts = append(hosts, fmt.Sprintf("{endpoint: {address: {socket_address: {address: 192.0.%d.%d, port_value: 80}}}, health_status: %s, load_balancing_weight: %d}",
				z, i+1, drawOne(rnd, "HEALTHY", "HEALTHY", "HEALTHY", "HEALTHY", "UNHEALTHY"), 1+rnd.IntN(3)))
		}
		priority := min(z, rnd.IntN(2))
		groups = append(groups, fmt.Sprintf("{locality: {zone: %s}, priority: %d, load_balancing_weight: %d, lb_endpoints: [%s]}", zone, priority, 1+rnd.IntN(9), strings.Join(hosts, ", ")))
	}
	policy := drawOne(rnd, "", "", "", "drop_overloads: [{category: lb, drop_percentage: {numerator: 30}}]", "overprovisioning_factor: 0")
	text = fmt.Sprintf("{cluster_name: web, endpoints: [%s], policy: {%s}}", strings.Join(groups, ", "), policy)
	if rnd.IntN(2) == 0 {
		settings := drawOne(rnd, "", "locality_weighted_lb_config: {}", "healthy_panic_threshold: {value: 0}")
		text = fmt.Sprintf("{name: web, type: STATIC, common_lb_config: {%s}, load_assignment: %s}", settings, text)
	}
	flags = strings.Fields(drawOne(rnd, "", "", "--fail zone=a", "--fail all", "--fail zone=b --compare", "--unreachable zone=a", "--failures zone", "--caller a=3 --caller b=1"))
	return text, flags
}

// firstLines runs simulate once, and returns its result and the first line of text, Markdown and HTML without their markup.
func firstLines(t *testing.T, args ...string) (r simulate.Result, lines [3]string) {
	t.Helper()
	dir := t.TempDir()
	for _, format := range []string{"json", "markdown", "html"} {
		args = append(args, "-o", format+"="+filepath.Join(dir, format))
	}
	text, stderr, code := runMain(t, append(args, "-o", "table")...)
	if code > exitFindings {
		t.Fatalf("exit code %d: %s", code, stderr)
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
	lead := regexp.MustCompile(`<div class="lead \w+"><p>(.*?)</p>`).FindStringSubmatch(read("html"))[1]
	lead = html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(lead, ""))
	markdown := strings.NewReplacer("**", "", `\`, "").Replace(read("markdown"))
	for i, page := range []string{text, html.UnescapeString(markdown), lead} {
		line, _, _ := strings.Cut(page, "\n")
		lines[i] = strings.Join(strings.Fields(line), " ")
	}
	return report.Results[0], lines
}

// claims returns the share that the first line must give for each phrase. That of a phrase which must be absent is 0.
func claims(r *simulate.Result) map[string]float64 {
	if len(r.Failures) > 0 {
		return map[string]float64{"find no endpoint": r.Failures[0].Lost, "go to failed hosts": r.Failures[0].ToDead}
	}
	var dead, spilled float64
	for _, e := range r.Endpoints {
		if e.Health == "UNHEALTHY" || e.Unreachable {
			dead += e.Share
		}
		if e.Priority > 0 && !r.Panic {
			spilled += e.Share
		}
	}
	want := map[string]float64{"spill over": spilled}
	if r.Fleet != nil {
		want["cross zones"] = r.Fleet.CrossZone
	}
	if r.Outcome != nil && dead > 0 {
		want[`fail(?:;| \()`] = r.Outcome.Failed
		return want
	}
	want["find no endpoint"], want["go to failed hosts"], want["are dropped"] = r.Unavailable, dead, r.Dropped
	return want
}

func TestFirstLineAgreesWithJSON(t *testing.T) {
	if testing.Short() {
		t.Skip("needs all of its seeds, which take minutes under the race detector")
	}
	t.Parallel()
	seen := map[string]bool{}
	for seed := range uint64(150) {
		text, flags := drawSimulation(rand.New(rand.NewPCG(seed, 0)))
		r, lines := firstLines(t, append([]string{"simulate", saveAs(t, "web.yaml", text)}, flags...)...)
		line := lines[0]
		if lines[1] != line || lines[2] != line {
			t.Errorf("seed %d: the formats differ:\n%s", seed, strings.Join(lines[:], "\n"))
		}
		if strings.Contains(line, "Envoy rejects") == r.Accepted() {
			t.Errorf("seed %d: the verdict is %s, but the first line is %q", seed, r.Verdict, line)
		}
		if !r.Accepted() {
			seen["rejected"] = true
			continue
		}
		if len(r.Failures) > 0 && !strings.Contains(line, " if "+r.Failures[0].Name+" fails") {
			t.Errorf("seed %d: the ranking begins with %s, but the first line is %q", seed, r.Failures[0].Name, line)
		}
		if _, rest, _ := strings.Cut(line, "hottest survivor"); strings.Contains(rest, "marked down") {
			t.Errorf("seed %d: the failing requests do not come first in %q", seed, line)
		}
		if depends := r.LocalityWeighted != nil; depends != strings.Contains(line, "uses locality weights") {
			t.Errorf("seed %d: locality weights matter: %v, but the first line is %q", seed, depends, line)
		}
		own, _, _ := strings.Cut(line, "; already,")
		own, _, _ = strings.Cut(own, ", with which")
		for phrase, want := range claims(&r) {
			got := 0.0
			if match := regexp.MustCompile(`([\d.]+)% (?:of requests )?` + phrase).FindStringSubmatch(own); match != nil {
				got, _ = strconv.ParseFloat(match[1], 64) // a wrong number is reported below
				seen[phrase] = true
			}
			if math.Abs(got-100*want) > 0.00501 {
				t.Errorf("seed %d: JSON has %v for %q, but the first line is %q", seed, want, phrase, line)
			}
		}
	}
	if len(seen) != 7 {
		t.Errorf("the runs cover only %v", seen)
	}
}
