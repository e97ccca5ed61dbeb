package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	k8stesting "k8s.io/client-go/testing"

	meshconfig "istio.io/api/mesh/v1alpha1"
	"istio.io/istio/pilot/pkg/config/kube/crd"
	"istio.io/istio/pilot/pkg/features"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/constants"
	"istio.io/istio/pkg/config/mesh"
	"istio.io/istio/pkg/config/mesh/labelselector"
	"istio.io/istio/pkg/config/schema/collections"
	"istio.io/istio/pkg/config/schema/gatewayapi"
	"istio.io/istio/pkg/config/schema/resource"
	"istio.io/istio/pkg/env"
	"istio.io/istio/pkg/kube"
	"istio.io/istio/pkg/log"
	"istio.io/istio/pkg/test"

	"github.com/edsctl/edsctl/cmd/edsctl-istio/internal/istiod"
)

// istioVersion is the release that go.mod pins by commit.
const istioVersion = "1.31"

// variables returns the Go type of each environment variable that istiod reads.
func variables() map[string]string {
	kinds := map[env.VarType]string{env.BOOL: "bool", env.INT: "int", env.FLOAT: "float64", env.DURATION: "time.Duration"}
	types := map[string]string{}
	for _, v := range env.VarDescriptions() {
		types[v.Name] = cmp.Or(v.GoType, kinds[v.Type], "string")
	}
	return types
}

// translate starts istiod with the objects and asks it for each sidecar's resources.
func translate(req *request, rep *reply) error {
	if err := silenceLogs(); err != nil {
		return err
	}
	features.ResolveHostnameGateways = false // it would send DNS queries
	clear(gatewayapi.MinimumCRDVersions)     // the in-process CRDs have no version, so istiod would ignore GRPCRoutes and others
	objects := sortObjects(req, rep)
	late := &lateSlices{}
	client := newKubeClient(late.holdBack(objects.kubernetes))
	late.attach(client)
	return test.Wrap(func(t test.Failer) {
		server := istiod.Start(t, istiod.Options{Mesh: objects.mesh, Configs: objects.configs, Client: client})
		late.deliver()
		server.Settle()
		var err error
		rep.Sidecars, err = translateSidecars(server, req)
		if err != nil {
			t.Fatal(err)
		}
		rep.Conditions, err = readConditions(t, server, req.Objects)
		if err != nil {
			t.Fatal(err)
		}
	})
}

func silenceLogs() error {
	options := log.DefaultOptions()
	options.OutputPaths = []string{"stderr"}
	if err := log.Configure(options); err != nil {
		return err
	}
	for _, scope := range log.Scopes() {
		scope.SetOutputLevel(log.FatalLevel)
	}
	return nil
}

// stores hold the objects of a request, sorted by where istiod reads them.
type stores struct {
	mesh       *meshconfig.MeshConfig
	configs    []config.Config
	kubernetes []runtime.Object
}

// sortObjects decodes the objects, and records those that istiod cannot use in the reply.
func sortObjects(req *request, rep *reply) *stores {
	st := &stores{mesh: mesh.DefaultMeshConfig()}
	if m, err := mesh.ApplyMeshConfigDefaults(req.Mesh); err != nil {
		rep.MeshError = err.Error()
	} else {
		st.mesh = m
	}
	rep.RootNamespace = st.mesh.GetRootNamespace()
	for i, o := range req.Objects {
		if err := st.add(o); err != nil {
			rep.Refused = append(rep.Refused, refusal{i, err.Error()})
		}
	}
	st.applyDiscoverySelectors()
	return st
}

func (st *stores) add(o object) (err error) {
	defer func() {
		if recover() != nil { // Istio's validation relies on the API server to refuse null items
			err = errors.New("istiod cannot validate it; a list may have an empty item")
		}
	}()

	kind := schema.FromAPIVersionAndKind(o.APIVersion, o.Kind)
	if strings.HasSuffix(kind.Group, "istio.io") {
		return st.addIstioConfig(o, kind)
	}
	return st.addKubernetesObject(o, kind)
}

func (st *stores) addKubernetesObject(o object, kind schema.GroupVersionKind) error {
	decoded, err := kube.IstioScheme.New(kind)
	if err != nil {
		return fmt.Errorf("unknown apiVersion %q", o.APIVersion)
	}

	decoder := json.NewDecoder(bytes.NewReader(o.Body))
	if kind.Group == gatewayAPIGroup && !o.Admitted {
		decoder.DisallowUnknownFields()
	}
	if err := decoder.Decode(decoded); err != nil {
		return errors.New(strings.TrimPrefix(err.Error(), "json: "))
	}

	if err := addCertificate(decoded); err != nil {
		return err
	}
	if meta, ok := decoded.(metav1.Object); ok && kind.Group == gatewayAPIGroup {
		claim(meta)
	}
	st.kubernetes = append(st.kubernetes, decoded)
	return nil
}

