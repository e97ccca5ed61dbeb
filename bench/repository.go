package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/dev/testsite"
)

const (
	repositoryValidateRow = "repository: validate, against its Envoy files and git grep"
	repositoryGateRow     = "repository: the gate, against its Envoy files and git grep"
)

// repositoryRows measures a repository in which few files are Envoy's. The baseline runs the same command on those alone, and
// then searches the whole repository once.
func repositoryRows(ctx context.Context, o options, p programs) ([]row, error) {
	if !o.wants(repositoryValidateRow) && !o.wants(repositoryGateRow) {
		return nil, nil
	}
	edsctl, err := filepath.Abs(p.edsctl)
	if err != nil {
		return nil, err
	}
	whole := filepath.Join(o.dir, "mixed-repository")
	alone := filepath.Join(o.dir, "mixed-repository-envoy")
	for dir, others := range map[string]map[string]string{whole: otherProgramsFiles(1000), alone: nil} {
		site := testsite.Site{Clusters: 20, Hosts: 200}
		if err := errors.Join(os.RemoveAll(dir), site.Write(filepath.Join(dir, "proxy")), commitTree(ctx, dir, others)); err != nil {
			return nil, err
		}
	}
	compare := func(name string, bar, knownMiss float64, args ...string) row {
		const script = `git -C "$0" grep -l ClusterLoadAssignment && exec "$@"`
		return row{
			name:      name,
			edsctl:    append(command{"env", "-C", whole, edsctl}, args...),
			baseline:  append(command{"sh", "-c", script, whole, "env", "-C", alone, edsctl}, args...),
			bar:       bar,
			knownMiss: knownMiss,
		}
	}
	return []row{
		compare(repositoryValidateRow, 4, 5, "validate", "."),
		compare(repositoryGateRow, 5, 5.5, "diff", "--base", "HEAD", "--gate", "harm"),
	}, nil
}

// otherProgramsFiles returns a manifest, a template, a JSON file and a script for each of some services, about 20 kB together.
func otherProgramsFiles(services int) map[string]string {
	const manifest = `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s-%[2]d, labels: {app: %[1]s}}
spec:
  template:
    spec:
      containers:
      - image: registry.example.com/%[1]s:1.%[2]d
        envFrom: [{secretRef: {name: %[1]s}}]
        resources:
          limits: {cpu: 500m}
`
	files := map[string]string{}
	for i := range services {
		name := fmt.Sprintf("service-%d", i)
		var manifests, settings, records []string
		for j := range 20 {
			manifests = append(manifests, fmt.Sprintf(manifest, name, j))
		}
		for j := range 100 {
			settings = append(settings, fmt.Sprintf("  setting%d: {{ .Values.setting%[1]d | quote }}\n", j))
			records = append(records, fmt.Sprintf(`{"name": "%s-%d", "path": "lib/%[2]d.js", "type": "module", "requires": {"version": "1.0.%[2]d"}}`, name, j))
		}
		dir := "services/" + name
		files[dir+"/deployment.yaml"] = strings.Join(manifests, "")
		files[dir+"/templates/settings.yaml"] = "apiVersion: v1\nkind: ConfigMap\ndata:\n" + strings.Join(settings, "")
		files[dir+"/modules.json"] = "[" + strings.Join(records, ",\n") + "]\n"
		files[dir+"/build.sh"] = "#!/bin/sh\n" + strings.Repeat("docker build -t "+name+" .\n", 20)
	}
	return files
}
