package deployment

import (
	"cmp"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/checkout"
	"github.com/edsctl/edsctl/internal/read/document"
)

// Role words in a file or directory name say what it contains, not which deployment it belongs to.
var (
	resourceWords = []string{
		"cds", "cluster", "clusters", "eds", "endpoint", "endpoints", "cla", "assignment", "assignments",
		"lds", "listener", "listeners", "rds", "route", "routes",
	}
	genericWords = []string{"bootstrap", "envoy", "xds", "config", "configs", "conf", "dump", "dynamic", "static", "active", "configmap", "response"}
)

// commonDirectories hold what their siblings share, as base/ does for Kustomize overlays, and so count as their parent.
var commonDirectories = []string{"base", "bases", "common"}

var (
	testEnvironments = []string{"dev", "development", "qa", "uat", "stage", "staging", "stg", "preprod"}
	environmentWords = append([]string{"prod", "production", "prd"}, testEnvironments...)
	// trialWords also mark a file that is not for production. They are too common to keep two files from being paired.
	trialWords = []string{"local", "test", "example", "sample"}
)

// location is where a resource is, with the role words removed from its path. Both prod/clusters/web.yaml and
// prod/web.endpoints.yaml have the directory "prod" and the label "web".
type location struct {
	doc   *document.Document
	file  string
	dir   string
	label string
	typed bool // the path names a resource type, as in NAME.clusters.yaml

	inTypeDirectory bool // as in clusters/NAME.yaml

	realDir   string // with the role words
	namespace string // of the Kubernetes object around the resource, if any
}

// locate returns the location of a file. cwd resolves relative names.
func locate(cwd, file string) location {
	path := file
	if !filepath.IsAbs(path) {
		path = filepath.Join(cwd, path)
	}
	parent, stem := filepath.Base(filepath.Dir(path)), strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	if isResourceWord(parent) && isWorkTree(filepath.Dir(path)) {
		parent = ""
	}
	if strings.Contains(file, "://") { // the end of an address is not an extension
		stem = filepath.Base(path)
	}
	return location{
		file: file, realDir: filepath.Dir(path), dir: DirectoryOf(path), label: strings.Join(labelWords(parent, stem), "-"),
		typed: slices.ContainsFunc(words(stem), isResourceWord) || isResourceWord(parent), inTypeDirectory: isResourceWord(parent),
	}
}

// IsRoleDirectory reports whether a directory with this name counts as its parent.
func IsRoleDirectory(name string) bool {
	return isRoleWord(name) || slices.Contains(commonDirectories, name)
}

// DirectoryOf returns a text that is equal for the files of one directory, apart from role directories.
func DirectoryOf(file string) string {
	absolute, _ := filepath.Abs(file) // without a working directory, relative names are still related to each other
	dirs := strings.Split(filepath.ToSlash(filepath.Dir(cmp.Or(absolute, file))), "/")
	return strings.Join(slices.DeleteFunc(dirs, IsRoleDirectory), "/")
}

// IsInCommonDirectory reports whether a file is in a directory such as base/, or in a role directory of that.
func IsInCommonDirectory(file string) bool {
	return slices.Contains(commonDirectories, nearestDirectory(file, isRoleWord))
}

// IsInCanaryDirectory reports whether a file is in a directory such as prod-canary/, or in a role directory of that.
func IsInCanaryDirectory(file string) bool {
	return slices.Contains(words(nearestDirectory(file, isRoleWord)), "canary")
}

// nearestDirectory returns the name of the innermost directory of a file that is not skipped. The top of a work tree has no name,
// because each clone can have another.
func nearestDirectory(file string, skips func(name string) bool) string {
	for dir := filepath.Dir(checkout.AbsPath(file)); dir != filepath.Dir(dir) && !isWorkTree(dir); dir = filepath.Dir(dir) {
		if name := filepath.Base(dir); !skips(name) {
			return name
		}
	}
	return ""
}

func isWorkTree(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, ".git"))
	return err == nil
}

