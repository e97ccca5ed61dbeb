//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// repository is a git checkout of the chart and the kustomizations in testdata, with a parent chart and an overlay.
type repository struct {
	t   *testing.T
	dir string
	env []string
}

func newRepository(t *testing.T) *repository {
	t.Helper()
	r := &repository{t: t, dir: t.TempDir()}
	tools := installed(t, ".conformance/peers/helm/bin")
	r.env = append(cleanEnv(t), "PATH="+tools+string(os.PathListSeparator)+os.Getenv("PATH"))
	for to, from := range map[string]string{"proxy": "testdata/chart", "base": "testdata/kustomize/base"} {
		if err := os.CopyFS(filepath.Join(r.dir, to), os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
	r.write("shop/Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: proxy, version: 0.1.0, repository: 'file://../proxy'}]}")
	r.write("env/values-prod.yaml", "proxy: {hosts: [192.0.2.1, 192.0.2.2]}")
	r.write("prod/kustomization.yaml", "resources: [../base]")
	r.run("git", "init", "-q").want(t, 0)
	r.commit()
	return r
}

func (r *repository) write(name, text string) {
	r.t.Helper()
	path := filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text+"\n"), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

func (r *repository) run(program string, args ...string) result {
	r.t.Helper()
	cmd := exec.CommandContext(r.t.Context(), program, args...)
	cmd.Dir = r.dir
	cmd.Env = r.env
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		r.t.Fatal(err)
	}
	return result{stdout: string(output), code: cmd.ProcessState.ExitCode()}
}

func (r *repository) commit() {
	r.t.Helper()
	r.run("git", "add", "-A").want(r.t, 0)
	r.run("git", "-c", "user.name=t", "-c", "user.email=t@example.com", "commit", "-qm", "change").want(r.t, 0)
}

// gate judges the last commit, and checks that the checkout stays as it was.
func (r *repository) gate(commands ...string) result {
	r.t.Helper()
	args := []string{"diff", "--base", "HEAD~", "--gate", "harm", "--max-shift", "10%"}
	for _, command := range commands {
		args = append(args, "--render", command)
	}
	got := r.run(edsctlPath(r.t), args...)
	if status := r.run("git", "status", "--porcelain", "--ignored"); status.stdout != "" {
		r.t.Errorf("the checkout changed:\n%s", status.stdout)
	}
	return got
}

func TestRenderHelm(t *testing.T) {
	const prod = "prod=helm template shop shop -f env/values-prod.yaml --dependency-update"
	r := newRepository(t)

	r.write("env/values-prod.yaml", "proxy: {hosts: [192.0.2.1]}")
	r.commit()
	r.gate(prod).want(t, 1, "FAIL", "50% of the traffic of backend moves", "render://prod/shop/charts/proxy/templates/config.yaml (ConfigMap shop)")
	r.gate().want(t, 0, "REVIEW", "--render 'helm template shop --dependency-update -f env/values-prod.yaml'")

	r.write("proxy/values.yaml", "{hosts: [192.0.2.9], secret: false}") // prod overrides it
	r.commit()
	r.gate(prod).want(t, 0, "PASS")
	r.gate().want(t, 0, "REVIEW", "--render 'helm template shop --dependency-update'")

	r.write("proxy/templates/broken.yaml", `{{ fail "hosts are missing" }}`)
	r.commit()
	r.gate(prod).want(t, 3, "hosts are missing")
	r.run("git", "rm", "-q", "proxy/templates/broken.yaml").want(t, 0)
	r.commit()
	r.gate(prod).want(t, 0, "REVIEW", "the old version cannot be rendered")

	r.run("git", "rm", "-rq", "shop").want(t, 0)
	r.commit()
	r.gate(prod).want(t, 0, "REVIEW", "render://prod", "is removed")

	r.run(edsctlPath(t), "validate", "--render", "helm template proxy --set hosts={db.example.com}").
		want(t, 1, "render://helm/proxy/templates/config.yaml (ConfigMap release-name):", "[endpoint-not-ip]")
}

func TestRenderKustomize(t *testing.T) {
	const prod = "prod=kustomize build prod"
	r := newRepository(t)

	r.write("prod/kustomization.yaml", "{resources: [../base], labels: [{pairs: {team: shop}}]}")
	r.commit()
	r.gate(prod).want(t, 0, "PASS")
	r.gate().want(t, 0, "PASS") // labels need no rendering

	assignment, err := os.ReadFile("testdata/kustomize/base/eds.yaml")
	if err != nil {
		t.Fatal(err)
	}
	r.write("prod/eds.yaml", strings.Replace(string(assignment), "port_value: 80", "port_value: 81", 1))
	r.write("prod/kustomization.yaml", "{resources: [../base], secretGenerator: [{name: envoy, behavior: merge, files: [eds.yaml]}]}")
	r.commit()
	r.gate(prod).want(t, 1, "FAIL", "port_value:backend", "render://prod (Secret envoy)")
}
