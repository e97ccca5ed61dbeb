package drift

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// snapshot is one reading of a proxy, with its comparison.
type snapshot struct {
	source     string
	names      []string // the clusters or assignments to look at; empty for all
	unreadable bool
	err        error

	holdings
	expectation
	findings
}

// holdings are what a proxy held when it was read. Only the reading sets them.
type holdings struct {
	taken    time.Time
	client   diag.Client
	node     *corev3.Node                       // nil if the source does not include it
	liveNode func(context.Context) *corev3.Node // set for a running Envoy, whose flags may override that node
	bootstrap
	link admindump.Link

	clusters map[string]*cluster
	warming  map[string]*clusterConfig
	routes   map[string]*routeConfig // from RDS

	listeners          map[string]*listener // from LDS
	bootstrapListeners []*listener
	replacedListeners  []*listener // active, while their next version is warming
	showsListeners     bool
	targets            []string // the listeners that a gRPC process asks for

	// versions has the last accepted version of CDS, of each cluster's assignment, and of the route configurations from a server.
	versions      map[subject]string
	lostStreams   map[subject]uint64 // for the subjects that the proxy reports a problem with
	neverAssigned map[string]bool    // the warming clusters that are known to have had no assignment
	routeFiles    map[string]string  // by route configuration, the file that it comes from

	// These are filled in only if requests are observed.
	requests map[string]map[string]uint64 // rq_total by cluster and address, without zeros
	created  map[string]string            // when each cluster was built
}

// expectation is what a proxy should hold, according to a Reference or the other proxies.
type expectation struct {
	compared time.Time // when the reference had answered
	isDelta  bool      // a server was asked over delta xDS

	expected       map[string]*endpointSet   // for each cluster that can be compared
	surplus        map[string]bool           // the clusters that should not exist
	served         map[string]*servedCluster // the settings that clusters from CDS should have
	expectedRoutes map[string]*routeConfig
	// expectedListeners has a nil entry for a listener that should not exist.
	expectedListeners map[string]*listener
	followsPeers      bool // those are the listeners of other replicas, and not of a source
	// current holds the clusters whose expected endpoints are a valid update that their source offers now.
	current        map[string]bool
	offer          offer
	hasAllClusters bool // the source lists all that the proxy should have from CDS

	fileGaps      []fileGap
	requiresFiles bool // a missing file that hides endpoints fails the comparison
}

// findings are what the state of a proxy, its comparison and later readings have shown.
type findings struct {
	found          reasons
	unchecked      []admindump.Check
	limit          string // why checks were skipped, if there is one cause
	partlyCompared map[subject]bool
	wouldFailMore  map[string]bool // the clusters that lose more requests with the expected endpoints

	sawPoll        bool                // it was read again for long enough to include a REST poll
	caughtUp       map[difference]bool // a later reading did not show it
	stillRejecting map[subject]bool    // a later reading counted more rejections
	rejectedOther  map[subject]bool    // it rejected an update, but not the one that it lacks

	notes   map[string][]string // the clusters, if any, to which each message applies
	remarks map[string]bool     // the notes that do not limit the comparison
}

func newSnapshot(source string, names []string) *snapshot {
	return &snapshot{
		source: source, names: names,
		holdings: holdings{
			taken: time.Now(), clusters: map[string]*cluster{}, warming: map[string]*clusterConfig{}, routes: map[string]*routeConfig{},
			listeners: map[string]*listener{}, versions: map[subject]string{}, neverAssigned: map[string]bool{},
			lostStreams: map[subject]uint64{},
			requests:    map[string]map[string]uint64{}, created: map[string]string{},
		},
		expectation: expectation{
			expected: map[string]*endpointSet{}, surplus: map[string]bool{}, served: map[string]*servedCluster{},
			expectedRoutes: map[string]*routeConfig{}, expectedListeners: map[string]*listener{}, current: map[string]bool{}, offer: newOffer(),
		},
		findings: findings{
			found: reasons{}, partlyCompared: map[subject]bool{}, caughtUp: map[difference]bool{}, stillRejecting: map[subject]bool{},
			rejectedOther: map[subject]bool{}, notes: map[string][]string{}, remarks: map[string]bool{}, wouldFailMore: map[string]bool{},
		},
	}
}

// expectNoCluster records that the proxy should not have a cluster.
func (x *expectation) expectNoCluster(name string) {
	delete(x.expected, name)
	x.surplus[name] = true
}

