// Command kustomize compares the ConfigMaps and Secrets that edsctl evaluates with those that the real Kustomize builds, on
// generated layouts. It fails if their names, keys or texts differ, or if only one of the two refuses a build.
//
// The layouts have no remote base, chart or plugin, so Kustomize needs no network.
package main

import (
	"bytes"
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

	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/read/checkout"
	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
)

func main() {
	program := flag.String("kustomize", "kustomize", "the program to compare with")
	layouts := flag.Int("layouts", 300, "the number of layouts")
	seed := flag.Uint64("seed", 1, "the seed of the layouts")
	flag.Parse()

	c := comparison{program: *program}
	var errs []error
	for i := range *layouts {
		if err := c.compareLayout(context.Background(), generate(rand.New(rand.NewPCG(*seed, uint64(i))))); err != nil {
			errs = append(errs, fmt.Errorf("layout %d: %w", i, err))
		}
	}

	fmt.Printf("kustomize: %d builds agree, both refuse %d, and %d of %d layouts differ\n", c.agreed, c.refused, len(errs), *layouts)
	if c.agreed <= c.refused {
		errs = append(errs, errors.New("too few builds were compared"))
	}
	if err := errors.Join(errs...); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

type comparison struct {
	program         string
	agreed, refused int
}

// compareLayout keeps the files of a layout that shows a difference.
func (c *comparison) compareLayout(ctx context.Context, files map[string]string) error {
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
		if err := c.compareBuild(ctx, build); err != nil {
			return fmt.Errorf("%s: %w", build.Dir, err)
		}
	}
	return os.RemoveAll(root)
}

func (c *comparison) compareBuild(ctx context.Context, build *kustomize.Build) error {
	var message bytes.Buffer
	cmd := exec.CommandContext(ctx, c.program, "build", build.Dir)
	cmd.Stderr = &message
	output, err := cmd.Output()

	_, isRefused := errors.AsType[*exec.ExitError](err)
	switch {
	case isRefused && len(build.Problems) > 0:
		c.refused++
		return nil
	case err != nil:
		return fmt.Errorf("only Kustomize fails: %w: %s", err, message.String())
	case len(build.Problems) > 0:
		return fmt.Errorf("only edsctl fails: %s", build.Problems[0].Message)
	}

	want, wantErr := rendered(output)
	got, gotErr := evaluated(build)
	if err := errors.Join(wantErr, gotErr); err != nil {
		return err
	}
	if difference := cmp.Diff(want, got); difference != "" {
		return fmt.Errorf("the keys differ (-Kustomize +edsctl):\n%s", difference)
	}
	c.agreed++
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
