package istio

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Options describe the callers and what the objects do not say.
type Options struct {
	Companion Companion
	Workloads []Workload
	// All asks for each gateway, a sidecar in each namespace, and each workload that the rules treat differently.
	All bool
	// Merge lets one Sidecar stand for all that get the same resources. It then has only its first caller's short host names.
	Merge bool
	// Localities, if set, replace those of the workload's Pods. Each gets one sidecar.
	Localities []simulate.LocalityID
	Callers    Callers
	// Zones hold the assumed replicas. The default is the zones of the Nodes and Pods in the input.
	Zones []simulate.LocalityID
	// Env has NAME=VALUE settings of istiod's feature variables.
	Env []string
	// OnlyManifests says that the input has no other files, such as scripts or Helm values, and is not one of several parts.
	OnlyManifests bool
	// Environment, if set, is added to the names of the sidecars.
	Environment string
	// Alternatives, if set, reports whether two files are never applied together.
	Alternatives func(a, b string) bool
}

// defaultNamespace is that of the objects that name none, unless something suggests another.
const defaultNamespace = "default"

// apply loads the manifests into the namespaces that Kustomize or helm gives them, and the rest into that of the first workload
// or else into the one that the rules expect. A workload in a namespace that would have no object gets them all.
func (o *Options) apply(manifests []*Manifest) *cluster {
	objects := inOrderOfApplication(manifests)
	isBesideWorkload := func(object *Object) bool {
		return len(o.Workloads) == 0 || cmp.Or(object.Namespace, object.manifest.Treatment.Namespace) == o.Workloads[0].Namespace
	}
	if slices.ContainsFunc(objects, isBesideWorkload) {
		for _, object := range objects {
			object.Namespace = cmp.Or(object.Namespace, object.manifest.Treatment.Namespace)
		}
	}
	if len(o.Workloads) > 0 {
		return apply(manifests, o.Workloads[0].Namespace)
	}
	rest, guessed := guessNamespaces(objects)
	c := apply(manifests, rest)
	c.noteList(guessed, "objects without a namespace are put in %s, where the rules look for them; add --workload NAMESPACE for another")
	return c
}

// Several reports whether the options ask for more than one caller.
func (o *Options) Several() bool { return o.All || len(o.Workloads) > 1 }

// Callers says in which zones sidecars are placed if Options.Localities does not.
type Callers int

const (
	// FirstReplica is one sidecar in the zone of the workload's first Pod.
	FirstReplica Callers = iota
	// AllReplicas is a sidecar in each zone of the workload's Pods or, if these are unknown, in each zone of the input.
	AllReplicas
	// PossibleReplicas is like AllReplicas, but a workload without a zone is also placed in those that distribute settings name.
	PossibleReplicas
	// AllZones is a sidecar in each zone of the input, so that the sidecars stay the same when the workload is scaled.
	AllZones
)

// Translation is what istiod makes of a set of objects.
type Translation struct {
	Sidecars []*Sidecar
	// Notes state the Istio version and every assumption.
	Notes diag.Notes
	// Invalid explains the objects and files that were left out.
	Invalid []Problem

	cluster       *cluster
	rootNamespace string
	callers       []*caller
	// Check records the clusters of each host, and those that each finding is about by its fingerprint.
	hostClusters, affected map[string][]string
	conditions             []Problem
	all                    bool // see Options.All
	several                bool
	alternatives           func(a, b string) bool // see Options.Alternatives
}

// Sidecar is a sidecar or gateway with the resources that istiod sends to it.
type Sidecar struct {
	Name     string // for people, with the Istio version
	Locality simulate.LocalityID
	Replicas int    // of the workload that have the same resources
	Config   []byte // a config dump in JSON

	// Callers are those that it stands for.
	Callers []Workload

	translation *Translation
	caller      *caller    // the first
	covered     []Workload // see caller.covered
	node        string
	labels      labels
	scope
}

// HasObjects reports whether the manifests have anything to translate, or may have if they could be read.
func HasObjects(manifests []*Manifest) bool {
	return slices.ContainsFunc(manifests, func(m *Manifest) bool {
		return !m.Unused && (m.Invalid != nil || slices.ContainsFunc(m.Objects, func(o *Object) bool { return newTyped(o) != nil }))
	})
}

