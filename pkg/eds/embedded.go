package eds

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// lastAppliedKey is the annotation in which kubectl keeps a copy of an object, possibly an outdated one.
const lastAppliedKey = "kubectl.kubernetes.io/last-applied-configuration"

// embedded reads a text that stands as a string in another document: a file in a ConfigMap, an argument of a container.
// The key is the name of the file if it has an extension; else nobody knows how Envoy gets the text.
func (r *reader) embedded(folder document.Node, key string, n document.Node) {
	if r.depth >= maxEmbedding || n.Style() == document.Plain || key == lastAppliedKey {
		return
	}
	text := n.Text()
	isMarked := hasEnvoyMark([]byte(text)) || r.isDeployedText(folder) && hasConfigMark([]byte(text))
	if !isMarked || !strings.Contains(text, "\n") && !isConfigLine(text) {
		return
	}
	r.readKey(folder, key, n)
}

// readKey adds what the text of the string n has.
func (r *reader) readKey(folder document.Node, key string, n document.Node) {
	inner := r.inside(key, n)
	inner.readEmbedded()
	if r.isDeployedText(folder) { // one that nothing refers to is served
		inner.findConfigs()
	}
	for _, res := range inner.file.Resources {
		if !res.Embedded {
			res.Embedded, res.host, res.folder = true, n, folder
		}
		r.add(res)
	}
	r.adoptConfigs(inner, n, folder)
	r.file.AllClusters = r.file.AllClusters || inner.file.AllClusters
	r.file.Embedded = append(append(r.file.Embedded, inner.file.Docs...), inner.file.Embedded...)
}

// mayHoldKeys reports whether a node is a ConfigMap or Secret, or a list that may have some.
func mayHoldKeys(n document.Node) bool {
	return slices.Contains([]string{"ConfigMap", "Secret", ""}, strings.TrimSuffix(envoyjson.TextOf(n, "kind"), "List")) && envoyjson.Has(n, "apiVersion")
}

// noteKeys remembers where the keys of a ConfigMap or Secret are.
func (r *reader) noteKeys(n document.Node) {
	if kind := envoyjson.TextOf(n, "kind"); kind != "ConfigMap" && kind != "Secret" {
		return
	}

	if r.keyFolders == nil {
		r.keyFolders = map[document.Node]bool{}
	}
	for _, section := range []string{"data", "stringData", "binaryData"} {
		r.keyFolders[k8s.Child(n, section)] = true
	}
}

// isDeployedText reports whether the strings in a folder reach a pod as they are. Those in Helm's values, for example, may be parts.
func (r *reader) isDeployedText(folder document.Node) bool {
	return r.keyFolders[folder] || r.opts.Keys != nil || isOutput(r.name)
}

// hasConfigMark reports whether a text has the type or a main field of a listener or a route configuration.
func hasConfigMark(text []byte) bool {
	return skim.ContainsAny(text, listenerMessage, routeConfigMessage, "virtual_hosts", "virtualHosts", "filter_chains", "filterChains")
}

// inside is a reader of the text under a key.
func (r *reader) inside(key string, n document.Node) *reader {
	return &reader{
		Loader: r.Loader, file: &File{}, name: r.name, src: []byte(n.Text()), suffix: suffixOf(key), named: true,
		around: r.around, depth: r.depth + 1, host: n, budget: r.budget,
	}
}

func (r *reader) readEmbedded() {
	format := document.YAML
	if detectFormat(r.src, r.suffix) == JSON {
		format = document.JSON
	}
	docs, err := r.host.Embedded(format, r.opts.Limits)
	if err != nil && len(docs) == 0 {
		if r.meantAsConfig() {
			r.syntax(err, Format(format.String()))
		}
		return
	}
	r.documents(docs, err != nil)
	if r.suffix != "" {
		r.extension(Format(format.String()))
	}
}

var (
	configLine = lazy.Regexp(`^\s*(\{|\[\s*\{|["']?(static_resources|staticResources|resources|load_assignment|loadAssignment)["']?\s*:\s*[{[])`)
	// configStart is how a file of Envoy begins: with a key, a list of mappings or JSON, maybe after comments. Scripts
	// and prose begin otherwise.
	configStart = lazy.Regexp(`^(\s*(#.*|---.*|%.*)?\n)*\s*(- +)?(["']?@?\w+["']?\s*:(\s|$)|[{\[])`)
)

// isConfigLine tells whether a text of one line is meant as a document: prose may have a mark of Envoy, too.
func isConfigLine(text string) bool { return configLine().MatchString(text) }

// meantAsConfig tells whether a text that cannot be parsed is meant as a file of Envoy, and is no script, document or
// source that only speaks of one.
func (r *reader) meantAsConfig() bool {
	if r.opts.Shape != ShapeCDS && r.kind == "" && !r.looksLikeEnvoy() {
		return false
	}
	if slices.Contains([]string{".yaml", ".yml", ".json", ".pb_text"}, strings.ToLower(r.suffix)) {
		return true
	}
	return configStart().Match(r.src)
}
