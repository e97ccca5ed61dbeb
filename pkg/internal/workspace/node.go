package workspace

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Node holds Envoy's --service-node, --service-cluster and --service-zone options, which override a bootstrap's node.
type Node struct{ ID, Cluster, Zone string }

func (n Node) applyTo(b *eds.Bootstrap) {
	b.NodeID, b.NodeCluster = cmp.Or(n.ID, b.NodeID), cmp.Or(n.Cluster, b.NodeCluster)
	switch {
	case strings.ContainsAny(n.Zone, "${"): // known only at run time
		b.NodeLocality = nil
	case n.Zone != "":
		b.NodeLocality = &corev3.Locality{Region: b.NodeLocality.GetRegion(), Zone: n.Zone, SubZone: b.NodeLocality.GetSubZone()}
	}
}

// applyNodeOptions updates each bootstrap in a file from the command line that starts it, and then from Config.Node.
func (w *Workspace) applyNodeOptions(f *eds.File, data []byte) {
	own := sync.OnceValue(func() []command { return containerCommands(data) })
	for _, config := range f.Configs {
		if config.Entry.Shape != eds.ShapeBootstrap {
			continue
		}
		b := config.Entry.Bootstrap
		line := b.Node.Span().Start.Line
		inline := slices.IndexFunc(own(), func(c command) bool { return c.firstLine <= line && line <= c.lastLine })
		if inline >= 0 {
			own()[inline].node.applyTo(b)
		} else {
			nodeFor(slices.Concat(own(), w.commandsBeside(f.Name)), func(name string) bool {
				if config.Entry.Embedded { // a key of a ConfigMap
					return bytes.Contains(data, []byte(name+":"))
				}
				return name == filepath.Base(f.Name)
			}).applyTo(b)
		}
		w.config.Node.applyTo(b)
	}
}

// nodeFor returns the node options of the commands that start a configuration file.
func nodeFor(commands []command, isConfig func(baseName string) bool) Node {
	commands = slices.DeleteFunc(commands, func(c command) bool { return c.config == "" || !isConfig(c.config) })
	if len(commands) == 0 {
		return Node{}
	}
	node := commands[0].node
	if slices.ContainsFunc(commands, func(c command) bool { return c.node.Zone != node.Zone }) {
		node.Zone = "$ZONE" // it differs from proxy to proxy
	}
	return node
}

// launcherName matches the files that usually hold Envoy's command line.
var launcherName = regexp.MustCompile(`(?i)dockerfile|\.sh$|(compose|deploy|daemonset|statefulset|pod|workload).*\.ya?ml$`)

// commandsBeside returns the Envoy command lines in the directory of a file. Each directory is read once.
func (w *Workspace) commandsBeside(file string) []command {
	if _, err := os.Stat(file); err != nil { // standard input or a live source
		return nil
	}
	dir := filepath.Dir(file)
	w.mu.Lock()
	defer w.mu.Unlock()
	commands, ok := w.commands[dir]
	if ok {
		return commands
	}
	entries, _ := os.ReadDir(dir) // without the listing, a missing node is reported as usual
	for _, entry := range entries {
		if !launcherName.MatchString(entry.Name()) {
			continue
		}
		data, err := readRegular(filepath.Join(dir, entry.Name()), w.config.Input.MaxBytes)
		switch {
		case err != nil:
		case strings.HasSuffix(entry.Name(), "ml"):
			commands = append(commands, containerCommands(data)...)
		default:
			commands = append(commands, scriptCommands(data)...)
		}
	}
	w.commands[dir] = commands
	return commands
}