// ExplainNoObjects returns the notes for manifests that have nothing to translate.
func ExplainNoObjects(manifests []*Manifest) diag.Notes {
	const text = "nothing is translated, because the input has no Services, workloads or Istio objects"
	c := apply(manifests, defaultNamespace)
	c.noteLeftOut()
	return append(diag.Notes{{Code: noteCode, Text: text}}, c.notes...)
}

// Translate applies the manifests to an imaginary cluster and returns what istiod sends to the callers there. It fills in the
// namespaces of the manifests' objects.
func Translate(ctx context.Context, manifests []*Manifest, o *Options) (*Translation, error) {
	c := o.apply(manifests)
	c.selfContained = o.OnlyManifests && arePlain(manifests)
	zones := c.localities()
	if len(o.Zones) > 0 {
		zones = resolveZones(o.Zones, zones)
		if i := slices.IndexFunc(zones, func(z simulate.LocalityID) bool { return z.Zone == "" }); i >= 0 {
			return nil, outcome.ArgumentError{Err: hint.With(fmt.Errorf("--zones: the region of zone %q is unknown", zones[i].Region), "write each zone as REGION/ZONE")}
		}
	}

	if err := c.schedule(zones); err != nil {
		return nil, err
	}
	c.publishEndpoints()
	if err := c.completeGateways(); err != nil {
		return nil, err
	}
	c.stampNewObjects()

	callers, err := c.chooseCallers(o)
	if err != nil {
		return nil, errors.Join(err, InvalidError(c.invalid)) // the workload may be among them
	}
	c.labelInjected() // after the callers have their labels, which must not depend on whether they have replicas
	var sidecars []*Sidecar
	known := c.localities()
	byNode := c.nodeMatters()
	for _, who := range callers {
		sidecars = append(sidecars, c.place(who, o, known, byNode)...)
	}

	req := c.request(sidecars)
	req.Merge = o.Merge
	rep, err := c.translateSafely(ctx, req, o)
	if err != nil {
		return nil, err
	}

	t := &Translation{cluster: c, rootNamespace: rep.RootNamespace, all: o.All, several: o.Several(), callers: callers}
	t.alternatives = o.Alternatives
	if err := t.readComplaints(req, rep); err != nil {
		return nil, err
	}
	if err := t.readSidecars(sidecars, rep, o.Environment); err != nil {
		return nil, err
	}
	c.noteLeftOut()
	t.Notes = append(diag.Notes{c.describeIstiod(rep)}, c.notes...)
	t.Invalid = c.invalid
	return t, nil
}

// readComplaints records the objects that istiod refused, and its conditions.
func (t *Translation) readComplaints(req *request, rep *reply) error {
	c := t.cluster
	given := func(i int) bool { return i >= 0 && i < len(req.Objects) && req.Objects[i].Body.head().source != nil }
	for _, r := range rep.Refused {
		if !given(r.Index) {
			return errUnexpectedReply()
		}
		refused := req.Objects[r.Index].Body
		if source := refused.head().source; !t.isForOtherGateways(source) {
			c.refuse(source, oneLine(r.Message))
		}
		c.remove(refused)
	}
	for _, k := range rep.Conditions {
		if !given(k.Index) {
			return errUnexpectedReply()
		}
		t.conditions = append(t.conditions, c.explain(req.Objects[k.Index].Body.head().source, k))
	}
	if rep.MeshError != "" && c.mesh != nil {
		c.refuse(c.mesh.source(), oneLine(rep.MeshError))
		c.mesh = nil
	}
	return nil
}

// isForOtherGateways reports whether a rule reaches none of the callers that were named. A note lists such rules as not checked.
func (t *Translation) isForOtherGateways(o *Object) bool {
	a, isRule := t.cluster.audiences[o]
	if !isRule || t.all || a.sidecars {
		return false
	}
	return !slices.ContainsFunc(t.callers, func(p *caller) bool {
		return slices.ContainsFunc(p.gateways, func(gateway *Object) bool { return slices.Contains(a.gateways, gateway) })
	})
}

