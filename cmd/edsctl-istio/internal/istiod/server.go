// Package istiod runs the parts of istiod that turn one cluster's objects into xDS resources, on an in-memory API server.
//
// Istio's own test server would do the same, but it links all of istiod, with the certificate authority, the webhooks and
// their dependencies.
package istiod

import (
	"net"
	"time"

	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/runtime/schema"

	meshconfig "istio.io/api/mesh/v1alpha1"
	"istio.io/istio/pilot/pkg/config/kube/gateway"
	"istio.io/istio/pilot/pkg/features"
	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pilot/pkg/networking/core"
	"istio.io/istio/pilot/pkg/serviceregistry"
	"istio.io/istio/pilot/pkg/serviceregistry/ambient"
	"istio.io/istio/pilot/pkg/serviceregistry/kube/controller"
	"istio.io/istio/pilot/pkg/xds"
	typeurl "istio.io/istio/pilot/pkg/xds/v3"
	"istio.io/istio/pkg/activenotifier"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/constants"
	"istio.io/istio/pkg/config/mesh/meshwatcher"
	"istio.io/istio/pkg/config/schema/collections"
	"istio.io/istio/pkg/config/schema/gvr"
	"istio.io/istio/pkg/kube"
	"istio.io/istio/pkg/kube/krt"
	"istio.io/istio/pkg/kube/multicluster"
	"istio.io/istio/pkg/test"
)

const (
	clusterID = constants.DefaultClusterName
	domain    = constants.DefaultClusterLocalDomain
)

// Options hold the cluster's objects.
type Options struct {
	Mesh    *meshconfig.MeshConfig
	Configs []config.Config // Istio's own kinds
	Client  kube.Client     // all other kinds
}

// Server is a running istiod.
type Server struct {
	*xds.DiscoveryServer
	Gateways *gateway.Controller

	t    test.Failer
	stop chan struct{}
}

// Start returns once the controllers have listed the objects. They stop when t ends.
func Start(t test.Failer, opts Options) *Server {
	s := &Server{DiscoveryServer: xds.NewDiscoveryServer(model.NewEnvironment(), nil, krt.GlobalDebugHandler), t: t}
	t.Cleanup(s.Shutdown)
	s.DebounceOptions.DebounceAfter = 5 * time.Millisecond // without a delay, each service would cause a push

	services := s.newServiceRegistry(opts)
	s.stop = test.NewStop(t) // after the registry's cleanup, which waits for the informers that this stops
	hasCRD := func(schema.GroupVersionResource, <-chan struct{}) bool { return true }
	s.Gateways = gateway.NewController(opts.Client, hasCRD, controller.Options{DomainSuffix: domain}, s)
	stores := core.NewConfigGenTest(t, core.TestOptions{
		ClusterID:         clusterID,
		MeshConfig:        opts.Mesh,
		Configs:           opts.Configs,
		ConfigStoreCaches: []model.ConfigStoreController{s.Gateways},
		ServiceRegistries: []serviceregistry.Instance{services},
		XDSUpdater:        s,
		SkipRun:           true,
	})
	s.Env = stores.Env()
	s.Env.GatewayAPIController = s.Gateways
	if err := s.Env.InitNetworksManager(s); err != nil {
		t.Fatal(err)
	}
	s.addGenerators()
	s.pushOnChanges(stores)

	// A ServiceEntry can select Pods, and a Service can select WorkloadEntries.
	services.AppendWorkloadHandler(stores.ServiceEntryRegistry.WorkloadInstanceHandler)
	stores.ServiceEntryRegistry.AppendWorkloadHandler(services.WorkloadInstanceHandler)

	s.Env.AmbientIndexes = &model.NoopAmbientIndexes{}
	if features.EnableAmbient {
		s.startAmbientIndex(opts)
	}
	opts.Client.RunAndWait(s.stop)
	s.DiscoveryServer.Start(s.stop)
	s.pushAll() // the Gateway API controller does not sync before the first push
	stores.Run()
	s.pushAll()
	s.CachesSynced()
	return s
}

