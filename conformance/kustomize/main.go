// Command kustomize compares the ConfigMaps and Secrets that edsctl evaluates with those that the real Kustomize builds, on
// generated layouts. It fails if their names, keys or texts differ, or if only one of the two refuses a build. Kustomize also
// judges the written cases, which have each kind of mistake that edsctl reports in a kustomization.
//
// The layouts have no remote base, chart or plugin, so Kustomize needs no network.
package main

import (
	"context"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

func main() {
	program := flag.String("kustomize", "kustomize", "the program to compare with")
	layouts := flag.Int("layouts", 300, "the number of layouts")
	seed := flag.Uint64("seed", 1, "the seed of the layouts")
	flag.Parse()

	c := comparison{program: *program}
	var errs []error
	for i := range *layouts {
		if err := withBuilds(generate(rand.New(rand.NewPCG(*seed, uint64(i)))), c.compareBuild); err != nil {
			errs = append(errs, fmt.Errorf("layout %d: %w", i, err))
		}
	}

	fmt.Printf("kustomize: %d builds agree, both refuse %d, and %d of %d layouts differ\n", c.agreed, c.refused, len(errs), *layouts)
	if c.agreed <= c.refused {
		errs = append(errs, errors.New("too few builds were compared"))
	}

	for _, written := range writtenCases() {
		if err := withBuilds(written.files(), func(build *kustomize.Build) error { return c.judge(build, written.want) }); err != nil {
			errs = append(errs, fmt.Errorf("%q: %w", written.text, err))
		}
	}
	fmt.Printf("kustomize: judged %d written cases\n", len(writtenCases()))

	if err := errors.Join(errs...); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

type comparison struct {
	program         string
	agreed, refused int
}

// withBuilds writes some files, and checks each of their builds. It keeps the files if a check fails.
func withBuilds(files map[string]string, check func(*kustomize.Build) error) error {
	root, err := os.MkdirTemp("", "edsctl-kustomize-")
	if err != nil {
		return err
	}
	root = checkout.RealPath(root)

	var names []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(files[name]), 0o600)); err != nil {
			return err
		}
		names = append(names, path)
	}

	reader := kustomize.NewReader(kustomize.Options{Tree: input.Disk(nil), Checkout: func(string) string { return root }})
	for _, build := range reader.Builds(names) {
		if err := check(build); err != nil {
			return fmt.Errorf("%s: %w", build.Dir, err)
		}
	}
	return os.RemoveAll(root)
}

// run returns the output of Kustomize, or else its reason for refusing a build.
func (c *comparison) run(build *kustomize.Build, flags ...string) (output []byte, refusal string, err error) {
	output, err = exec.CommandContext(context.Background(), c.program, append([]string{"build", build.Dir}, flags...)...).Output()
	if exit, isRefused := errors.AsType[*exec.ExitError](err); isRefused {
		return nil, fmt.Sprintf("%v: %s", exit, exit.Stderr), nil
	}
	return output, "", err
}

func (c *comparison) compareBuild(build *kustomize.Build) error {
	output, refusal, err := c.run(build)
	switch {
	case err != nil:
		return err
	case refusal != "" && len(build.Problems) > 0:
		c.refused++
		return nil
	case refusal != "":
		return fmt.Errorf("only Kustomize fails: %s", refusal)
	case len(build.Problems) > 0:
		return fmt.Errorf("only edsctl fails: %s", build.Problems[0].Message)
	}

	c.agreed++
	return compareKeys(output, build)
}

// judge checks that both programs give the overlay of a written case its verdict.
func (c *comparison) judge(build *kustomize.Build, want verdict) error {
	if filepath.Base(build.Dir) != "top" {
		return nil
	}

	_, refusal, err := c.run(build)
	output, laxRefusal, laxErr := c.run(build, "--load-restrictor", "LoadRestrictionsNone")
	if err := errors.Join(err, laxErr); err != nil {
		return err
	}
	if (refusal != "") != (want == refused || want == confined) || (laxRefusal != "") != (want == refused) {
		return fmt.Errorf("expected that Kustomize %s, but it says %q", want, refusal)
	}

	var kinds []kustomize.ProblemKind
	for _, problem := range build.Problems {
		kinds = append(kinds, problem.Kind)
	}
	wantKinds := map[verdict][]kustomize.ProblemKind{doubted: {kustomize.Doubtful}, confined: {kustomize.Doubtful}, refused: {kustomize.Invalid}}
	switch {
	case !slices.Equal(kinds, wantKinds[want]):
		return fmt.Errorf("expected that Kustomize %s, but edsctl has problems of the kinds %v", want, kinds)
	case want == refused:
		return nil
	}
	return compareKeys(output, build)
}

func compareKeys(output []byte, build *kustomize.Build) error {
	want, wantErr := rendered(output)
	got, gotErr := evaluated(build)
	if err := errors.Join(wantErr, gotErr); err != nil {
		return err
	}
	if difference := cmp.Diff(want, got); difference != "" {
		return fmt.Errorf("the keys differ (-Kustomize +edsctl):\n%s", difference)
	}
	return nil
}

// contents has the text of each key, by its object.
type contents map[string]map[string]string

var hashSuffix = regexp.MustCompile(`-[a-z0-9]{10}$`)

func rendered(output []byte) (contents, error) {
	docs, err := k8s.Parse(output, document.Limits{})
	errs := []error{err}

	all := contents{}
	for _, o := range k8s.Objects(docs...) {
		if !o.Is("", "ConfigMap", "Secret") {
			continue
		}

		texts := map[string]string{}
		for _, section := range []string{"data", "stringData"} {
			for _, f := range k8s.Fields(k8s.Child(o.Node, section)) {
				texts[f.Key.Text()], err = decoded(f.Value.Text(), o.Kind == "Secret" && section == "data")
				errs = append(errs, err)
			}
		}
		all[hashSuffix.ReplaceAllString(o.ID.String(), "")] = texts
	}
	return all, errors.Join(errs...)
}

func evaluated(build *kustomize.Build) (contents, error) {
	var errs []error
	all := contents{}
	for _, o := range build.Maps() {
		texts := map[string]string{}
		for _, key := range o.Keys() {
			text, err := decoded(key.Text, key.IsBase64)
			if key.Form == kustomize.WholeFile {
				var data []byte
				data, err = os.ReadFile(key.File)
				text = string(data)
			}
			texts[key.Name] = text
			errs = append(errs, err)
		}
		all[o.ID.String()] = texts
	}
	return all, errors.Join(errs...)
}

func decoded(text string, isBase64 bool) (string, error) {
	if !isBase64 {
		return text, nil
	}
	data, err := base64.StdEncoding.DecodeString(text)
	return string(data), err
}
