package workspace

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/pkg/diag"
)

// fileSet has the texts of a work tree by their names.
type fileSet map[string]string

func (p fileSet) write(t *testing.T) {
	t.Helper()
	for name, text := range p {
		if err := os.MkdirAll(path.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func gitInit(t *testing.T, dir string) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	if out, err := exec.CommandContext(t.Context(), "git", "init", "-q", "--template=", dir).CombinedOutput(); err != nil {
		t.Fatalf("git init: %v: %s", err, out)
	}
}

func loadingCluster(name, file string) string {
	return fmt.Sprintf("name: %s, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: %s}}}", name, file)
}

func loadingBootstrap(name, file string) string {
	return "node: {id: a, cluster: a}\nstatic_resources: {clusters: [{" + loadingCluster(name, file) + "}]}"
}

// randomProject returns a work tree in which one to three bootstraps load each EDS file, and the names of those files.
func randomProject(r *rand.Rand) (p fileSet, edsFiles []string) {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	p = fileSet{".gitignore": "scratch/\n"}
	for i := range 1 + r.IntN(3) {
		dir := fmt.Sprintf(pick("web%d", "deploy/web%d", "deploy/web%d/xds", "data/a/b%d"), i)
		file := path.Join(dir, pick("eds.yaml", "web.yaml"))
		sound := assignmentsNamed("web")
		p[file] = pick(sound, sound, assignmentsNamed("shop"), "{"+chainHosts+"}", strings.Replace(sound, "192.0.2.1", "web.example", 1))
		edsFiles = append(edsFiles, file)
		for j := range 1 + r.IntN(3) {
			home := pick(dir, fmt.Sprintf("ops/edge%d/%d", i, j), path.Dir(dir))
			reference := file
			if home == dir {
				reference = pick(file, "./"+path.Base(file), "/etc/edsctl-test/"+path.Base(file))
			}
			bootstrap := path.Join(home, fmt.Sprintf("proxy%d%d.yaml", i, j))
			name := pick("web", "web", "api")
			p[bootstrap] = loadingBootstrap(name, reference)
			if r.IntN(3) == 0 {
				cds := path.Join(pick(home, "shared/lists"), fmt.Sprintf("list%d%d.yaml", i, j))
				p[cds] = response("{" + clusterType + ", " + loadingCluster(name, reference) + "}")
				p[bootstrap] = "node: {id: a, cluster: a}\ndynamic_resources: {cds_config: {path_config_source: {path: " + cds + "}}}"
			}
		}
	}
	return p, edsFiles
}

func validatePath(t *testing.T, name string) *Validation {
	t.Helper()
	v, err := openWith(t, Config{}).Validate(t.Context(), []string{name})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func errorsIn(v *Validation, file string) []string {
	found := map[string]bool{}
	for _, f := range v.Findings {
		if f.File == file && f.Severity == diag.Error {
			found[f.Rule+": "+f.Message] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

func describeResult(v *Validation) string {
	return fmt.Sprint(summarize(v), v.Files, v.Read, v.Notes, v.HasBareFile)
}

func TestOtherFilesChangeNoResult(t *testing.T) {
	rejected := 0
	seeds := testsample.Count(8, 30)
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			gitInit(t, ".")
			p, edsFiles := randomProject(rand.New(rand.NewPCG(seed, 0)))
			p.write(t)
			top := validatePath(t, ".")
			for _, file := range edsFiles {
				for _, name := range []string{file, path.Dir(file)} {
					if got, want := errorsIn(validatePath(t, name), file), errorsIn(top, file); !slices.Equal(got, want) {
						t.Errorf("%s: got the errors %q in %s, but the top has %q; the files are %q", name, got, file, want, p)
					}
				}
			}

			file := edsFiles[0]
			rejected += min(1, len(errorsIn(top, file)))
			before := describeResult(validatePath(t, file))
			stray := loadingBootstrap("stray", file)
			fileSet{
				"scratch/old/envoy.yaml":       stray,
				"vendor/nested/envoy.yaml":     stray,
				"../envoy.yaml":                loadingBootstrap("stray", path.Join(path.Base(AbsPath(".")), file)),
				"examples/one/envoy.yaml":      loadingBootstrap("stray", "./"+path.Base(file)),
				"docs/index.json":              `{"path": "` + file + `"}`,
				path.Dir(file) + "/notes.yaml": "see: " + path.Base(file),
			}.write(t)
			gitInit(t, "vendor/nested")
			if after := describeResult(validatePath(t, file)); after != before {
				t.Errorf("%s: got %s with the other files, and %s without", file, after, before)
			}
		})
	}
	if rejected == 0 || rejected == seeds {
		t.Errorf("%d of %d files have errors, so the projects do not vary", rejected, seeds)
	}
}

func TestIgnoredFilesKeepTheirLoaders(t *testing.T) {
	for ignored, bootstrap := range map[string]string{"out": "out/envoy.yaml", "envoy.yaml": "envoy.yaml", "*": "out/envoy.yaml"} {
		t.Run(ignored, func(t *testing.T) {
			t.Chdir(t.TempDir())
			gitInit(t, ".")
			fileSet{".gitignore": ignored, bootstrap: loadingBootstrap("web", "out/eds.yaml"), "out/eds.yaml": assignmentsNamed("shop")}.write(t)
			if got := errorsIn(validatePath(t, "out/eds.yaml"), "out/eds.yaml"); len(got) != 1 {
				t.Errorf("got the errors %q, want one about the name", got)
			}
		})
	}
}

func TestHiddenFilesAreNoPartners(t *testing.T) {
	t.Chdir(t.TempDir())
	gitInit(t, ".")
	starved := staticProxy("", cartCluster(), cartListener("v2"))
	fileSet{"eds.yaml": cartHosts(), ".old/envoy.yaml": starved, ".old/eds/cart.yaml": cartHosts()}.write(t)

	for name, want := range map[string]int{"eds.yaml": 0, ".old/eds/cart.yaml": 1} {
		if got := errorsIn(validatePath(t, name), name); len(got) != want {
			t.Errorf("%s: got the errors %q, want %d", name, got, want)
		}
	}
}