func (st *stores) addIstioConfig(o object, kind schema.GroupVersionKind) error {
	// Other kinds are left out on purpose: for a RequestAuthentication, istiod would download keys.
	s, ok := collections.Pilot.FindByGroupVersionAliasesKind(resource.FromKubernetesGVK(&kind))
	if !ok || kind.Group != "networking.istio.io" {
		return fmt.Errorf("unknown apiVersion %q", o.APIVersion)
	}

	var generic crd.IstioKind
	if err := json.Unmarshal(o.Body, &generic); err != nil {
		return err
	}
	decodeSpec := decodeStrictly
	if o.Admitted {
		decodeSpec = crd.FromJSON
	}
	c, err := crd.ConvertObjectInternal(s, &generic, constants.DefaultClusterLocalDomain, decodeSpec)
	if err != nil {
		return err
	}

	if !o.Admitted {
		if _, err := s.ValidateConfig(*c); err != nil {
			return err
		}
	}
	st.configs = append(st.configs, *c)
	return nil
}

// decodeStrictly refuses unknown fields, as kubectl apply does.
func decodeStrictly(s resource.Schema, text string) (config.Spec, error) {
	spec, err := s.NewInstance()
	if err != nil {
		return nil, err
	}
	return spec, config.ApplyJSONStrict(spec, text)
}

// applyDiscoverySelectors removes the objects in namespaces that istiod does not watch. The in-process server would apply the
// selectors only to Kubernetes' own kinds, and would also hide every namespace whose Namespace object is not in the request.
func (st *stores) applyDiscoverySelectors() {
	selectors := st.mesh.GetDiscoverySelectors()
	if len(selectors) == 0 {
		return
	}
	st.mesh.DiscoverySelectors = nil
	hidden := map[string]bool{}
	for _, o := range st.kubernetes {
		if ns, ok := o.(*corev1.Namespace); ok {
			hidden[ns.Name] = true
			for _, s := range selectors {
				if selector, err := labelselector.LabelSelectorAsSelector(s); err == nil && selector.Matches(labels.Set(ns.Labels)) {
					hidden[ns.Name] = false
				}
			}
		}
	}
	st.configs = slices.DeleteFunc(st.configs, func(c config.Config) bool { return hidden[c.Namespace] })
	st.kubernetes = slices.DeleteFunc(st.kubernetes, func(o runtime.Object) bool {
		meta, ok := o.(metav1.Object)
		return ok && hidden[meta.GetNamespace()]
	})
}

// newKubeClient is kube.NewFakeClient with a plain store for Kubernetes' own kinds. The default store computes managed fields,
// which takes milliseconds for each object.
func newKubeClient(objects []runtime.Object) kube.Client {
	store := k8stesting.NewObjectTracker(scheme.Scheme, scheme.Codecs.UniversalDecoder())
	var others []runtime.Object
	for _, o := range objects {
		if store.Add(o) != nil {
			others = append(others, o)
		}
	}
	client := kube.NewFakeClient(others...)
	reactors := client.Kube().(*fake.Clientset).ReactionChain
	reactors[len(reactors)-1] = &k8stesting.SimpleReactor{Verb: "*", Resource: "*", Reaction: k8stesting.ObjectReaction(store)}
	return client
}

// lateSlices delivers the EndpointSlices after istiod has seen all Services, as in a running cluster. At start-up the two arrive in
// any order, and istiod keeps the terminating endpoints of a slice that comes before its Service.
type lateSlices struct {
	slices []runtime.Object

	mu       sync.Mutex
	watchers []*watch.FakeWatcher
}

// holdBack takes the slices and returns the other objects.
func (l *lateSlices) holdBack(objects []runtime.Object) (others []runtime.Object) {
	for _, o := range objects {
		if _, ok := o.(*discoveryv1.EndpointSlice); ok {
			l.slices = append(l.slices, o)
		} else {
			others = append(others, o)
		}
	}
	return others
}

func (l *lateSlices) attach(client kube.Client) {
	clientset := client.Kube().(*fake.Clientset)
	counter := clientset.WatchReactionChain[0] // Istio's own, which has to see every watch
	clientset.PrependWatchReactor("endpointslices", func(action k8stesting.Action) (bool, watch.Interface, error) {
		watcher := watch.NewFakeWithChanSize(len(l.slices), false)
		l.mu.Lock()
		defer l.mu.Unlock()
		l.watchers = append(l.watchers, watcher)
		_, _, err := counter.React(action)
		return true, watcher, err
	})
}

func (l *lateSlices) deliver() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, watcher := range l.watchers {
		for _, slice := range l.slices {
			watcher.Add(slice.DeepCopyObject())
		}
	}
}
