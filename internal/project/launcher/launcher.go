// Package launcher finds the command lines that start Envoy in scripts, Dockerfiles and manifests. Their options can give a
// bootstrap the node that it lacks.
package launcher

import (
	"bytes"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Node holds Envoy's --service-node, --service-cluster and --service-zone options, which override a bootstrap's node.
type Node struct{ ID, Cluster, Zone string }

// Command is what a command line tells about the Envoy that it starts.
type Command struct {
	Node                Node
	Config              string // path of the configuration file, outside the container if known; empty if it is inline
	FirstLine, LastLine int    // of a container's definition
}

const nodeOptionPrefix = "--service-"

// parseCommand reads Envoy's options from a shell command or from a Dockerfile's JSON array. mounts are SOURCE:TARGET pairs.
func parseCommand(text string, mounts []string) Command {
	c := Command{Config: "/etc/envoy/envoy.yaml"} // the default of the official image
	words := shellWords(text)
	for i := 1; i < len(words); i++ {
		switch value := words[i]; words[i-1] {
		case "--service-node":
			c.Node.ID = value
		case "--service-cluster":
			c.Node.Cluster = value
		case "--service-zone":
			c.Node.Zone = value
		case "-c", "--config-path":
			if path.Ext(value) != "" { // neither a variable nor the argument of sh -c
				c.Config = value
			}
		case "-v", "--volume":
			mounts = append(slices.Clip(mounts), value)
		case "--config-yaml":
			if !slices.Contains(words, "-c") && !slices.Contains(words, "--config-path") {
				c.Config = ""
			}
		}
	}
	c.Config = hostPath(c.Config, mounts)
	return c
}

func shellWords(text string) []string {
	text = strings.NewReplacer(`"$(pwd)"`, ".", "$(pwd)", ".", "${PWD}", ".", "$PWD", ".").Replace(text)
	return strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"',[]\`, r) })
}

// hostPath returns where a file in a container comes from, or name itself if no mount supplies it.
func hostPath(name string, mounts []string) string {
	host := name
	for _, mount := range mounts {
		source, target, _ := strings.Cut(mount, ":")
		target, _, _ = strings.Cut(target, ":")
		if name == target {
			return source
		}
		if rest, ok := strings.CutPrefix(name, path.Clean(target)+"/"); ok {
			host = path.Join(source, rest)
		}
	}
	return host
}

// InScript finds the lines of a shell script or Dockerfile that set node options.
func InScript(data []byte) (commands []Command) {
	var copies []string
	for line := range strings.Lines(strings.NewReplacer("\\\r\n", " ", "\\\n", " ").Replace(string(data))) {
		if strings.HasPrefix(line, "COPY ") || strings.HasPrefix(line, "ADD ") {
			if w := shellWords(line); len(w) > 2 {
				copies = append(copies, strings.Join(w[len(w)-2:], ":"))
			}
		}
		if strings.Contains(line, nodeOptionPrefix) && !strings.HasPrefix(strings.TrimSpace(line), "#") {
			commands = append(commands, parseCommand(line, copies))
		}
	}
	return commands
}

// InContainers finds the containers of a Kubernetes or Compose file that set node options or hold an inline bootstrap.
func InContainers(data []byte) (commands []Command) {
	if !bytes.Contains(data, []byte(nodeOptionPrefix)) {
		return nil
	}
	var visit func(document.Node)
	visit = func(n document.Node) {
		if text := fieldText(n, "entrypoint", "command", "args"); strings.Contains(text, nodeOptionPrefix) || strings.Contains(text, "--config-yaml") {
			c := parseCommand(text, shellWords(fieldText(n, "volumes")))
			c.FirstLine, c.LastLine = n.Span().Start.Line, n.Span().End.Line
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

// InEnvoyProxies returns a command for the bootstrap of each EnvoyProxy, because Envoy Gateway always passes the node
// options. Their values are known only at run time.
func InEnvoyProxies(data []byte) (commands []Command) {
	if !bytes.Contains(data, []byte("EnvoyProxy")) {
		return nil
	}
	docs, _ := k8s.Parse(data, document.Limits{}) // the documents before a syntax error still count
	for _, o := range k8s.Objects(docs...) {
		if o.Is("gateway.envoyproxy.io", "EnvoyProxy") {
			node := Node{ID: "$POD", Cluster: o.Ref()}
			commands = append(commands, Command{Node: node, FirstLine: o.Span().Start.Line, LastLine: o.Span().End.Line})
		}
	}
	return commands
}

// fieldText joins the strings in the named fields of a container.
func fieldText(container document.Node, names ...string) string {
	if container.Kind() != document.Mapping {
		return ""
	}
	var parts []string
	for key := container.First(); key.IsValid(); key = key.Next().Next() {
		if slices.Contains(names, key.Text()) {
			value := key.Next().Target()
			parts = append(parts, value.Text())
			for item := value.First(); item.IsValid(); item = item.Next() {
				parts = append(parts, item.Target().Text())
			}
		}
	}
	return strings.Join(parts, " ")
}
