// Package kustomize reads kustomizations, and works out the ConfigMaps and Secrets that each builds.
//
// Kustomize's own library does not serve here. It runs git and HTTP for a stranger's file, and does not say from which file a key
// came. This package fetches and runs nothing, and reads nothing outside the checkout. It applies generators, names, namespaces, and
// patches of whole keys and of workloads. Any other edit is recorded on the objects that it may change.
//
// All paths that it returns are absolute, and have no symbolic links unless their comment says so.
package kustomize

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Options say what a Reader reads.
type Options struct {
	Tree input.Tree
	// Checkout returns the real path of the directory to which the paths in a kustomization's file are confined.
	Checkout func(file string) string
	// Follow selects the objects that a build keeps besides its ConfigMaps, Secrets and workloads. It may be nil.
	Follow   func(k8s.Object) bool
	MaxBytes int64 // of each file; 0 means input.DefaultMaxBytes
}

// Reader reads each file and evaluates each kustomization once. It is not safe for concurrent use.
type Reader struct {
	options   Options
	byDir     map[string]*Kustomization // nil for a directory without one
	manifests map[string]manifest
	builds    map[*Kustomization]*Build
	active    map[*Kustomization]bool // those that are being evaluated
	steps     int
}

// NewReader returns a reader of one version of the files.
func NewReader(o Options) *Reader {
	o.MaxBytes = cmp.Or(o.MaxBytes, input.DefaultMaxBytes)
	return &Reader{
		options:   o,
		byDir:     map[string]*Kustomization{},
		manifests: map[string]manifest{},
		builds:    map[*Kustomization]*Build{},
		active:    map[*Kustomization]bool{},
	}
}

func fileNames() []string {
	return []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}
}

// IsFile reports whether a path has one of the names of a kustomization.
func IsFile(path string) bool { return slices.Contains(fileNames(), filepath.Base(path)) }

// At returns the kustomization of a directory, or nil if it has none.
func (r *Reader) At(dir string) *Kustomization {
	dir, err := r.options.Tree.RealPath(dir)
	if err != nil {
		return nil
	}
	if k, isKnown := r.byDir[dir]; isKnown {
		return k
	}

	r.byDir[dir] = nil
	for _, name := range fileNames() {
		file := filepath.Join(dir, name)
		if info, err := r.options.Tree.Stat(file); err == nil && info.Mode().IsRegular() {
			k := &Kustomization{Dir: dir, File: file}
			r.byDir[dir] = k // before it is read, because kustomizations can list each other
			(&parser{Reader: r, k: k, checkout: r.options.Checkout(file), file: file}).parse()
			break
		}
	}
	return r.byDir[dir]
}

// Builds evaluates the kustomizations among some files, except for Components. The builds are in the order of the files.
func (r *Reader) Builds(files []string) (builds []*Build) {
	isSeen := map[*Kustomization]bool{}
	for _, file := range files {
		if !IsFile(file) {
			continue
		}
		if k := r.At(filepath.Dir(file)); k != nil && !k.IsComponent && !isSeen[k] {
			isSeen[k] = true
			builds = append(builds, r.Build(k))
		}
	}
	return builds
}

// Rendered returns the build that has the objects in the output of a command.
func (r *Reader) Rendered(name string, output []byte) *Build {
	docs, err := k8s.Parse(output, document.Limits{})
	r.manifests[name] = manifest{docs, err}
	return r.Build(&Kustomization{File: name, resources: []Entry{{Path: name}}})
}

var (
	errOutside    = errors.New("it is outside the checkout")
	errNotRegular = errors.New("it is not a regular file")
)

// locate returns the real path of an existing file or directory in a checkout.
func (r *Reader) locate(root, path string) (string, fs.FileInfo, error) {
	target, err := r.options.Tree.RealPath(path)
	if err != nil {
		return "", nil, fserror.Bare(err)
	}
	if !checkout.Contains(root, target) {
		return "", nil, errOutside
	}

	info, err := r.options.Tree.Stat(target)
	if err != nil {
		return "", nil, fserror.Bare(err)
	}
	if !info.IsDir() && !info.Mode().IsRegular() {
		return "", nil, errNotRegular
	}
	return target, info, nil
}

// read returns the text of a file that locate has found.
func (r *Reader) read(path string) ([]byte, error) {
	return r.options.Tree.ReadFile(context.Background(), path, r.options.MaxBytes)
}

// manifest is a parsed file.
type manifest struct {
	docs []*document.Document
	err  error
}

func (r *Reader) parseFile(path string) manifest {
	m, isKnown := r.manifests[path]
	if isKnown {
		return m
	}

	data, err := r.read(path)
	if err == nil {
		m.docs, err = k8s.Parse(data, document.Limits{})
	}
	m.err = err
	r.manifests[path] = m
	return m
}

// firstRoot returns the value of the first document that has one.
func firstRoot(docs []*document.Document) document.Node {
	for _, doc := range docs {
		if doc.Root.Kind() == document.Mapping || doc.Root.Kind() == document.Sequence || doc.Root.Text() != "" {
			return doc.Root
		}
	}
	return document.Node{}
}