// readSidecars gives the proxies their names and resources, and merges those that istiod treats alike.
func (t *Translation) readSidecars(sidecars []*Sidecar, rep *reply, environment string) error {
	for i, s := range sidecars {
		if same := rep.Sidecars[i].SameAs; same != nil {
			if *same < 0 || *same >= i {
				return errUnexpectedReply()
			}
			first := sidecars[*same]
			first.Callers = append(first.Callers, s.Callers...)
			first.covered = slices.Concat(first.covered, s.covered)
			continue
		}

		s.Name = s.displayName(rep.Istio, environment)
		if slices.ContainsFunc(t.Sidecars, func(other *Sidecar) bool { return other.Name == s.Name }) {
			s.Name += fmt.Sprintf(" (%d)", i+1)
		}
		s.translation = t
		s.Config = rep.Sidecars[i].Config
		s.scope = rep.Sidecars[i].scope
		t.Sidecars = append(t.Sidecars, s)
	}
	return nil
}

func (s *Sidecar) displayName(istioVersion, environment string) string {
	name := fmt.Sprintf("Istio %s sidecar of %s", istioVersion, s.caller.Workload)
	if s.caller.gateway {
		name = fmt.Sprintf("Istio %s gateway %s/%s", istioVersion, s.caller.Namespace, s.caller.Name)
	}
	if s.Locality != (simulate.LocalityID{}) {
		name += " in " + s.Locality.String()
	}
	if environment != "" {
		name += " (" + environment + ")"
	}
	return name
}

// namedPorts returns the container ports that a gateway's Service can refer to by name.
func (p *caller) namedPorts() map[string]uint16 {
	if !p.gateway || len(p.pods) == 0 {
		return nil
	}
	ports := map[string]uint16{}
	for _, c := range p.pods[0].Spec.Containers {
		for _, port := range c.Ports {
			ports[port.Name] = port.ContainerPort
		}
	}
	delete(ports, "")
	return ports
}

func (c *cluster) request(sidecars []*Sidecar) *request {
	req := &request{Protocol: protocol, Mesh: c.mesh.text(), UnknownEndpoints: c.unknownEndpoints}
	ip := "192.0.0.8" // a dummy address; only its family matters
	if slices.ContainsFunc(all[*pod](c), func(p *pod) bool { return k8s.AddressType(p.Status.PodIP) == "IPv6" }) {
		ip = "100::8"
	}
	for _, s := range sidecars {
		req.Sidecars = append(req.Sidecars, requestSidecar{
			Gateway: s.caller.gateway, Ports: s.caller.namedPorts(), Namespace: s.caller.namespace,
			IP: ip, Labels: s.labels, Node: s.node, Locality: s.Locality,
		})
	}
	for _, o := range c.objects {
		switch h := o.head(); o.(type) {
		case *workload, *autoscaler, *legacyEndpoints: // istiod does not read them
		default:
			req.Objects = append(req.Objects, requestObject{h.APIVersion, h.Kind, o, h.source != nil && h.source.manifest.Live})
		}
	}
	return req
}

// describeIstiod says which istiod translated the objects, and with which settings.
func (c *cluster) describeIstiod(rep *reply) diag.Note {
	note := diag.Notef(assumptionCode, "translated by Istio %s with the default mesh settings", rep.Istio)
	var sources []string
	for _, o := range c.mesh.sources() {
		sources = append(sources, o.withPlace())
	}
	if len(sources) > 0 {
		note = diag.Notef(noteCode, "translated by Istio %s with the mesh settings of %s", rep.Istio, strings.Join(sources, " and "))
	}
	if len(rep.Variables) > 0 {
		note.Code = noteCode
		note.Text += " and with " + strings.Join(slices.Sorted(slices.Values(rep.Variables)), ", ") + " set"
	}
	if other := c.otherRelease(rep.Istio); other != "" {
		note.Code = noteCode
		note.Text += fmt.Sprintf("; the Pods run Istio %s, which may behave differently", other)
	}
	return note
}

// oneLine flattens the lists of errors that Istio's validation returns.
func oneLine(message string) string {
	if _, list, found := strings.Cut(message, "occurred:\n\t* "); found {
		var distinct []string
		for item := range strings.SplitSeq(strings.TrimSpace(list), "\n\t* ") {
			if !slices.Contains(distinct, item) {
				distinct = append(distinct, item)
			}
		}
		message = strings.Join(distinct, "; ")
	}
	return strings.Join(strings.Fields(message), " ")
}
