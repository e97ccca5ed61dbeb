package workspace

import (
	"bytes"
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/launcher"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file gives a bootstrap the node that Envoy's command line sets.

// nodeFinder looks for the command lines near bootstraps. It is safe for concurrent use.
type nodeFinder struct {
	Tree     input.Tree
	Read     func(name string) ([]byte, error)
	Override launcher.Node

	mu       sync.Mutex
	commands map[string][]launcher.Command // by directory
}

func overrideNode(b *eds.Bootstrap, n launcher.Node) {
	b.NodeID, b.NodeCluster = cmp.Or(n.ID, b.NodeID), cmp.Or(n.Cluster, b.NodeCluster)
	switch {
	case strings.ContainsAny(n.Zone, "${"): // known only at run time
		b.NodeLocality = nil
	case n.Zone != "":
		b.NodeLocality = &corev3.Locality{Region: b.NodeLocality.GetRegion(), Zone: n.Zone, SubZone: b.NodeLocality.GetSubZone()}
	}
}

// Apply updates each bootstrap in a file from the command line that starts it, and then from Override.
func (n *nodeFinder) Apply(f *eds.File, data []byte) {
	own := sync.OnceValue(func() []launcher.Command {
		return append(launcher.InContainers(data), launcher.InEnvoyProxies(data)...)
	})
	for _, config := range f.Configs {
		if config.Entry.Shape != eds.ShapeBootstrap {
			continue
		}
		b := config.Entry.Bootstrap
		line := b.Node.Span().Start.Line
		inline := slices.IndexFunc(own(), func(c launcher.Command) bool { return c.FirstLine <= line && line <= c.LastLine })
		if inline >= 0 {
			overrideNode(b, own()[inline].Node)
		} else {
			isConfig := func(name string) bool {
				if config.Entry.Embedded { // a key of a ConfigMap
					return bytes.Contains(data, []byte(name+":"))
				}
				return name == filepath.Base(f.Name)
			}
			overrideNode(b, nodeFor(slices.Concat(own(), n.commandsNear(f.Name, config.Entry.Embedded)), isConfig))
		}
		overrideNode(b, n.Override)
	}
}

// nodeFor returns the node options of the commands that start a configuration file.
func nodeFor(commands []launcher.Command, isConfig func(baseName string) bool) launcher.Node {
	commands = slices.DeleteFunc(commands, func(c launcher.Command) bool { return c.Config == "" || !isConfig(filepath.Base(c.Config)) })
	if len(commands) == 0 {
		return launcher.Node{}
	}
	node := commands[0].Node
	if slices.ContainsFunc(commands, func(c launcher.Command) bool { return c.Node.Zone != node.Zone }) {
		node.Zone = "$ZONE" // it differs from proxy to proxy
	}
	return node
}

var (
	// launcherName matches the files that usually hold Envoy's command line.
	launcherName = lazy.Regexp(`(?i)dockerfile|makefile|\.sh$|(compose|deploy|daemonset|statefulset|pod|workload).*\.ya?ml$`)
	// manifestName matches the files that may hold the workload of a ConfigMap.
	manifestName = lazy.Regexp(`\.ya?ml$`)
)

// commandsNear returns the Envoy command lines in the directory of a file, and those up to two directories above it that lead
// to this very file.
func (n *nodeFinder) commandsNear(file string, embedded bool) []launcher.Command {
	if _, err := n.Tree.RealPath(file); err != nil { // standard input or a live source
		return nil
	}
	file = checkout.AbsPath(file)
	dir := filepath.Dir(file)
	if embedded {
		return n.commandsIn(dir, manifestName())
	}
	commands := slices.Clip(n.commandsIn(dir, launcherName()))
	for range 2 {
		dir = filepath.Dir(dir)
		for _, c := range n.commandsIn(dir, launcherName()) {
			if filepath.Join(dir, c.Config) == file {
				commands = append(commands, c)
			}
		}
	}
	return commands
}

// commandsIn returns the Envoy command lines in the matching files of a directory, which it reads once.
func (n *nodeFinder) commandsIn(dir string, names *regexp.Regexp) []launcher.Command {
	key := dir + "/" + names.String()
	n.mu.Lock()
	defer n.mu.Unlock()
	commands, ok := n.commands[key]
	if ok {
		return commands
	}
	entries, _ := n.Tree.ReadDir(dir) // without the listing, a missing node is reported as usual
	for _, entry := range entries {
		if entry.IsDir() || !names.MatchString(entry.Name()) {
			continue
		}
		data, err := n.Read(filepath.Join(dir, entry.Name()))
		switch {
		case err != nil:
		case strings.HasSuffix(entry.Name(), "ml"):
			commands = append(commands, launcher.InContainers(data)...)
		default:
			commands = append(commands, launcher.InScript(data)...)
		}
	}
	if n.commands == nil {
		n.commands = map[string][]launcher.Command{}
	}
	n.commands[key] = commands
	return commands
}
