package impact

import (
	"cmp"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/oldapi"
)

// ledger has the messages that were compared, or reported as added or removed. Nothing else may change without a review,
// whichever step left it out.
type ledger map[proto.Message]bool

// recordAssignment records one version of an assignment, and its cluster unless only that version has one. Either may be nil.
func (l ledger) recordAssignment(s *side, own, other *eds.Resource) {
	if own == nil {
		return
	}
	l[oldapi.Written(own).Assignment] = true
	if own.Cluster != nil && (other == nil || other.Cluster != nil) {
		l[own.Cluster.Message] = true
		s.seenClusters[idOf(own)] = true
	}
}

// recordListeners records the listeners, some of which may be nil, with their routes.
func (l ledger) recordListeners(listeners ...*listener) {
	for _, each := range listeners {
		if each == nil {
			continue
		}
		l[each.message] = true
		for _, ch := range each.chains {
			l[ch.config] = true
		}
	}
}

// entry is a bootstrap, listener, route configuration, cluster or assignment of a file.
type entry struct {
	message proto.Message
	at      place
}

func (e entry) String() string {
	kind := string(proto.MessageName(e.message).Name())
	if named, ok := e.message.(interface{ GetName() string }); ok && named.GetName() != "" {
		return kind + " " + named.GetName()
	}
	if e.at.resource.Name != "" {
		return kind + " " + e.at.resource.Name
	}
	return kind
}

// entriesOf lists what was decoded from a file and from those that it references. What a running proxy reports is left out,
// because it has much that no file does.
func entriesOf(f *workspace.File) (entries []entry) {
	if !isConfiguration(f) || hasDump(f) || f.Data == nil {
		return nil
	}

	names := namesOf(f)
	for _, r := range f.Used() {
		if r.Reported() {
			continue
		}
		if r.Kind() == eds.KindAssignment {
			entries = append(entries, entry{oldapi.Written(r).Assignment, assignmentPlace(r)})
		}
		if r.Cluster != nil && r.Cluster.Message != nil && slices.Contains(names, r.Cluster.File) {
			entries = append(entries, entry{r.Cluster.Message, clusterPlace(r)})
		}
	}

	isBootstrap := func(e entry) bool {
		_, ok := e.message.(*bootstrapv3.Bootstrap)
		return ok
	}
	for _, config := range f.Configs {
		if !config.Inactive && config.Entry.Shape != eds.ShapeConfigDump {
			entries = append(entries, slices.DeleteFunc(configEntries(config), isBootstrap)...)
		}
	}
	return entries
}

// reviewUnaccounted asks for a review of the resources in a changed file that were neither compared nor have an equal in its
// other version. Only directories and revisions are held to that: of two single files, one may well have less, and notes say so.
func (c *fileComparer) reviewUnaccounted(p filePair) {
	before, after := c.was.entries[p.Old], c.now.entries[p.New]
	hasReview := func(file string) bool {
		return isUncompared(c.report.Results, file) || isUncompared(c.report.Results, c.files.newNames[file])
	}
	unaccounted := func(own, others []entry) []entry {
		return slices.DeleteFunc(slices.Clone(own), func(e entry) bool {
			isEqual := func(other entry) bool { return proto.Equal(e.message, other.message) }
			return c.compared[e.message] || hasReview(e.at.file) || slices.ContainsFunc(others, isEqual)
		})
	}
	was, now := unaccounted(before, after), unaccounted(after, before)
	if len(was)+len(now) == 0 {
		return
	}

	var names []string
	for _, e := range slices.Concat(now, was) {
		if !slices.Contains(names, e.String()) {
			names = append(names, e.String())
		}
	}

	first := func(entries []entry) place { return append(entries, entry{})[0].at }
	u := uncompared(c.located(diff.Change{Field: reasonUncompared}, first(was), first(now)))
	c.add(u.reviewBecause(cmp.Or(p.New, p.Old).Name, "edsctl cannot compare "+phrase.List(names, phrase.Few)))
}