// Serve answers ADS on a listener until the server stops.
func (s *Server) Serve(listener net.Listener) {
	server := grpc.NewServer()
	s.Register(server)
	s.t.Cleanup(server.Stop)
	go func() { _ = server.Serve(listener) }() // a client reports a listener that failed
}

func (s *Server) newServiceRegistry(opts Options) *controller.FakeController {
	registry, _ := controller.NewFakeControllerWithOptions(s.t, controller.FakeControllerOptions{
		Client:        opts.Client,
		ClusterID:     clusterID,
		ConfigCluster: true,
		DomainSuffix:  domain,
		MeshWatcher:   meshwatcher.NewTestWatcher(opts.Mesh),
		XDSUpdater:    s,
		SkipRun:       true,
		// istiod does not watch a kind whose CRD is missing.
		CRDs: []schema.GroupVersionResource{
			gvr.GatewayClass, gvr.KubernetesGateway, gvr.ListenerSet, gvr.ReferenceGrant,
			gvr.GRPCRoute, gvr.HTTPRoute, gvr.TCPRoute, gvr.TLSRoute,
			gvr.AuthorizationPolicy, gvr.PeerAuthentication, gvr.ServiceEntry, gvr.WorkloadEntry,
		},
	})
	return registry
}

func (s *Server) addGenerators() {
	generator := core.NewConfigGenerator(s.Cache)
	s.Generators = map[string]model.XdsResourceGenerator{
		typeurl.ListenerType: &xds.LdsGenerator{ConfigGenerator: generator},
		typeurl.RouteType:    &xds.RdsGenerator{ConfigGenerator: generator},
		typeurl.ClusterType:  &xds.CdsGenerator{ConfigGenerator: generator},
		typeurl.EndpointType: &xds.EdsGenerator{Cache: s.Cache, EndpointIndex: s.Env.EndpointIndex},
	}
}

// pushOnChanges recomputes everything after any change. That is cheap, because nearly all changes arrive at the start.
func (s *Server) pushOnChanges(stores *core.ConfigGenTest) {
	stores.Registry.AppendServiceHandler(func(_, _ *model.Service, _ model.Event) { s.pushAll() })
	for _, kind := range collections.PilotGatewayAPI().All() {
		stores.Store().RegisterEventHandler(kind.GroupVersionKind(), func(_, _ config.Config, _ model.Event) { s.pushAll() })
	}
}

func (s *Server) pushAll() {
	s.ConfigUpdate(&model.PushRequest{Forced: true, Reason: model.NewReasonStats(model.GlobalUpdate)})
}

// startAmbientIndex tells sidecars and gateways which endpoints they reach through a tunnel.
func (s *Server) startAmbientIndex(opts Options) {
	mesh := meshwatcher.NewTestWatcher(opts.Mesh)
	clusters := multicluster.NewController(multicluster.ControllerOptions{
		Client:          opts.Client,
		ClusterID:       clusterID,
		SystemNamespace: constants.IstioSystemNamespace,
		MeshConfig:      mesh,
		Debugger:        krt.GlobalDebugHandler,
	})
	index := ambient.New(ambient.Options{
		MultiClusterController: clusters,
		ClusterID:              clusterID,
		SystemNamespace:        constants.IstioSystemNamespace,
		DomainSuffix:           domain,
		MeshConfig:             mesh,
		XDSUpdater:             s,
		StatusNotifier:         activenotifier.New(false),
		Debugger:               krt.GlobalDebugHandler,
		Flags: ambient.FeatureFlags{
			DefaultAllowFromWaypoint:              features.DefaultAllowFromWaypoint,
			EnableK8SServiceSelectWorkloadEntries: features.EnableK8SServiceSelectWorkloadEntries,
		},
	})
	s.Env.AmbientIndexes = index

	if err := clusters.Run(s.stop); err != nil {
		s.t.Fatal(err)
	}
	opts.Client.RunAndWait(s.stop)
	go index.Run(s.stop)
	kube.WaitForCacheSync("ambient index", s.stop, index.HasSynced)
}
