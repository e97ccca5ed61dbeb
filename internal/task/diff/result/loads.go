package result

import (
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
)

// HostLoad is the highest load factor in a cluster, a subset or an aggregate cluster.
type HostLoad struct {
	Cluster string `json:"cluster"`
	Subset  string `json:"subset,omitempty"` // such as "version=v2"
	Client  string `json:"client"`
	// LocalityWeighted is set if the cluster is not in the input, and the figures assume that it uses locality weights.
	LocalityWeighted bool `json:"locality_weighted,omitempty"`
	hostload.Load

	ByDefault  hostload.Load `json:"-"` // if LocalityWeighted: the highest load without locality weights
	Assignment string        `json:"-"` // of the host; its name approves the load
	IsRouted   bool          `json:"-"` // the shares are those of a route or an aggregate cluster
	IsEarly    bool          `json:"-"` // the shares are those of the new hosts under the old cluster and routes
}

// Sentence describes the load, with enough digits to compare it with a limit.
func (l *HostLoad) Sentence(limit float64) string { return l.sentenceAbout(l.Cluster, limit) }

// ReasonText is Sentence for a reason. That of a route is about its cluster, because all routes to it have the same load.
func (l *HostLoad) ReasonText(limit float64) string {
	if l.IsRouted {
		return l.Sentence(limit)
	}
	return l.sentenceAbout(TheSubject, limit)
}

func (l *HostLoad) sentenceAbout(cluster string, limit float64) string {
	where := "in " + DescribeSubset(cluster, l.Subset) + ", "
	switch {
	case l.IsEarly:
		return where + l.Describe(limit) + IfHostsComeFirst
	case l.Client != diag.Envoy.String():
		return where + l.Describe(limit) + " with " + phrase.Client(l.Client)
	case !l.LocalityWeighted:
		return where + l.Describe(limit)
	case l.ByDefault.Exceeds(limit):
		return where + l.ByDefault.Describe(limit) + WithLocalityWeights + l.Describe(limit)
	}
	return IfLocalityWeighted + where + l.Describe(limit)
}

// DescribeSubset names a subset of a cluster, or the cluster itself if subset is "".
func DescribeSubset(cluster, subset string) string {
	if subset == "" {
		return cluster
	}
	return "subset " + subset + " of " + cluster
}

// JudgedRoutes has the routes whose load factors stand for all requests to the hosts of an assignment. The results of that
// assignment share it, because the routes are compared after them.
type JudgedRoutes struct {
	Results []*Result // of the routes
}

// LoadGap says why the true load of some hosts is unknown. It completes the words "unknown, because".
type LoadGap string

// The gaps that leave no figure.
const (
	GapDNSNames     LoadGap = "a DNS name stands for an unknown number of hosts"
	GapAssumedPods  LoadGap = "the number of Pods is assumed"
	GapUnknownHosts LoadGap = "some requests reach no known host before or after the change"
	GapLabels       LoadGap = "one version does not show which hosts are in its subsets"
)

const (
	// IfHostsComeFirst follows a harm that occurs only while a proxy still has its old cluster and routes.
	IfHostsComeFirst = " if a proxy gets the hosts before the rest of the change"
	// IfLocalityWeighted precedes a harm that occurs only with locality weights.
	IfLocalityWeighted = "if the cluster is locality-weighted, "
	// WithLocalityWeights follows a harm that occurs in any case, and precedes its larger figure.
	WithLocalityWeights = ", and with locality weights, "
)
