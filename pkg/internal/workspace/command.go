package workspace

import (
	"bytes"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/edsctl/edsctl/pkg/document"
)

// command is what a command line tells about the Envoy that it starts.
type command struct {
	node                Node
	config              string // base name of the configuration file; empty if the configuration is inline
	firstLine, lastLine int    // of a container's definition
}

const nodeOptionPrefix = "--service-"

// parseCommand reads Envoy's options from a shell command or from a Dockerfile's JSON array.
func parseCommand(text string) command {
	c := command{config: "envoy.yaml"} // the default of the official image
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"',[]\`, r) })
	for i := 1; i < len(words); i++ {
		switch value := words[i]; words[i-1] {
		case "--service-node":
			c.node.ID = value
		case "--service-cluster":
			c.node.Cluster = value
		case "--service-zone":
			c.node.Zone = value
		case "-c", "--config-path":
			c.config = path.Base(value)
		case "--config-yaml":
			if !slices.Contains(words, "-c") && !slices.Contains(words, "--config-path") {
				c.config = ""
			}
		}
	}
	return c
}

// scriptCommands finds the lines of a shell script or Dockerfile that set node options.
func scriptCommands(data []byte) (commands []command) {
	for line := range strings.Lines(strings.NewReplacer("\\\r\n", " ", "\\\n", " ").Replace(string(data))) {
		if strings.Contains(line, nodeOptionPrefix) && !strings.HasPrefix(strings.TrimSpace(line), "#") {
			commands = append(commands, parseCommand(line))
		}
	}
	return commands
}

// containerCommands finds the containers of a Kubernetes or Compose file that set node options or hold an inline bootstrap.
func containerCommands(data []byte) (commands []command) {
	if !bytes.Contains(data, []byte(nodeOptionPrefix)) {
		return nil
	}
	var visit func(document.Node)
	visit = func(n document.Node) {
		if text := commandLine(n); strings.Contains(text, nodeOptionPrefix) || strings.Contains(text, "--config-yaml") {
			c := parseCommand(text)
			c.firstLine, c.lastLine = n.Span().Start.Line, n.Span().End.Line
			commands = append(commands, c)
			return
		}
		for child := n.First(); child.IsValid(); child = child.Next() {
			visit(child)
		}
	}
	docs, _ := document.ParseYAML(data, document.Limits{}) // the documents before a syntax error still count
	for _, doc := range docs {
		visit(doc.Root)
	}
	return commands
}

// commandLine joins the entrypoint, command and args of a container.
func commandLine(container document.Node) string {
	if container.Kind() != document.Mapping {
		return ""
	}
	var parts []string
	for key := container.First(); key.IsValid(); key = key.Next().Next() {
		if name := key.Text(); name == "entrypoint" || name == "command" || name == "args" {
			value := key.Next().Target()
			parts = append(parts, value.Text())
			for item := value.First(); item.IsValid(); item = item.Next() {
				parts = append(parts, item.Target().Text())
			}
		}
	}
	return strings.Join(parts, " ")
}
