package workspace

import (
	"testing"
)

func TestSidesShareOnlyResultsWithoutResources(t *testing.T) {
	t.Chdir(t.TempDir())
	const loop = "{{ range .a }}\nstatic_resources: {}\n{{ end }}"
	fileSet{"same.yaml.tpl": loop, "edited.yaml.tpl": loop, "eds.yaml": "{" + chainHosts + "}"}.write(t)
	config := Config{ParsedOnce: &ParsedOnce{IsUnchanged: func(name string) bool { return name != "edited.yaml.tpl" }}, Compared: true}
	load := func() map[string]*File {
		inv, err := openWith(t, config).Inventory(t.Context(), []string{"."})
		if err != nil {
			t.Fatal(err)
		}
		files := map[string]*File{}
		for _, f := range inv.Files {
			files[f.Name] = f
		}
		return files
	}
	before := load()
	fileSet{"edited.yaml.tpl": loop + "\n"}.write(t)
	after := load()
	for name, want := range map[string]bool{"same.yaml.tpl": true, "edited.yaml.tpl": false, "eds.yaml": false} {
		if got := &before[name].Data[0] == &after[name].Data[0]; got != want || before[name].File == after[name].File {
			t.Errorf("%s: the sides share its text: %t, want %t", name, got, want)
		}
	}
}

func TestSidesShareTheEndpointsOfEqualFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	text := func(name, host string) string {
		return "{cluster_name: " + name + ", endpoints: [{lb_endpoints: [{endpoint: {hostname: " + host + "}}]}]}"
	}
	fileSet{
		"old/edited.yaml": text("edited", "a"), "old/same.yaml": text("same", "a"),
		"new/edited.yaml": text("edited", "b"), "new/same.yaml": text("same", "a"),
	}.write(t)

	sides := [2]*Workspace{openWith(t, Config{Compared: true}), openWith(t, Config{Compared: true})}
	inventories, errs := Inventories(t.Context(), sides, [2][]string{{"old"}, {"new"}})
	if errs != [2]error{} {
		t.Fatal(errs)
	}
	for i, want := range []bool{false, true} {
		was, now := inventories[0].Assignments[i], inventories[1].Assignments[i]
		if got := was.Assignment.Endpoints[0].LbEndpoints[0] == now.Assignment.Endpoints[0].LbEndpoints[0]; got != want {
			t.Errorf("%s: the sides share its endpoint: %t, want %t", now.File, got, want)
		}
	}
}
