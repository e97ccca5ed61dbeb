package flagset

import (
	"cmp"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/pkg/eds"
)

// FormatByExtension is the format that the extension of a file stands for, empty when it tells nothing.
func FormatByExtension(file string) eds.Format {
	switch strings.ToLower(filepath.Ext(file)) {
	case ".yaml", ".yml":
		return eds.YAML
	case ".json":
		return eds.JSON
	case ".jsonl", ".ndjson":
		return eds.JSONLines
	case ".pb":
		return eds.Binary
	case ".pb_text", ".textproto", ".txtpb", ".textpb", ".prototxt", ".pbtxt":
		return eds.TextProto
	}
	return ""
}

// reportExtensions gives the formats of output files, where FormatByExtension does not or has another name for them.
var reportExtensions = map[string]string{
	".txt":    "text",
	".ndjson": "ndjson",
	".jsonl":  "ndjson",
	".csv":    "csv",
	".md":     "markdown",
	".html":   "html",
	".htm":    "html",
	".sarif":  "sarif",
	".xml":    "junit",
}

// SplitTarget splits FORMAT, FORMAT=FILE or a FILE with a known extension. It does not check the format.
func SplitTarget(s string) (format, file string, byExtension bool) {
	if format, file, ok := strings.Cut(s, "="); ok {
		return format, file, false
	}
	name := strings.ToLower(s)
	if strings.HasSuffix(name, ".sarif.json") { // SARIF's other standard extension
		return "sarif", s, true
	}
	if format := cmp.Or(reportExtensions[filepath.Ext(name)], string(FormatByExtension(name))); format != "" {
		return format, s, true
	}
	return s, "", false
}

// AllFormats returns the values of --output that a setting for all commands may have.
func AllFormats() []string {
	return []string{"text", "table", "json", "ndjson", "yaml", "csv", "markdown", "html", "sarif", "junit", "github", "gitlab", "pb", "textpb"}
}
