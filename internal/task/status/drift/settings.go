package drift

import (
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// servedCluster is a cluster that the control plane sends through CDS.
type servedCluster struct {
	message    *clusterv3.Cluster // redacted, like the dump
	inline     *endpointSet       // its load_assignment
	original   *eds.Cluster       // set if it is what a proxy holds
	sent       *clusterv3.Cluster // with its secrets
	isReduced  bool               // it has only the settings that fetch --with-clusters saves
	isRelayed  bool               // it is in a file, which a server may send with another eds_config
	rejections memo[clientVersion, Rejection]
}

func newServedCluster(m *clusterv3.Cluster) *servedCluster {
	return &servedCluster{message: redact.Message(m), sent: m, inline: newEndpointSet(m.GetLoadAssignment(), eds.ShowsAll)}
}

// relayed returns the cluster of a file for a proxy that does not read that file itself.
func (c *servedCluster) relayed() *servedCluster {
	return &servedCluster{message: c.message, inline: c.inline, sent: c.sent, isReduced: c.isReduced, isRelayed: true}
}

// isStatic reports whether a cluster is in the bootstrap, where CDS cannot replace it.
func (s *holdings) isStatic(name string) bool {
	return s.clusters[name] != nil && !s.clusters[name].viaCDS
}

// expectClusters records all the clusters that the proxy should have from CDS.
func (s *snapshot) expectClusters(clusters []*servedCluster) {
	s.hasAllClusters = true
	offered := map[string]bool{}
	for _, served := range clusters {
		name := served.message.GetName()
		offered[name] = true
		if s.isStatic(name) {
			continue
		}
		s.checkCluster(served)
		if !s.selects(name, envoyapi.EDSName(served.message)) {
			continue
		}

		own := s.config(name)
		if own != nil && own.definition != nil {
			s.served[name] = served
		} else if own != nil {
			s.partlyCompared[allCDS] = true
		}
		isNew := own == nil && s.expected[name] == nil
		if isNew || policy.ClusterType(served.message) != policy.TypeEDS {
			s.expected[name] = served.inline
		}
	}

	for name, own := range s.clusters {
		// A dynamic forward proxy adds clusters of its own.
		isFromServer := own.viaCDS && !strings.HasPrefix(name, "DFPCluster:")
		if isFromServer && !offered[name] && s.selects(name, own.service) {
			s.expectNoCluster(name)
		}
	}
}

// checkCluster looks for the reason of a counted rejection of CDS in one of its clusters.
func (s *snapshot) checkCluster(c *servedCluster) {
	r := s.found.get(CodeRejected, allCDS)
	if r == nil || r.Detail != "" {
		return
	}
	reason := c.rejections.get(s.clientVersion(), func() Rejection { return s.rejectionOf(source.ClusterResource(c.sent, 0)) })
	r.blame(reason.inCluster(c.message.GetName()))
}

type settingsComparison struct {
	held   *eds.Cluster
	served *servedCluster
}

type settingsResult struct {
	changes []Change
	skipped []string // fields that may only look different
}

// compare compares everything but the endpoints.
func (c settingsComparison) compare() settingsResult {
	if c.held == c.served.original {
		return settingsResult{}
	}
	alone := func(m *clusterv3.Cluster) *eds.Resource { return &eds.Resource{Cluster: &eds.Cluster{Message: m}} }
	var out settingsResult
	var opaque []string
	held := redact.Message(c.held.Message)
	if c.served.isReduced {
		held = source.AsInConfigDump(held)
	}
	if c.served.isRelayed && envoyapi.UsesADS(held) {
		adoptSource(held, c.served.message)
	}
	for _, change := range diff.Compare(diff.Pair{Old: alone(c.served.message), New: alone(held)}).Changes {
		if opaque == nil {
			opaque = opaqueFields(c.served.message)
		}
		if slices.Contains(opaque, change.Field) {
			out.skipped = append(out.skipped, change.Field)
		} else {
			out.changes = append(out.changes, Change{Kind: Changed, Field: settingPrefix + change.Field, Actual: change.New, Expected: change.Old})
		}
	}
	return out
}

// adoptSource leaves the effective service name as the only difference in the eds_cluster_config of two clusters.
func adoptSource(held, written *clusterv3.Cluster) {
	if envoyapi.EDSName(held) == envoyapi.EDSName(written) {
		held.EdsClusterConfig = written.GetEdsClusterConfig()
		return
	}
	held.EdsClusterConfig.EdsConfig = written.GetEdsClusterConfig().GetEdsConfig()
}

// opaqueFields returns the fields that hold a type that edsctl cannot decode, or a TypedStruct, which Envoy rewrites when it
// dumps it.
func opaqueFields(m proto.Message) []string {
	var fields []string
	_ = protorange.Options{Resolver: envoyapi.Resolver{}}.Range(m.ProtoReflect(), func(at protopath.Values) error {
		if value, ok := at.Index(-1).Value.Interface().(protoreflect.Message); ok {
			if packed, ok := value.Interface().(*anypb.Any); ok {
				if _, err := envoyapi.Unpack(packed); err != nil || strings.HasSuffix(packed.GetTypeUrl(), ".TypedStruct") {
					fields = append(fields, string(at.Path[1].FieldDescriptor().Name()))
				}
			}
		}
		return nil
	}, nil) // the callback never fails
	return fields
}
