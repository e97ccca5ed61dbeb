package istio

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Workload names a caller: a Pod, a workload such as a Deployment, or a Gateway. Without a name it is any sidecar in the namespace.
type Workload struct {
	Namespace, Name string
	Gateway         bool
}

var workloadSyntax = lazy.Regexp(`^([a-z0-9](?:[-a-z0-9]*[a-z0-9])?)(?:/(gateway/)?([a-z0-9][-a-z0-9.]*))?$`)

// ParseWorkload parses NAMESPACE[/[gateway/]NAME].
func ParseWorkload(s string) (Workload, error) {
	match := workloadSyntax().FindStringSubmatch(s)
	if match == nil {
		return Workload{}, errors.New("must be NAMESPACE or NAMESPACE/NAME, with the name of a Pod or Deployment, or NAMESPACE/gateway/NAME")
	}
	return Workload{Namespace: match[1], Name: match[3], Gateway: match[2] != ""}, nil
}

func (w Workload) String() string {
	if w.Gateway {
		return w.Namespace + "/gateway/" + w.Name
	}
	return strings.TrimSuffix(w.Namespace+"/"+w.Name, "/")
}

// resolveZones completes zone=ZONE and the bare names of zones from the known localities.
func resolveZones(given, known []simulate.LocalityID) []simulate.LocalityID {
	out := slices.Clone(given)
	for i, l := range given {
		zone, literal := canonical.OpenZone(phrase.Place(l))
		out[i] = simulate.LocalityID(literal)
		if at := slices.IndexFunc(known, func(k simulate.LocalityID) bool { return k.Zone == zone }); zone != "" && at >= 0 {
			out[i].Region, out[i].Zone = known[at].Region, zone
		}
	}
	return out
}

// place returns the proxies of a caller, of which there is one for each zone that matters. known are the zones of the input.
func (c *cluster) place(who *caller, o *Options, known []simulate.LocalityID, byNode bool) []*Sidecar {
	var placed []*Sidecar
	for _, p := range who.pods {
		s := &Sidecar{Locality: c.localityOf(p), Replicas: 1, node: p.Spec.NodeName}
		if i := slices.IndexFunc(placed, func(other *Sidecar) bool { return other.Locality == s.Locality && !byNode }); i >= 0 {
			placed[i].Replicas++
		} else {
			placed = append(placed, s)
		}
	}

	unzoned := len(placed) == 1 && placed[0].Locality == simulate.LocalityID{}
	nowhere := len(placed) == 0 || unzoned
	replicasAnywhere := nowhere && o.Callers == AllReplicas
	inEveryZone := o.Callers == AllZones || replicasAnywhere
	switch {
	case len(o.Localities) > 0:
		placed = moveTo(resolveZones(o.Localities, known), placed)
	case len(known) > 0 && nowhere && o.Callers == PossibleReplicas:
		placed = moveTo(c.withDistributeSources(known), placed)
	case len(known) > 0 && inEveryZone:
		placed = moveTo(known, placed)
	case nowhere:
		placed = moveTo([]simulate.LocalityID{{}}, placed)
		if len(known) > 0 {
			c.ask(diag.NeedsLocality, "the caller is in no zone, so no endpoint counts as local")
		}
	case o.Callers == FirstReplica && len(placed) > 1:
		c.ask(diag.NeedsLocality, "the caller is the replica of %s in %s; other replicas may differ, and 'edsctl simulate --fleet' sums over all",
			who.Workload, phrase.Place(placed[0].Locality))
		placed = placed[:1]
	}

	for _, s := range placed {
		s.caller = who
		s.Callers = append([]Workload{who.Workload}, who.alike...)
		s.covered = who.covered
		// istiod prefers these labels to the locality that a sidecar reports.
		s.labels = maps.Clone(who.labels)
		for _, key := range []string{labelRegion, labelZone, labelSubZone, labelLocality, labelOldLocality} {
			delete(s.labels, key)
		}
	}
	return placed
}

// moveTo returns one sidecar for each locality. It keeps the Node of a replica in that zone, or of one whose zone is unknown.
func moveTo(localities []simulate.LocalityID, replicas []*Sidecar) []*Sidecar {
	out := make([]*Sidecar, len(localities))
	for i, l := range localities {
		out[i] = &Sidecar{Locality: l, Replicas: 1}
		if at := slices.IndexFunc(replicas, func(s *Sidecar) bool { return s.Locality.Zone == l.Zone || s.Locality.Zone == "" }); at >= 0 {
			out[i].node = replicas[at].node
		}
	}
	return out
}

