package workspace

import (
	"bytes"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// envoySigns has the words of everything that the loader recognizes in a file that nobody named, misspelt forms included. A file
// needs all the words of one entry. A new input shape needs an entry here.
var envoySigns = sync.OnceValue(func() *skim.WordScanner {
	return skim.NewWordScanner(
		// Bootstraps, also with a misspelt section.
		"static_resources", "dynamic_resources", "clusters:", "listeners:", "cds_config", "lds_config", "ads_config",
		// Typed messages and responses.
		"@type:", "type_url", "googleapis.com/envoy", "version_info", "removed_resources", "resources: nonce:", "resources:[",
		// Assignments, also with a misspelt name or list. See also mayNameAssignment.
		"load_assignment", "lb_endpoint", "named_endpoints", "locality:", "load_balancing_weight", "leds_cluster",
		"drop_overloads", "overprovisioning_factor", "disable_overprovisioning", "endpoint_stale_after", "weighted_priority_health",
		// Clusters.
		"eds_cluster_config", "lb_policy", "load_balancing_policy", "dns_lookup_family", "cluster_type:", "connect_timeout: type:",
		"hosts: type:", "hosts: url:", "hosts: pipe:", "hosts: socket_address",
		// Listeners and routes.
		"filter_chain", "api_listener", "virtual_hosts",
		// Admin pages and their parts.
		"configs: bootstrap:", "static_clusters", "dynamic_active_clusters", "dynamic_warming", "endpoint_config", "dynamic_route_configs",
		"warming_state", "error_state:", "added_via_api", "observability_name", "host_statuses", "health_flags",
		// Kubernetes objects with encoded or untyped configuration, and edsctl's own reports.
		"kind:Secret data:", "binaryData:", "kind:Cilium", "format_version:",
	)
})

// mayHoldEnvoy reports whether parsing could find Envoy configuration in a file that nobody named. It is many times faster than
// parsing, and errs only towards true.
func mayHoldEnvoy(name string, text []byte) bool {
	head := text[:min(len(text), 4096)]
	if !hasTextKeys(name, head) || skim.ContainsAny(head, "\x00") || !isText(name, text) {
		return true
	}

	isHostList := skim.ContainsAny(head, "::", "OUTLIER", "OK", "FAILED") && hoststatus.IsText(head)
	return envoySigns().Match(text) || mayNameAssignment(text) || hidesLetter(text) || isHostList || isStats(name, text)
}

var clusterNameSign = sync.OnceValue(func() *skim.WordScanner { return skim.NewWordScanner("cluster_name") })

// mayNameAssignment reports whether a text has cluster_name where it may be an assignment's. Many other programs use that word, so
// a large text is judged by its top-level keys.
func mayNameAssignment(text []byte) bool {
	const large = 64 << 10
	hasWord := skim.ContainsAny(text, "luster", "LUSTER") && clusterNameSign().Match(text)
	if !hasWord || len(text) < large {
		return hasWord
	}

	keys, areKnown := skim.TopKeys(text)
	return !areKnown || slices.ContainsFunc(keys, func(key string) bool {
		return slices.Contains([]string{"resources", "resource", "kind"}, key) || clusterNameSign().Match([]byte(key))
	})
}

// hasTextKeys reports whether a file is YAML, JSON or a source of them. Other files may be protobuf, UTF-16 or compressed, which
// the words do not cover.
func hasTextKeys(name string, head []byte) bool {
	extension := strings.ToLower(path.Ext(name))
	head = bytes.TrimSpace(head)
	startsLikeJSON := bytes.HasPrefix(head, []byte("{")) || bytes.HasPrefix(head, []byte("["))
	isJSON := extension == ".json" && startsLikeJSON
	isData := isYAML(extension) || isJSON || extension == ".jsonl"
	return isData || placeholder.MatchesSourceGlobs(name) || isGenerator(name)
}

// letterEscape matches a backslash that may be part of a word: an escaped letter of YAML or JSON, or a line break before a letter.
var letterEscape = lazy.Regexp(`\\((x|u00|U000000)[4-7]|\r?\n[ \t]*\w)`)

// hidesLetter reports whether an escape sequence, a colour code or curl's progress meter could hide a word from the scanner.
func hidesLetter(text []byte) bool {
	return skim.ContainsAny(text, "\x1b", "% Total") || slices.ContainsFunc(letterEscape().FindAllIndex(text, -1), func(at []int) bool {
		isLineBreak := text[at[0]+1] <= ' '
		followsWord := at[0] > 0 && text[at[0]-1] > ' '
		return !isLineBreak || followsWord
	})
}

// isUnrelated reports whether a file that nobody named needs no parsing, because it can hold neither Envoy's configuration nor
// objects of a mesh.
func (w *Workspace) isUnrelated(name string, text []byte) bool {
	if w.config.Variables != nil {
		text = w.substitute(name, text, false).Text
	}
	profile := w.config.ProfileFor(name)
	isForced := profile.Shape != "" || profile.Format != eds.AutoFormat
	// A translation uses any Kubernetes object, and reports the manifests that it cannot read.
	mayHoldMesh := w.config.Istio != nil || istio.MentionsMeshAPI(text)
	return !isForced && !mayHoldMesh && !mayHoldEnvoy(name, text)
}
