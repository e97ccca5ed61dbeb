package istio

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/pkg/diag"
)

const companionName = "edsctl-istio"

// Companion runs a command of edsctl-istio with additional environment variables, and returns its output.
type Companion func(ctx context.Context, command string, env []string, stdin []byte) ([]byte, error)

// FindCompanion looks for edsctl-istio beside the running program and then on PATH. No setting can name another program.
func FindCompanion() (Companion, error) {
	candidates := []string{companionName}
	if self, err := os.Executable(); err == nil {
		candidates = []string{filepath.Join(filepath.Dir(self), companionName), companionName}
	}
	for _, candidate := range candidates {
		if path, err := exec.LookPath(candidate); err == nil {
			return program(path).run, nil
		}
	}
	return nil, hint.With(fmt.Errorf("--workload needs the program %s, which is neither beside edsctl nor on PATH", companionName),
		"install the edsctl-istio package or archive, or run 'make build-istio' in a clone of edsctl and copy bin/edsctl-istio")
}

type program string

func (p program) run(ctx context.Context, command string, env []string, stdin []byte) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, string(p), command)
	cmd.Env, cmd.Stdin, cmd.Stderr = append(os.Environ(), env...), bytes.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		reason, _, _ := strings.Cut(strings.TrimSpace(stderr.String()), "\n")
		if strings.HasPrefix(reason, "panic: ") {
			return nil, fmt.Errorf("%s: %w: %s", p, errCrash, reason)
		}
		return nil, cmp.Or(ctx.Err(), fmt.Errorf("%s: %s", p, cmp.Or(reason, err.Error())))
	}
	return out, nil
}

func (c Companion) translate(ctx context.Context, req *request, env []string) (*reply, error) {
	if err := c.checkVariables(ctx, env); err != nil {
		return nil, err
	}
	body, err := json.Marshal(req)
	if err != nil {
		return nil, err
	}
	body, err = c(ctx, "translate", env, body)
	if err != nil {
		return nil, err
	}
	var rep reply
	if err := json.Unmarshal(body, &rep); err != nil || rep.Protocol != protocol || len(rep.Sidecars) != len(req.Sidecars) {
		return nil, errUnexpectedReply()
	}
	return &rep, nil
}

func errUnexpectedReply() error {
	return hint.With(fmt.Errorf("%s: unexpected reply", companionName), "install edsctl and edsctl-istio from the same release")
}

// checkVariables accepts only istiod's own variables. They can come from a project file, which must not be able to set one that
// runs other code, such as LD_PRELOAD. istiod would also ignore a misspelt name or a malformed value silently.
func (c Companion) checkVariables(ctx context.Context, env []string) error {
	if len(env) == 0 {
		return nil
	}
	out, err := c(ctx, "variables", nil, nil)
	if err != nil {
		return err
	}
	var types map[string]string
	if json.Unmarshal(out, &types) != nil {
		return errUnexpectedReply()
	}
	for _, pair := range env {
		name, value, _ := strings.Cut(pair, "=")
		if types[name] == "" {
			advice := "run 'edsctl-istio variables' to list them"
			if nearest, ok := diag.Nearest(name, slices.Sorted(maps.Keys(types))); ok {
				advice = fmt.Sprintf("did you mean '%s'?", nearest)
			}
			return outcome.ArgumentError{Err: hint.With(fmt.Errorf("--istiod-env: istiod has no variable %q", name), advice)}
		}
		if want := checkValue(types[name], value); want != "" {
			return outcome.ArgumentError{Err: fmt.Errorf("--istiod-env: %s must be %s, not %q", name, want, value)}
		}
	}
	return nil
}

// checkValue returns what a value of a Go type must be, or "" if it is valid.
func checkValue(goType, value string) (want string) {
	var err error
	switch goType {
	case "bool":
		_, err = strconv.ParseBool(value)
		want = "true or false"
	case "int":
		_, err = strconv.Atoi(value)
		want = "an integer"
	case "float64":
		_, err = strconv.ParseFloat(value, 64)
		want = "a number"
	case "time.Duration":
		_, err = time.ParseDuration(value)
		want = "a duration"
	}
	if err == nil {
		return ""
	}
	return want
}