// withDistributeSources adds the zones from which a DestinationRule or the mesh settings distribute requests.
func (c *cluster) withDistributeSources(zones []simulate.LocalityID) []simulate.LocalityID {
	zones = slices.Clone(zones)
	visit := func(f k8s.Field) {
		if f.Key.Text() != "distribute" {
			return
		}
		for _, entry := range k8s.Items(f.Value) {
			from := k8s.Text(entry, "from")
			l := splitLocality(strings.TrimSuffix(from, "/*"))
			if !strings.Contains(l.String(), "*") && !slices.ContainsFunc(zones, func(z simulate.LocalityID) bool { return matchesLocality(from, z) }) {
				zones = append(zones, l)
			}
		}
	}
	c.mesh.walk(visit)
	for _, o := range all[*opaque](c) {
		if o.Kind == "DestinationRule" {
			k8s.Walk(o.source.spec(), visit)
		}
	}
	return zones
}

// nodeMatters reports whether two callers in one zone can be sent different endpoints.
func (c *cluster) nodeMatters() bool {
	return c.rulesMention("kubernetes.io/hostname") || slices.ContainsFunc(c.objects, prefersSameNode)
}

func prefersSameNode(o typed) bool {
	if o.head().Metadata.Annotations["networking.istio.io/traffic-distribution"] == "PreferSameNode" {
		return true
	}
	s, ok := o.(*service)
	if !ok {
		return false
	}
	return s.Spec.TrafficDistribution == "PreferSameNode" || s.Spec.InternalTrafficPolicy == "Local"
}

// rulesMention reports whether a word occurs in a DestinationRule or in the mesh settings.
func (c *cluster) rulesMention(word string) bool {
	return strings.Contains(c.mesh.text(), word) || slices.ContainsFunc(all[*opaque](c), func(o *opaque) bool {
		return o.Kind == "DestinationRule" && bytes.Contains(o.Spec, []byte(word))
	})
}

// noteUncovered names what the translation does not cover about a caller.
func (c *cluster) noteUncovered(w *caller) {
	var namespace labels
	if ns := c.byKey[objectKey{"Namespace", "", w.Namespace}]; ns != nil {
		namespace = ns.head().Metadata.Labels
	}

	switch {
	case w.gateway && len(w.gateways) == 0:
		c.note("%s is a gateway, but no Gateway of Istio in the input selects it, so it has no listener; waypoints are not covered", w)
	case w.gateway:
	case cmp.Or(w.labels[labelDataplane], namespace[labelDataplane]) == "ambient":
		c.note("%s is in ambient mode, which is not covered; the result is that of a sidecar", w)
	case c.lacksSidecar(w):
		c.note("%s has no sidecar, so Istio's rules do not apply to its requests; the result assumes that it has one", w)
	}
}

// lacksSidecar reports whether a caller opts out of injection, or is seen to run without a proxy.
func (c *cluster) lacksSidecar(w *caller) bool {
	if w.labels[labelInject] == "false" || c.refusesSidecars(w.Namespace) {
		return true
	}
	if len(w.pods) == 0 {
		return false
	}

	p := w.pods[0]
	if p.Metadata.Annotations[labelInject] == "false" {
		return true
	}
	isLive := p.source != nil && p.source.manifest.Live
	return isLive && proxyImage(p) == ""
}

// noteUnplaced names what is unknown about zones.
func (c *cluster) noteUnplaced() {
	if c.rulesMention("zoneAwareLbSetting") {
		c.ask(diag.NeedsLocalCluster, "zoneAwareLbSetting needs the sidecar's own endpoints, which are not derived from the objects")
	}

	var nodes []string
	for _, p := range all[*pod](c) {
		name := p.Spec.NodeName
		nodeIsMissing := name != "" && c.byKey[objectKey{"Node", "", name}] == nil
		if nodeIsMissing && c.localityOf(p) == (simulate.LocalityID{}) && !slices.Contains(nodes, name) {
			nodes = append(nodes, name)
		}
	}
	c.noteList(nodes, "the Pods on %s are in no zone, because these Nodes are not in the input; add the output of kubectl get nodes -o yaml")
}

func proxyImage(p *pod) string {
	for _, c := range slices.Concat(p.Spec.Containers, p.Spec.InitContainers) {
		if c.Name == "istio-proxy" {
			return c.Image
		}
	}
	return ""
}

var releaseTag = lazy.Regexp(`:(1\.\d+)\.\d+`)

// otherRelease returns a release of Istio that sidecars in the input run, if it is not the given one.
func (c *cluster) otherRelease(release string) string {
	for _, p := range all[*pod](c) {
		if match := releaseTag().FindStringSubmatch(proxyImage(p)); match != nil && match[1] != release {
			return match[1]
		}
	}
	return ""
}
