package cli

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// Each result depends on the cluster. The lengths of the waits are tested with a fake clock in package source.
func TestDefaultWaitCoversALateCluster(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	invalid := base.with(edsOverADS, edsOverADS+", connect_timeout: 0s")
	weighted := base.with(edsOverADS, edsOverADS+", common_lb_config: {locality_weighted_lb_config: {}}")
	for command, tt := range map[string]struct {
		resources resourceSet
		code      int
		want      string
	}{
		"validate":              {invalid, exit.Findings, "cluster-constraint"},
		"fetch --fail-on=error": {invalid, exit.Findings, "cluster-constraint"},
		"fetch --with-clusters": {weighted, exit.OK, "locality_weighted_lb_config"},
		`watch --max-updates=1 --until=share("zone=a")==0.5`: {weighted, exit.Unanswered, `--until was not met: .*false for "web"`},
	} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			args := append(strings.Fields(command), tt.resources.atAddress(t, slowWithClusters)+"/web")
			stdout, stderr, code := runMainWithEnv(t, map[string]string{waitVariable: ""}, args...)
			if code != tt.code || !matchesUnwrapped(tt.want, stdout+stderr) {
				t.Errorf("exit code %d, want %d and %q in:\n%s%s", code, tt.code, tt.want, stdout, stderr)
			}
		})
	}
}

func TestExpiredWaitIsReported(t *testing.T) {
	t.Parallel()
	server := assignmentOf("web", "192.0.2.1").atAddress(t, ordinaryADS) + "/web"
	saved := saveIn(t, t.TempDir(), "web.yaml", expectRun(t, 0, "", "fetch", server, shortWait))
	for _, tt := range []struct {
		args []string
		want string
	}{
		{[]string{"validate"}, "not checked: clusters"},
		{[]string{"validate", "-o", "json"}, `"unchecked": \[ "clusters" \]`},
		{[]string{"fetch", "-o", "table"}, "not checked: clusters"},
		{[]string{"diff", "--gate=strict", saved}, `^PASS: [^:]* \(not checked: clusters`},
	} {
		screen, code := screenOf(t, append(tt.args, server, shortWait)...)
		if code != exit.OK || !matchesUnwrapped(tt.want, screen) {
			t.Errorf("%q: exit code %d, want 0 and %q in:\n%s", tt.args, code, tt.want, screen)
		}
		if said := withoutSlowAnswerNotes(screen); strings.Count(said, "note:") != 1 || strings.Count(said, "--cluster-wait") != 1 {
			t.Errorf("%q: want one note, which names --cluster-wait:\n%s", tt.args, screen)
		}
	}
}
