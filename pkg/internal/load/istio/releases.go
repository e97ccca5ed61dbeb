package istio

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file finds the signs that Helm charts are installed beside the input's objects. Their Services cannot be seen.

// Release is an installation of a chart. Either its name or its namespace may be unknown.
type Release struct {
	Name, Namespace string
	File            string // that shows it
}

// isNamedIn reports whether the name of a Service has that of the release, which is how charts name their objects.
func (r Release) isNamedIn(service string) bool {
	return r.Name != "" && strings.Contains("-"+service+"-", "-"+r.Name+"-")
}

// releases returns those that an object of Flux, Argo CD, K3s or Kustomize installs. namespace is that of objects without one.
func (o *Object) releases(namespace string) []Release {
	var found []Release
	add := func(name, namespace string) { found = append(found, Release{name, namespace, o.manifest.File}) }
	switch {
	case o.Is("helm.toolkit.fluxcd.io", "HelmRelease"), o.Is("helm.cattle.io", "HelmChart"):
		add(o.Name, cmp.Or(k8s.Text(o.spec(), "targetNamespace"), o.Namespace, namespace))
	case o.Is("argoproj.io", "Application"):
		sources := append(k8s.Items(k8s.Child(o.spec(), "sources")), k8s.Child(o.spec(), "source"))
		if slices.ContainsFunc(sources, func(source document.Node) bool { return k8s.Text(source, "chart") != "" }) {
			add(o.Name, k8s.Text(o.spec(), "destination", "namespace"))
		}
	case o.Group == groupKustomize:
		for _, chart := range k8s.Items(k8s.Child(o.Node, "helmCharts")) {
			name := cmp.Or(k8s.Text(chart, "releaseName"), k8s.Text(chart, "name"))
			add(name, cmp.Or(k8s.Text(chart, "namespace"), k8s.Text(o.Node, "namespace"), o.Namespace))
		}
	}
	return found
}

// FindReleases returns those that a file shows which is no manifest: Terraform, a shell script, a helmfile or a chart's values.
func FindReleases(file string, data []byte) []Release {
	base := path.Base(cleanPath(file))
	extension := path.Ext(base)
	stem := strings.TrimSuffix(base, extension)
	switch {
	case extension == ".tf":
		return terraformReleases(file, string(data))
	case extension == ".sh" || extension == ".bash":
		return scriptReleases(file, string(data))
	case extension != ".yaml" && extension != ".yml":
	case stem == "helmfile":
		return helmfileReleases(file, data)
	case strings.HasSuffix(stem, "-values") || strings.HasSuffix(stem, ".values"):
		return []Release{{Name: stem[:len(stem)-len("-values")], File: file}}
	case strings.HasPrefix(stem, "values"):
		found := []Release{{Name: path.Base(path.Dir(cleanPath(file))), File: file}}
		if name, ok := strings.CutPrefix(stem, "values-"); ok {
			found = append(found, Release{Name: name, File: file})
		}
		return found
	}
	return nil
}

func lazyRegexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// These rely on the layout of terraform fmt. A value that only Terraform or the shell can compute stays unknown.
var (
	terraformRelease   = lazyRegexp(`(?ms)^resource "helm_release" .*?^}`)
	terraformName      = lazyRegexp(`(?m)^  name *= *"([\w-]+)"`)
	terraformNamespace = lazyRegexp(`(?m)^  namespace *= *(?:"|kubernetes_namespace(?:_v1)?\.)([\w-]+)[".]`)

	helmCommand   = lazyRegexp(`(?m)^[^#\n]*\bhelm +(?:install|upgrade) .*`)
	helmName      = lazyRegexp(`helm +(?:install|upgrade) +(?:--install +|-i +)?["']?(\w[\w-]*)["']?\s`)
	helmNamespace = lazyRegexp(`\s(?:-n|--namespace)[ =]+["']?([\w-]+)["']?(?:\s|$)`)
)

// firstGroup returns the text of a pattern's first group, or "".
func firstGroup(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

func terraformReleases(file, text string) []Release {
	var found []Release
	for _, block := range terraformRelease().FindAllString(text, -1) {
		// A kubernetes_namespace resource is usually named after its namespace.
		namespace := strings.ReplaceAll(firstGroup(terraformNamespace(), block), "_", "-")
		found = append(found, Release{firstGroup(terraformName(), block), namespace, file})
	}
	return found
}

func scriptReleases(file, text string) []Release {
	var found []Release
	joined := strings.NewReplacer("\\\n", " ", "\\\r\n", " ").Replace(text)
	for _, command := range helmCommand().FindAllString(joined, -1) {
		found = append(found, Release{firstGroup(helmName(), command), firstGroup(helmNamespace(), command), file})
	}
	return found
}

func helmfileReleases(file string, data []byte) []Release {
	var found []Release
	docs, _ := k8s.Parse(data, document.Limits{}) // a helmfile may be a template
	for _, doc := range docs {
		for _, release := range k8s.Items(k8s.Child(doc.Root, "releases")) {
			found = append(found, Release{k8s.Text(release, "name"), k8s.Text(release, "namespace"), file})
		}
	}
	return found
}
