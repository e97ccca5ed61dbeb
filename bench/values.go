package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const valuesRowName = "gate, 200 changed values files against 20"

// valuesRows measures the gate in repositories in which every chart has a changed file of values outside its directory.
func valuesRows(ctx context.Context, o options, p programs) ([]row, error) {
	if !o.wants(valuesRowName) {
		return nil, nil
	}
	edsctl, err := filepath.Abs(p.edsctl)
	if err != nil {
		return nil, err
	}
	var commands []command
	for _, charts := range []int{200, 20} {
		dir := filepath.Join(o.dir, fmt.Sprintf("charts-%d", charts))
		if err := writeCharts(ctx, dir, charts); err != nil {
			return nil, err
		}
		commands = append(commands, command{"env", "-C", dir, edsctl, "diff", "--base", "HEAD", "--gate", "harm", "--max-load", "2"})
	}
	return []row{{name: valuesRowName, edsctl: commands[0], baseline: commands[1], bar: 12}}, nil
}

// writeCharts commits some charts with a route each, and then changes their values.
func writeCharts(ctx context.Context, dir string, charts int) error {
	const route = `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: {{ .Release.Name }}}
spec:
  rules: [{backendRefs: [{name: web, port: {{ .Values.port }}}]}]
`
	var defaults strings.Builder
	for i := range 40 {
		_, _ = fmt.Fprintf(&defaults, "setting%d: {enabled: true, names: [a, b]}\n", i)
	}
	committed, changed := map[string]string{}, map[string]string{}
	for i := range charts {
		name := fmt.Sprintf("service-%d", i)
		committed["charts/"+name+"/Chart.yaml"] = "{apiVersion: v2, name: " + name + ", version: 1.0.0}\n"
		committed["charts/"+name+"/values.yaml"] = "port: 80\n" + defaults.String()
		committed["charts/"+name+"/templates/route.yaml"] = route
		committed["environments/"+name+"/values.yaml"] = "port: 80\n"
		changed["environments/"+name+"/values.yaml"] = "port: 8080\n"
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := commitTree(ctx, dir, committed); err != nil {
		return err
	}
	return writeTree(dir, changed)
}

// commitTree adds files to a directory, and commits all of it to a new repository.
func commitTree(ctx context.Context, dir string, files map[string]string) error {
	if err := writeTree(dir, files); err != nil {
		return err
	}
	for _, args := range []string{"init -q", "add -A", "-c user.name=bench -c user.email=bench@example.com commit -qm base"} {
		if out, err := exec.CommandContext(ctx, "git", append([]string{"-C", dir}, strings.Fields(args)...)...).CombinedOutput(); err != nil {
			return fmt.Errorf("git %s: %w\n%s", args, err, out)
		}
	}
	return nil
}

func writeTree(dir string, files map[string]string) error {
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
