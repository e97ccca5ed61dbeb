package xds

import (
	"errors"
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"

	subs "github.com/edsctl/edsctl/internal/model/subscription"
)

// edsExtension is the cluster type extension that means EDS.
const edsExtension = "envoy.cluster.eds"

// Cluster is one cluster of a CDS response, and what it means for endpoints.
type Cluster struct {
	Name    string
	Message *clusterv3.Cluster // nil when it could not be decoded
	Service string             // EDS: the name that is asked for; empty: not followed
	Why     string             // why it is not followed
	Err     error              // why Envoy refuses the cluster
}

// IsEDS tells whether the cluster's endpoints come from EDS.
func (c *Cluster) IsEDS() bool { return c.Service != "" }

// wanted tells whether the cluster's assignment is asked for.
func (c *Cluster) wanted() bool { return c.IsEDS() && c.Err == nil }

// readCluster judges one cluster of a CDS response.
func readCluster(item Resource) Cluster {
	c := Cluster{Name: item.Name}
	if item.Any == nil {
		c.Why = "it has no body"
		return c
	}
	m := &clusterv3.Cluster{}
	if err := proto.Unmarshal(item.Any.GetValue(), m); err != nil {
		c.Why, c.Err = "it cannot be decoded", fmt.Errorf("unable to unpack: %w", err)
		return c
	}
	c.Message, c.Name = m, m.GetName()
	if ext := m.GetClusterType(); ext != nil && ext.GetName() != edsExtension {
		switch ext.GetName() {
		case "envoy.clusters.aggregate":
			c.Why = "it is an aggregate of other clusters"
		default:
			c.Why = fmt.Sprintf("its type is the extension %q", ext.GetName())
		}
		return c
	} else if ext == nil && m.GetType() != clusterv3.Cluster_EDS {
		c.Why = fmt.Sprintf("its type is %s, so its endpoints are inline", m.GetType())
		if m.GetType() == clusterv3.Cluster_ORIGINAL_DST {
			c.Why = "its type is ORIGINAL_DST, which has no endpoints"
		}
		return c
	}
	readEDS(&c)
	return c
}

func readEDS(c *Cluster) {
	const noSource = "Missing config source specifier in envoy::config::core::v3::ConfigSource"
	switch e, _ := subs.OfCluster(c.Message); {
	case e.Source == nil:
		c.Why, c.Err = "it is an EDS cluster without eds_config", errors.New("cannot create an EDS cluster without an EDS config")
	case e.Source.GetConfigSourceSpecifier() == nil:
		c.Why, c.Err = "its eds_config names no source", errors.New(noSource) //nolint:staticcheck // Envoy's text
	case subs.IsXDSTP(e.Name):
		c.Why = fmt.Sprintf("its service_name %q is an xdstp name, which edsctl does not support", e.Name)
	case !e.IsRemote():
		c.Why = fmt.Sprintf("its endpoints come from the file %q", e.File())
	case e.Source.GetSelf() != nil:
		c.Service, c.Err = e.Name, errors.New(noSource) //nolint:staticcheck // Envoy's text
	default:
		c.Service = e.Name
	}
}

// readClusterFor is readCluster for a client that may ignore the cluster, or get its assignment from another server.
func readClusterFor(l *subs.List, item Resource) Cluster {
	c := readCluster(item)
	switch e, _ := subs.OfCluster(c.Message); {
	case l.IsStatic(c.Name):
		c.Service, c.Why = "", "the bootstrap's cluster of this name takes precedence"
	case l.OtherServer(e) != "":
		c.Service, c.Why = "", fmt.Sprintf("its endpoints come from the server at %s, which edsctl did not ask", l.OtherServer(e))
	}
	return c
}