// TitlesOf returns the names that a file may be named after. Each of orders.yaml, orders-eds.yaml and orders/endpoints.yaml has
// the title "orders".
func TitlesOf(file string) []string {
	stem := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	if len(labelWords("", stem)) == 0 {
		return []string{stem, cmp.Or(nearestDirectory(file, IsRoleDirectory), stem)}
	}

	titles := []string{stem}
	if i := strings.IndexAny(stem, ".-_"); i > 0 && isRoleWord(stem[:i]) {
		titles = append(titles, stem[i+1:])
	}
	if i := strings.LastIndexAny(stem, ".-_"); i > 0 && isRoleWord(stem[i+1:]) {
		titles = append(titles, stem[:i])
	}
	return titles
}

// NameOf returns a text that is equal for files whose names put their resources in one deployment, such as cds.yaml and lds.yaml.
func NameOf(file string) string {
	cwd, _ := os.Getwd()
	return locate(cwd, file).labelArea().path
}

// labelWords removes the role words from a file's stem. Where the type has a fixed place, as in http-route.clusters.yaml and
// clusters/http-route.yaml, other role words are part of the label.
func labelWords(parent, stem string) []string {
	all, plain := words(stem), slices.DeleteFunc(words(stem), isRoleWord)
	switch {
	case len(plain) == 0:
		return nil
	case isResourceWord(strings.TrimPrefix(filepath.Ext(stem), ".")):
		return all[:len(all)-1]
	case isResourceWord(parent):
		return slices.DeleteFunc(all, func(w string) bool { return w == parent || w+"s" == parent })
	}
	return plain
}

func words(name string) []string {
	return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return r == '.' || r == '-' || r == '_' })
}

func isResourceWord(w string) bool    { return slices.Contains(resourceWords, w) }
func isEnvironmentWord(w string) bool { return slices.Contains(environmentWords, w) }
func isRoleWord(w string) bool        { return isResourceWord(w) || slices.Contains(genericWords, w) }

// reach is how far a search extends.
type reach int

const (
	sameDocument reach = iota
	sameFile
	sameLabelAndRealDir
	sameLabel
	sameDirectory
	parentDirectory
)

// area is a set of locations that are equally near to each other.
type area struct {
	reach reach
	doc   *document.Document
	path  string
}

// areas yields the areas around a location, nearest first. Sibling directories are never among them, so staging/ cannot
// supply anything for prod/.
func (l location) areas(limit reach) iter.Seq[area] {
	return func(yield func(area) bool) {
		for _, a := range [...]area{
			{sameDocument, l.doc, l.file}, {sameFile, nil, l.file}, {sameLabelAndRealDir, nil, l.realDir + "/" + l.label},
			l.labelArea(), {sameDirectory, nil, l.dir},
		} {
			if a.reach > limit || !yield(a) {
				return
			}
		}
		for dir := l.dir; limit == parentDirectory && strings.Contains(dir, "/"); {
			dir = dir[:strings.LastIndexByte(dir, '/')]
			if !yield(area{sameDirectory, nil, dir}) {
				return
			}
		}
	}
}

func (l location) sharesNamespace(other location) bool {
	return l.namespace == other.namespace || l.namespace == "" || other.namespace == ""
}

func (l location) labelArea() area { return area{sameLabel, nil, l.dir + "/" + l.label} }

// namesOtherDeployment reports whether l is labelled for a deployment that from does not belong to, as staging.clusters.yaml
// is for prod.endpoints.yaml and prod/eds.yaml. A label that is a sequence number or the resource's own name does not count.
func (l location) namesOtherDeployment(from location, resource string) bool {
	return from.lookingIn(l.dir, resource).excludes(&FileLabel{l, words(l.label)})
}

// FileLabel is what the name of a file says about its deployment.
type FileLabel struct {
	location
	words []string
}

// LabelOf returns the label of a file.
func LabelOf(file string) *FileLabel {
	cwd, _ := os.Getwd()
	at := locate(cwd, file)
	return &FileLabel{at, words(at.label)}
}

