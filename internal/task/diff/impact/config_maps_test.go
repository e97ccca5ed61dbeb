package impact

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestConfigMaps(t *testing.T) {
	t.Parallel()
	base := bootstrapText(t)
	stricter := strings.Replace(base, "timeout: 1s", "timeout: 0.5s", 1)
	entry := func(key, text string) string {
		return fmt.Sprintf("  %s: |\n    %s\n", key, strings.ReplaceAll(text, "\n", "\n    "))
	}
	configMap := func(metadata string, entries ...string) string {
		return fmt.Sprintf("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {%s}\ndata:\n  notes: a\n%s", metadata, strings.Join(entries, ""))
	}
	pod := func(name, volume string) string {
		return fmt.Sprintf("---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\nspec: {template: {spec: {"+
			"containers: [{args: [-c, /etc/e.yaml, -l, info], volumeMounts: [{name: v, mountPath: /etc}]}], volumes: [{name: v, %s}]}}}\n", name, volume)
	}
	a, b := configMap("name: a", entry("e.yaml", base)), configMap("name: b", entry("e.yaml", base))
	otherA, otherB := configMap("name: a", entry("e.yaml", stricter)), configMap("name: b", entry("e.yaml", stricter))
	usesA, usesB := pod("p", "configMap: {name: a}"), pod("p", "configMap: {name: b}")
	const changed = "route.timeout:web/shop/admin"
	for _, c := range []struct{ name, before, after, pods, want string }{
		{"label", a, configMap("name: a, labels: {a: b}", entry("e.yaml", base)), usesA, "same"},
		{"other key", a, strings.Replace(a, "notes:", "readme:", 1), usesA, "same"},
		{"name", a, b, "", "mount:a"},
		{"name, but not in the pod", a, b, usesA, "mount:a"},
		{"name, but not in every pod", a, b, usesB + pod("q", "configMap: {name: a}"), "mount:a"},
		{"name, with the pod", a, b, usesB, "same"},
		{"name, with a projected volume", a, b, pod("p", "projected: {sources: [{configMap: {name: b}}]}"), "same"},
		{"namespace", configMap("name: a, namespace: x", entry("e.yaml", base)), configMap("name: a, namespace: y", entry("e.yaml", base)), usesA, "mount:a"},
		{"key", a, configMap("name: a", entry("f.yaml", base)), usesA, "mount:a"},
		{"pod switches", a + otherB, a + otherB, usesB, "mount:p"},
		{"pod names an unknown one", a, a, usesB, "mount:p"},
		{"pod selects keys", a, a, pod("p", "configMap: {name: a, items: [{key: notes, path: e.yaml}]}"), "mount:p"},
		{"pod reads another file", a, a, strings.Replace(usesA, "/etc/e.yaml", "/etc/f.yaml", 1), "mount:p"},
		{"pod mounts elsewhere", a, a, strings.Replace(usesA, "mountPath: /etc", "mountPath: /opt", 1), "mount:p"},
		{"pod logs more", a, a, strings.Replace(usesA, "info", "debug", 1), "same"},
		{"order", a + otherB, otherB + a, usesA, "same"},
		{"names swapped", a + otherB, b + otherA, usesA, changed},
		{"copy in front", a, b + otherA, usesA, changed},
		{"backup key in front", a, configMap("name: a", entry("old.yaml", base), entry("e.yaml", stricter)), usesA, changed},
	} {
		if got := outcome(compareFiles(t, fileSet{"k.yaml": c.before, "p.yaml": usesA}, fileSet{"k.yaml": c.after, "p.yaml": c.pods})); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestSuccessorsOfConfigMapKeys(t *testing.T) {
	t.Parallel()
	with := func(name, key string) string { return configMapWith(name, fileSet{key: tcpProxyWith()["e.yaml"]}) }
	oneLine := func(key string) string {
		return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  " + key + ": '" + strings.TrimSpace(tcpProxyWith()["e.yaml"]) + "'"
	}
	for _, c := range []struct {
		name, before, after string
		want                []string
	}{
		{
			"ConfigMaps renamed", with("a", "e.yaml") + with("b", "f.yaml"), with("c", "e.yaml") + with("d", "f.yaml"),
			[]string{"e.yaml of ConfigMap a is now e.yaml of ConfigMap c", "f.yaml of ConfigMap b is now f.yaml of ConfigMap d"},
		},
		{
			"keys renamed", with("a", "e.yaml") + with("b", "e.yaml"), with("a", "f.yaml") + with("b", "f.yaml"),
			[]string{"e.yaml of ConfigMap a is now f.yaml of ConfigMap a", "e.yaml of ConfigMap b is now f.yaml of ConfigMap b"},
		},
		{"key on one line", oneLine("e.yaml"), oneLine("f.yaml"), []string{"e.yaml of ConfigMap a is now f.yaml of ConfigMap a"}},
	} {
		var got []string
		for _, change := range changesOf(compareFiles(t, fileSet{"k.yaml": c.before}, fileSet{"k.yaml": c.after}).Results) {
			move, _, _ := strings.Cut(change.Text, ",")
			got = append(got, move)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
