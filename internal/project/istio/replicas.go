package istio

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxAssumed bounds the assumed Pods and Service addresses, so that they fit their address range.
const maxAssumed = 30_000

// ReplicasNote is the code of the note that lists the assumed replicas.
const ReplicasNote = "istio-replicas"

// addressPool hands out addresses from 198.18.0.0/15, which is reserved for benchmarks.
type addressPool struct {
	used  map[netip.Addr]bool
	count int
}

func (c *cluster) newAddressPool() *addressPool {
	pool := &addressPool{used: map[netip.Addr]bool{}}
	reserve := func(s string) {
		if address, err := netip.ParseAddr(s); err == nil {
			pool.used[address] = true
		}
	}
	for _, p := range all[*pod](c) {
		reserve(p.Status.PodIP)
	}
	for _, s := range all[*service](c) {
		reserve(s.Spec.ClusterIP)
	}
	return pool
}

// take returns a free address for an object. It is derived from the object's name, so that the two sides of a diff agree on it.
func (a *addressPool) take(o *Object) (string, error) {
	a.count++
	if a.count > maxAssumed {
		return "", fmt.Errorf("%s: more than %d Pods and Services would have to be assumed", o.withPlace(), maxAssumed)
	}
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(o.String()))
	for n := hash.Sum32()<<5 + 1; ; n++ {
		address := netip.AddrFrom4([4]byte{198, 18 + byte(n>>16&1), byte(n >> 8), byte(n)})
		if !a.used[address] {
			a.used[address] = true
			return address.String(), nil
		}
	}
}

// schedule does the work of Kubernetes' controllers for the objects that have never been in a cluster: it creates the replicas
// of workloads, spreads them over the zones, and gives Pods and Services their addresses.
func (c *cluster) schedule(zones []simulate.LocalityID) error {
	pool, pods := c.newAddressPool(), c.podsByNamespace()
	for _, zone := range zones {
		c.assumedNode(zone) // callers can be in a zone that gets no replica
	}
	c.resolveWorkloadRefs()

	if err := c.startPods(zones, pool); err != nil {
		return err
	}
	if err := c.createReplicas(pods, zones, pool); err != nil {
		return err
	}
	return c.assignClusterIPs(pool)
}

// startPods places and starts the Pods of the input that have no status.
func (c *cluster) startPods(zones []simulate.LocalityID, pool *addressPool) error {
	for _, p := range all[*pod](c) {
		if p.Status.Phase != "" || p.Status.PodIP != "" {
			continue
		}
		if p.Spec.NodeName == "" {
			p.Spec.NodeName = c.assumedNode(allowedZones(p.source.spec(), zones)[0])
		}
		if p.isHook() {
			continue
		}
		if err := start(p, p.source, pool); err != nil {
			return err
		}
	}
	return nil
}

// createReplicas links each workload to its Pods, which are given by namespace, and assumes replicas for one that has none.
func (c *cluster) createReplicas(pods map[string][]*pod, zones []simulate.LocalityID, pool *addressPool) error {
	var assumed []string
	for _, w := range all[*workload](c) {
		hasPods := false
		for _, p := range pods[w.Metadata.Namespace] {
			if w.owns(p) {
				p.owner, hasPods = w, true
			}
		}
		if hasPods || w.source.manifest.Live {
			continue
		}

		allowed := allowedZones(k8s.Child(c.templateOwner(w).source.spec(), "template", "spec"), zones)
		count := c.replicas(w, len(allowed))
		for i := range count {
			p := &pod{header: header{APIVersion: "v1", Kind: "Pod", Metadata: w.Spec.Template.Metadata}, Spec: w.Spec.Template.Spec, owner: w}
			p.Metadata.Namespace, p.Metadata.Name = w.Metadata.Namespace, fmt.Sprintf("%s-assumed-%s-%d", w.Metadata.Name, strings.ToLower(w.Kind), i)
			p.Spec.NodeName = c.assumedNode(allowed[i%len(allowed)])
			if err := start(p, w.source, pool); err != nil {
				return err
			}
			c.add(p)
		}
		if count > 0 {
			assumed = append(assumed, fmt.Sprintf("%d of %s", count, w.source.Ref()))
		}
	}

	c.noteReplicas(assumed, zones)
	return nil
}

func (c *cluster) noteReplicas(assumed []string, zones []simulate.LocalityID) {
	if len(assumed) == 0 {
		return
	}

	placement := "choose their zones with --zones REGION/ZONE,..."
	if len(zones) > 0 {
		placement = "each workload's replicas take these zones in turn: " + localityList(zones)
	}
	text := fmt.Sprintf("ready replicas with made-up addresses are assumed (%s); %s", phrase.List(assumed, phrase.Few), placement)
	c.notes = append(c.notes, diag.Note{Code: ReplicasNote, Text: text})
}

