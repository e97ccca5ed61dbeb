//go:build e2e

package e2e

import (
	"os/exec"
	"strings"
	"testing"
)

// The output of the real programs can be piped to edsctl, for a valid result and for one with a mistake.
func TestRenderingRecipes(t *testing.T) {
	for _, tt := range []struct {
		command string
		code    int
		want    string
	}{
		{"helm template testdata/chart", 0, "Envoy accepts it."},
		{"helm template testdata/chart --set secret=true", 0, "Envoy accepts it."},
		{"helm template testdata/chart --set hosts={db.example.com}", 1, "[endpoint-not-ip]"},
		{"helm template testdata/chart --set hosts={db.example.com},secret=true", 1, "[endpoint-not-ip]"},
		{"kustomize build testdata/kustomize/base", 0, "Envoy accepts it."},
		{"kustomize build testdata/kustomize/broken", 1, "[endpoint-weight-zero]"},
	} {
		t.Run(tt.command, func(t *testing.T) {
			words := strings.Fields(tt.command)
			render := exec.CommandContext(t.Context(), installed(t, ".conformance/peers/helm/bin/"+words[0]), words[1:]...)
			render.Env = cleanEnv(t)
			manifests, err := render.Output()
			if err != nil {
				t.Fatal(err)
			}
			validate := exec.CommandContext(t.Context(), edsctlPath(t), "validate", "-")
			validate.Stdin, validate.Env = strings.NewReader(string(manifests)), cleanEnv(t)
			output, _ := validate.CombinedOutput()
			result{stdout: string(output), code: validate.ProcessState.ExitCode()}.want(t, tt.code, tt.want)
		})
	}
	edsctl(t, "validate", "testdata/chart").want(t, 3, "add --render 'helm template testdata/chart'")
}
