package assertion

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestWarningsNameTheValidForms(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`endpoints.exists(e, e.class == "draining")`:                "excluded",
		`endpoints.all(e, e.health_status in ["healthy", "up"])`:    "DRAINING",
		`verdict != "rejected"`:                                     "accept, reject",
		`endpoints[0].address == ":80"`:                             "IP:PORT",
		`endpoints[0].address == ""`:                                "IP:PORT",
		`endpoints[0].address == "192.0.2.0/24"`:                    "IP:PORT",
		`endpoints[0].address == "192.0.2.256:80"`:                  "IP:PORT",
		`endpoints[0].address == "web-1:http"`:                      "NAME:PORT",
		`"$HOST:80" in endpoints.map(e, e.address)`:                 "IP:PORT",
		`"192.0.2.1:80" in endpoints`:                               "address",
		`endpoints.exists(e, e.locality == "b")`:                    "locality.zone or locality.region",
		`endpoints.exists(e, e.locality == "az=b")`:                 "locality.zone or locality.region",
		`endpoints.exists(e, e.priority == "0")`:                    "a number",
		`count("all") >= "3"`:                                       "a number",
		`healthy("192.0.2.1")`:                                      `healthy("192.0.2.1") > 0`,
		`!count("192.0.2.1")`:                                       `count("192.0.2.1") > 0`,
		`endpoints.all(e, e.class)`:                                 "e.class is a string",
		`size(endpoints.filter(e, e.share)) > 1`:                    "e.share > 0",
		`cluster == "web"`:                                          "file, name, type",
		`panic == "true"`:                                           "a boolean",
		`endpoints.exists(e, has(e.labels) && e.labels.v == "1")`:   "health_status",
		`endpoints.filter(e, e.share > 0).all(e, e["zone"] == "a")`: "locality",
		`priorities.all(p, p.localities.all(l, "name" in l))`:       "sub_zone",
		`failures.all(f, f.hottest.load < 1)`:                       "relative_to_mean",
	} {
		if got := Mistakes(text); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("%s: got %q, want one warning with %q", text, got, want)
		}
	}
}

func TestRightExpressionsGetNoWarning(t *testing.T) {
	t.Parallel()
	for _, text := range append(expressionsInManual(t),
		`subset == null || subset.match.class == "gold"`,
		`endpoints.all(e, !has(e.hostname) || e.requests > 5)`,
		`endpoints.all(e, e.address in ["db.example:80", "/run/s", "@s", "envoy://a/b", "::1"])`,
		`keys.all(k, k.address != "" && k.hash != "1")`,
		`!panic && endpoints.exists_one(e, has(e.unreachable) ? e.unreachable : false)`,
		`["a"].all(verdict, verdict == "a")`,
		`[{"class": "gold"}].all(e, e.class == "gold")`,
		`(endpoints + priorities).exists(x, has(x.panic))`,
		`endpoints.all(e, e.address + "!" != "x" && e.class < "i" && string(e.weight) == "1")`,
	) {
		if len(analyzeText(text).parts) == 0 {
			t.Errorf("%s is not an expression", text)
		}
		if got := Mistakes(text); got != nil {
			t.Errorf("%s: got %q", text, got)
		}
	}
}

// expressionsInManual returns the arguments of commands, and the first column of the table of assertions.
func expressionsInManual(t *testing.T) (texts []string) {
	t.Helper()
	example := regexp.MustCompile(`(?:--assert|--until|await) (?:'([^']+)'|"([^"$][^"]*)")|\n\| ` + "`([^`]*(?: [<=]=? |\\.exists\\()[^`]*)`")
	shellVariable := regexp.MustCompile(`\$\w+`)
	pages, err := filepath.Glob("../../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}

	for _, page := range pages {
		content, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range example.FindAllStringSubmatch(string(content), -1) {
			texts = append(texts, shellVariable.ReplaceAllString(strings.Join(match[1:], ""), "192.0.2.1:80"))
		}
	}
	if len(texts) < 12 {
		t.Fatalf("found only %q in the manual", texts)
	}
	return texts
}