func (c *cluster) assignClusterIPs(pool *addressPool) error {
	for _, s := range all[*service](c) {
		if s.Spec.ClusterIP == "" && s.Spec.Type != "ExternalName" {
			var err error
			s.Spec.ClusterIP, err = pool.take(s.source)
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// templateOwner returns the Deployment that a Rollout refers to, or else the workload itself.
func (c *cluster) templateOwner(w *workload) *workload {
	ref := w.Spec.WorkloadRef
	if owner, ok := c.byKey[objectKey{ref.Kind, w.Metadata.Namespace, ref.Name}].(*workload); ok {
		return owner
	}
	return w
}

// resolveWorkloadRefs gives Rollouts the template of the Deployment that they refer to.
func (c *cluster) resolveWorkloadRefs() {
	for _, w := range all[*workload](c) {
		w.Spec.Template = c.templateOwner(w).Spec.Template
		if len(w.Spec.Template.Metadata.Labels) == 0 { // the Deployment is not in the input
			w.Spec.Template.Metadata.Labels = w.Spec.Selector.MatchLabels
		}
	}
}

// start makes a Pod ready, with an address that belongs to an object.
func start(p *pod, o *Object, pool *addressPool) (err error) {
	p.started = true
	p.Status.Phase, p.Status.Conditions = "Running", []condition{{"Ready", "True"}}
	p.Status.PodIP, err = pool.take(o)
	return err
}

// replicas returns the number of Pods of a workload. A DaemonSet has one in each zone.
func (c *cluster) replicas(w *workload, zones int) int {
	if w.Kind == "DaemonSet" {
		return zones
	}

	count := *cmp.Or(w.Spec.Replicas, new(1))
	for _, a := range all[*autoscaler](c) {
		target := a.Spec.ScaleTargetRef
		scalesWorkload := a.Metadata.Namespace == w.Metadata.Namespace && target.Kind == w.Kind && target.Name == w.Metadata.Name
		if scalesWorkload && count > 0 {
			count = max(count, a.Spec.MinReplicas)
		}
	}
	return count
}

// allowedZones returns the zones that a Pod's nodeSelector and required node affinity allow. If the Pod asks for zones that are
// not among those given, it returns these. The result has at least one element, which may be the empty locality.
func allowedZones(spec document.Node, zones []simulate.LocalityID) []simulate.LocalityID {
	regions, names := k8s.RequiredNodeValues(spec, labelRegion), k8s.RequiredNodeValues(spec, labelZone)
	allowed := slices.DeleteFunc(slices.Clone(zones), func(z simulate.LocalityID) bool {
		wrongRegion := len(regions) > 0 && !slices.Contains(regions, z.Region)
		wrongZone := len(names) > 0 && !slices.Contains(names, z.Zone)
		return wrongRegion || wrongZone
	})
	if len(allowed) > 0 {
		return allowed
	}

	if len(names) == 0 {
		names = []string{""}
	}
	for _, name := range names {
		allowed = append(allowed, simulate.LocalityID{Region: cmp.Or(regions...), Zone: name})
	}
	return allowed
}

// assumedNode returns the name of the one Node that holds all assumed Pods of a locality.
func (c *cluster) assumedNode(l simulate.LocalityID) string {
	name := "assumed." + strings.ReplaceAll(l.String(), "/", ".")
	if c.byKey[objectKey{"Node", "", name}] == nil {
		topology := labels{labelRegion: l.Region, labelZone: l.Zone, labelSubZone: l.SubZone}
		c.add(&header{APIVersion: "v1", Kind: "Node", Metadata: k8s.Metadata{Name: name, Labels: topology}})
	}
	return name
}

// podsByNamespace leaves out hooks, which say nothing about the Pods that serve.
func (c *cluster) podsByNamespace() map[string][]*pod {
	pods := map[string][]*pod{}
	for _, p := range all[*pod](c) {
		if !p.isHook() {
			pods[p.Metadata.Namespace] = append(pods[p.Metadata.Namespace], p)
		}
	}
	return pods
}

// localityOf returns the locality in which istiod places a Pod.
func (c *cluster) localityOf(p *pod) simulate.LocalityID {
	if label := cmp.Or(p.Metadata.Labels[labelLocality], p.Metadata.Labels[labelOldLocality]); label != "" {
		return splitLocality(strings.ReplaceAll(label, ".", "/"))
	}
	if node := c.byKey[objectKey{"Node", "", p.Spec.NodeName}]; node != nil {
		return topology(node.head().Metadata.Labels)
	}
	return simulate.LocalityID{}
}

// localities returns the distinct localities of the Nodes and Pods, in order.
func (c *cluster) localities() []simulate.LocalityID {
	found := map[simulate.LocalityID]bool{}
	for _, o := range c.objects {
		if p, ok := o.(*pod); ok {
			found[c.localityOf(p)] = true
		} else if o.head().Kind == "Node" {
			found[topology(o.head().Metadata.Labels)] = true
		}
	}
	delete(found, simulate.LocalityID{})
	return slices.SortedFunc(maps.Keys(found), func(a, b simulate.LocalityID) int { return strings.Compare(a.String(), b.String()) })
}

func localityList(localities []simulate.LocalityID) string {
	names := make([]string, len(localities))
	for i, l := range localities {
		names[i] = phrase.Place(l).String()
	}
	return phrase.List(names, phrase.Few)
}
