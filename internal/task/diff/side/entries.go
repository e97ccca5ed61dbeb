package side

import (
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Entry is a bootstrap, listener, route configuration, cluster or assignment of a file.
type Entry struct {
	Message proto.Message // as it was decoded
	At      Place         // where it is written
}

// String returns the type and the name of the entry, such as "Cluster web".
func (e Entry) String() string {
	kind := string(proto.MessageName(e.Message).Name())
	if named, ok := e.Message.(interface{ GetName() string }); ok && named.GetName() != "" {
		return kind + " " + named.GetName()
	}
	if e.At.Resource.Name != "" {
		return kind + " " + e.At.Resource.Name
	}
	return kind
}

// entriesOf lists what was decoded from a file and from those that it references. What a running proxy reports is left out,
// because it has much that no file does.
func entriesOf(f *workspace.File) (entries []Entry) {
	if !f.IsConfiguration() || HasDump(f) || f.Data == nil {
		return nil
	}

	names := result.FileNames(f)
	for _, r := range f.Used() {
		if r.Reported() {
			continue
		}
		if r.Kind() == eds.KindAssignment {
			entries = append(entries, Entry{oldapi.Written(r).Assignment, AssignmentPlace(r)})
		}
		if r.Cluster != nil && r.Cluster.Message != nil && slices.Contains(names, r.Cluster.File) {
			entries = append(entries, Entry{r.Cluster.Message, ClusterPlace(r)})
		}
	}

	isBootstrap := func(e Entry) bool {
		_, ok := e.Message.(*bootstrapv3.Bootstrap)
		return ok
	}
	for _, config := range f.Configs {
		if !config.Inactive && config.Entry.Shape != eds.ShapeConfigDump {
			entries = append(entries, slices.DeleteFunc(configEntries(config), isBootstrap)...)
		}
	}
	return entries
}

// configEntries returns the message of a Config, followed by its static listeners if it is a bootstrap.
func configEntries(c *eds.Config) []Entry {
	if c.Message == nil {
		return nil
	}
	at := Place{File: c.Entry.File, Resource: c.Entry}
	b, isBootstrap := c.Message.(*bootstrapv3.Bootstrap)
	if isBootstrap {
		at = at.Field("bootstrap")
	}
	entries := []Entry{{c.Message, at}}
	for i, l := range b.GetStaticResources().GetListeners() {
		entries = append(entries, Entry{l, at.Element("static_resources.listeners", i)})
	}
	return entries
}
