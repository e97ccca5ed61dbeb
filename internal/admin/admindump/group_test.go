package admindump

import (
	"fmt"
	"strings"
	"testing"
)

func TestGroup(t *testing.T) {
	t.Parallel()
	for paths, want := range map[string]string{ // {index page}, with 1 for a dump, 2 for /clusters and 4 for /stats
		"a.dump.json a.clusters.txt a.stats.txt b.dump.json":                             "[[{0 1} {1 2} {2 4}] [{3 1}]]",
		"a/config_dump.json b/stats ./a/stats":                                           "[[{0 1} {2 4}] [{1 4}]]",
		"stats-api-1.clusters.json stats-api-1.dump.json stats-api-1.stats.txt":          "[[{0 2} {1 1} {2 4}]]",
		"dump-stats-api.json clusters-stats-api.txt stats-stats-api.txt":                 "[[{0 1} {1 2} {2 4}]]",
		"stats-a.dump.json clusters-a.dump.json stats-a.stats.txt clusters-a.stats.json": "[[{0 1} {2 4}] [{1 1} {3 4}]]",
		"a.dump.json.gz a.stats.prom b.configdump b.metrics":                             "[[{0 1} {1 4}] [{2 1} {3 4}]]",
		"a.clusters.json a.clusters.txt":                                                 "[[{0 2}] [{1 2}]]",
		"one.json two.json dumpster.json clusters.json":                                  "[[{0 0}] [{1 0}] [{2 0}] [{3 2}]]",
		"dump-1.json clusters-2.json":                                                    "[[{0 1}] [{1 2}]]",
	} {
		if got := fmt.Sprint(Group(strings.Fields(paths))); got != want {
			t.Errorf("%s: got %s, want %s", paths, got, want)
		}
	}
}

func TestMayBe(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]Page{
		"a/config_dump.json":  ConfigDump,
		"clusters_a.txt.gz":   HostList,
		"stats-api.dump.json": ConfigDump | Statistics,
		"stats/dumpster.json": 0,
	} {
		for _, page := range []Page{ConfigDump, HostList, Statistics} {
			if got := MayBe(path, page); got != (want&page != 0) {
				t.Errorf("%s as page %d: got %t", path, page, got)
			}
		}
	}
}

func TestNamedApart(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		a, b string
		want bool
	}{
		{"a.dump.json", "b.stats.txt", true},
		{"dump-1.json", "stats-2.txt", true},
		{"a/dump.json", "b/stats.txt", true},
		{"a.dump.json", "./a.stats.txt", false},
		{"stats-api.dump.json", "stats-api.stats.txt", false},
		{"a.dump.json", "stats.txt", false},
		{"a/envoy.json", "b/stats.txt", false},
	} {
		if NamedApart(tt.a, tt.b) != tt.want || NamedApart(tt.b, tt.a) != tt.want {
			t.Errorf("%s and %s: want %t in either order", tt.a, tt.b, tt.want)
		}
	}
}

func TestJoinLoneStats(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{ // as in TestGroup; the .txt files hold statistics
		"envoy.json counters.txt":                          "[[{0 0} {1 4}]]",
		"counters.txt envoy.json":                          "[[{1 0} {0 4}]]",
		"a.clusters.json a.dump.json stats.txt":            "[[{0 2} {1 1} {2 4}]]",
		"a.dump.json a.stats.txt b.dump.json counters.txt": "[[{0 1} {1 4}] [{2 1} {3 4}]]",
		"a.dump.json b.stats.txt":                          "[[{0 1}] [{1 4}]]",
		"a.dump.json b.dump.json counters.txt":             "[[{0 1}] [{1 1}] [{2 0}]]",
		"one.txt two.txt":                                  "[[{0 0}] [{1 0}]]",
		"one.json two.json":                                "[[{0 0}] [{1 0}]]",
	} {
		paths := strings.Fields(text)
		isStats := func(i int) bool { return strings.HasSuffix(paths[i], ".txt") }
		if got := fmt.Sprint(JoinLoneStats(paths, Group(paths), isStats)); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestMainPage(t *testing.T) {
	t.Parallel()
	for paths, want := range map[string]int{"a.stats.txt a.dump.json": 1, "a.stats.txt a.clusters.txt": 0} {
		if got := MainPage(Group(strings.Fields(paths))[0]); got.Index != want {
			t.Errorf("%s: got file %d, want %d", paths, got.Index, want)
		}
	}
}

func FuzzGroup(f *testing.F) {
	f.Add("stats-a.dump.json stats-a.stats.txt b/clusters x")
	f.Fuzz(func(t *testing.T, text string) {
		paths, seen := strings.Fields(text), map[int]bool{}
		for _, group := range Group(paths) {
			var pages Page
			for _, file := range group {
				if seen[file.Index] || pages&file.Page != 0 {
					t.Fatalf("%q is repeated, or repeats a page", paths[file.Index])
				}
				seen[file.Index], pages = true, pages|file.Page
			}
		}
		if len(seen) != len(paths) {
			t.Fatalf("got %d of %d files", len(seen), len(paths))
		}
		if strings.Contains(Reason(text), "\n") {
			t.Fatal("the reason has several lines")
		}
	})
}