// IsEmpty reports whether the name of the file has only role words.
func (l *FileLabel) IsEmpty() bool { return l.label == "" }

// MayNameDeployment is false if the name of a file has only role words, or says what it holds, as routes/main.yaml does.
func (l *FileLabel) MayNameDeployment() bool {
	namesResource := l.inTypeDirectory && !slices.ContainsFunc(l.words, isEnvironmentWord)
	return !l.IsEmpty() && !namesResource
}

// TestEnvironmentOf returns the environment other than production that a file or its directory is named for, or "".
func TestEnvironmentOf(file string) string {
	for _, word := range words(filepath.Base(file) + "-" + nearestDirectory(file, IsRoleDirectory)) {
		if slices.Contains(testEnvironments, word) || slices.Contains(trialWords, word) {
			return word
		}
	}
	return ""
}

// seeker is a file that looks for a resource in one directory.
type seeker struct {
	file       string
	acceptsAll bool     // it is in that directory, and has no label
	known      []string // the words that are no labels of other deployments
}

func (l location) lookingIn(dir, resource string) seeker {
	unlabelled := l.label == "" || slices.Equal(words(l.label), words(resource))
	known := words(strings.ReplaceAll(strings.TrimPrefix(l.dir, dir), "/", "-") + "-" + l.label + "-" + resource)
	return seeker{file: l.file, acceptsAll: dir == l.dir && unlabelled, known: known}
}

func (s seeker) excludes(l *FileLabel) bool {
	hasLabel := strings.Trim(l.label, "0123456789") != ""
	if !hasLabel || l.file == s.file || s.acceptsAll {
		return false
	}

	return slices.ContainsFunc(l.words, func(w string) bool {
		if slices.Contains(s.known, w) {
			return false
		}
		if l.typed && !isRoleWord(w) {
			return true
		}
		// Without a resource type in the name, as in envoy-staging.yaml, only an environment is known to be a label.
		return isEnvironmentWord(w) && slices.ContainsFunc(s.known, isEnvironmentWord)
	})
}

// OtherDeployments returns a test for the files beside this one that are labelled for a deployment to which it does not belong.
// The names are those of what is wanted from them, and so are no labels.
func (l *FileLabel) OtherDeployments(names ...string) func(*FileLabel) bool {
	var seekers []seeker
	for _, name := range names {
		seekers = append(seekers, l.lookingIn(l.dir, name))
	}
	return func(other *FileLabel) bool {
		return !slices.ContainsFunc(seekers, func(s seeker) bool { return !s.excludes(other) })
	}
}

// index finds the nearest values with a name, in a time that does not depend on the number of files.
type index[T any] map[indexKey][]*located[T]

type indexKey struct {
	name string
	area area
}

type located[T any] struct {
	value T
	at    location
}

func (x index[T]) add(name string, at location, value T) {
	entry := &located[T]{value, at}
	for a := range at.areas(sameDirectory) {
		key := indexKey{name, a}
		x[key] = append(x[key], entry)
	}
}

// within returns the values with a name in one area, apart from those in another namespace.
func (x index[T]) within(name string, from location, a area) []*located[T] {
	found := x[indexKey{name, a}]
	if from.namespace == "" {
		return found
	}
	return slices.DeleteFunc(slices.Clone(found), func(c *located[T]) bool { return !c.at.sharesNamespace(from) })
}

// inFile returns the values with a name in one file.
func (x index[T]) inFile(name, file string) []T {
	return grouping.Map(x[indexKey{name, area{sameFile, nil, file}}], func(c *located[T]) T { return c.value })
}

// nearest returns the equally near values with a name, and those that it passed over because their file is named for another
// deployment.
func (x index[T]) nearest(name string, from location, limit reach) (found, passedOver []T) {
	for a := range from.areas(limit) {
		for _, c := range x.within(name, from, a) {
			if c.at.namesOtherDeployment(from, name) {
				passedOver = append(passedOver, c.value)
			} else {
				found = append(found, c.value)
			}
		}
		if len(found) > 0 {
			break
		}
	}
	return found, passedOver
}