// expectedClusters returns the clusters about which anything is expected, sorted.
func (x *expectation) expectedClusters() []string {
	names := slices.Collect(maps.Keys(x.expected))
	names = slices.AppendSeq(names, maps.Keys(x.surplus))
	names = slices.AppendSeq(names, maps.Keys(x.served))
	slices.Sort(names)
	return slices.Compact(names)
}

// cluster is immutable, and shared by all proxies that hold the same configuration and endpoints.
type cluster struct {
	clusterConfig
	*endpointSet
}

type clusterConfig struct {
	name, service string
	kind          clusterKind
	viaCDS        bool
	definition    *eds.Cluster // nil if the source does not include it
}

type clusterKind int

const (
	kindUnknown clusterKind = iota // /clusters does not show the type
	kindEDS
	kindFileEDS
	kindOther // static, DNS and so on: compared only with CDS
)

func (c *clusterConfig) isEDS() bool { return c.kind == kindEDS || c.kind == kindFileEDS }

func (s *snapshot) selects(name, service string) bool {
	return len(s.names) == 0 || slices.Contains(s.names, name) || slices.Contains(s.names, service)
}

// config returns the active version of a cluster, or else the warming one, or nil.
func (s *holdings) config(name string) *clusterConfig {
	if c := s.clusters[name]; c != nil {
		return &c.clusterConfig
	}
	return s.warming[name]
}

// has reports whether the proxy has a cluster or assignment of that name.
func (s *holdings) has(name string) bool {
	if s.clusters[name] != nil || s.warming[name] != nil {
		return true
	}
	for _, c := range s.clusters {
		if c.service == name {
			return true
		}
	}
	for _, c := range s.warming {
		if c.service == name {
			return true
		}
	}
	return false
}

// candidates returns the selected clusters that may use EDS, sorted by name.
func (s *snapshot) candidates() []*cluster {
	var out []*cluster
	for _, c := range s.clusters {
		if c.kind != kindOther && s.selects(c.name, c.service) {
			out = append(out, c)
		}
	}
	slices.SortFunc(out, func(a, b *cluster) int { return strings.Compare(a.name, b.name) })
	return out
}

func (s *holdings) envoyVersion() int {
	if s.client != diag.Envoy {
		return 0
	}
	return int(s.node.GetUserAgentBuildVersion().GetVersion().GetMinorNumber())
}

func (s *findings) note(message string, clusters ...string) {
	s.notes[message] = append(s.notes[message], clusters...)
}

// remark adds a note that says nothing about the comparison, such as an assumption of the traffic shares.
func (s *findings) remark(message string, clusters ...string) {
	s.note(message, clusters...)
	s.remarks[message] = true
}

// sortedNotes returns the notes without their proxies, the warnings first.
func (s *snapshot) sortedNotes() []*Note {
	var notes []*Note
	for _, gap := range s.fileGaps {
		if !slices.ContainsFunc(notes, func(n *Note) bool { return n.Message == gap.warning }) {
			notes = append(notes, &Note{Message: gap.warning, IsWarning: true, IsMissingFile: gap.isMissing})
		}
	}
	for _, message := range slices.Sorted(maps.Keys(s.notes)) {
		n := &Note{Message: message, IsRemark: s.remarks[message]}
		if clusters := s.notes[message]; len(clusters) > 0 {
			n.Message = listNames(clusters) + ": " + message
		}
		notes = append(notes, n)
	}
	return notes
}

// noteDraining names the removed hosts that Envoy keeps for their health checks, but sends no requests to.
func (s *snapshot) noteDraining() {
	for _, c := range s.candidates() {
		var addresses []string
		for _, e := range c.endpoints {
			if e.isLeaving() {
				addresses = append(addresses, e.address)
			}
		}
		if len(addresses) > 0 {
			s.remark("Envoy keeps these removed hosts until they fail a health check, but they are draining: "+listNames(addresses), c.name)
		}
	}
}

// listNames sorts names and abbreviates a long list.
func listNames(names []string) string {
	return phrase.List(slices.Compact(slices.Sorted(slices.Values(names))), phrase.Few)
}

// Notes that several comparisons make.
const (
	notInReference = "not in the reference, so not compared"
	assumedEDS     = "assumed to use EDS, because the cluster type is not shown"
	assumedStatic  = "assumed to be static and not compared, because the cluster type is not shown"
	noMajority     = "no majority, so the version listed first is taken as current; use --against to be sure"
	caughtUp       = "the proxy took an update while it was being compared"
	recovered      = "an earlier update was rejected, but the current one is applied"
)
