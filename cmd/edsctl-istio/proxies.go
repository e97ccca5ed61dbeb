package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pkg/config/constants"
	istioprotocol "istio.io/istio/pkg/config/protocol"

	"github.com/edsctl/edsctl/cmd/edsctl-istio/internal/istiod"
)

// translator collects the translations of a request.
type translator struct {
	server   *istiod.Server
	listener *bufconn.Listener
	req      *request
	out      []translation
	byDigest map[string]int
	services []*model.Service // in a fixed order
	firsts   []int            // for each proxy, the first of its caller
}

// translateSidecars asks istiod about each caller's first zone before the others. Two callers that get the same rules and
// resources in one zone do so in all, which saves most of the connections. So does asking once for callers with the same inputs.
func translateSidecars(server *istiod.Server, req *request) ([]translation, error) {
	t := &translator{server: server, req: req, out: make([]translation, len(req.Sidecars)), byDigest: map[string]int{}}
	t.listener = bufconn.Listen(1 << 20)
	server.Serve(t.listener)
	t.services = slices.SortedFunc(slices.Values(server.Env.Services()), func(a, b *model.Service) int {
		return cmp.Or(cmp.Compare(a.Hostname, b.Hostname), cmp.Compare(a.Attributes.Namespace, b.Attributes.Namespace),
			a.CreationTime.Compare(b.CreationTime))
	})

	var firsts, others []int
	alike := map[int]int{}
	byInputs := map[string]int{}
	for i, s := range req.Sidecars {
		t.firsts = append(t.firsts, i)
		if first := slices.IndexFunc(req.Sidecars[:i], s.sameCaller); first >= 0 {
			t.firsts[i] = first
			others = append(others, i)
			continue
		}
		if req.Merge && !s.Gateway {
			inputs := t.inputsOf(s)
			if same, ok := byInputs[inputs]; ok {
				alike[i] = same
				continue
			}
			byInputs[inputs] = i
		}
		firsts = append(firsts, i)
	}

	if err := t.ask(firsts); err != nil {
		return nil, err
	}
	for i, same := range alike {
		t.out[i].SameAs = cmp.Or(t.out[same].SameAs, &same)
	}

	withoutTwin := slices.DeleteFunc(slices.Clone(others), func(i int) bool { return t.twinOf(i) >= 0 })
	if err := t.ask(withoutTwin); err != nil {
		return nil, err
	}
	for _, i := range others {
		if twin := t.twinOf(i); twin >= 0 {
			t.out[i].SameAs = cmp.Or(t.out[twin].SameAs, &twin)
		}
	}
	return t.out, nil
}

// sameCaller reports whether two proxies differ at most in where they run.
func (s sidecar) sameCaller(other sidecar) bool {
	if s.Gateway || other.Gateway {
		return false
	}
	return s.Namespace == other.Namespace && maps.Equal(s.Labels, other.Labels)
}

// twinOf returns an earlier proxy in the same place whose caller is known to be treated alike, or -1.
func (t *translator) twinOf(i int) int {
	same := t.out[t.firsts[i]].SameAs
	if same == nil {
		return -1
	}
	own := t.req.Sidecars[i]
	return slices.IndexFunc(t.req.Sidecars[:i], func(s sidecar) bool {
		return s.sameCaller(t.req.Sidecars[*same]) && s.Locality == own.Locality && s.Node == own.Node
	})
}

// ask translates some of the proxies, a few at a time.
func (t *translator) ask(indexes []int) error {
	for batch := range slices.Chunk(indexes, runtime.GOMAXPROCS(0)) {
		answers := make([]answer, len(batch))
		errs := make([]error, len(batch))
		var group sync.WaitGroup
		for k, i := range batch {
			group.Go(func() { answers[k], errs[k] = t.connect(i) })
		}
		group.Wait()
		if err := errors.Join(errs...); err != nil {
			return err
		}
		for k, i := range batch {
			if err := t.record(i, answers[k]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *translator) record(i int, a answer) (err error) {
	mayMerge := t.req.Merge && !t.req.Sidecars[i].Gateway
	if same, ok := t.byDigest[a.digest]; ok && same < i && mayMerge {
		t.out[i].SameAs = &same
		return nil
	}

	t.byDigest[a.digest] = i
	t.out[i] = a.scope
	t.out[i].Config, err = a.resources.dump()
	return err
}

// answer is what istiod has for one proxy.
type answer struct {
	resources *resources
	scope     translation
	digest    string // of both
}

func (t *translator) connect(index int) (answer, error) {
	conn, err := grpc.NewClient("passthrough:///istiod",
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy(), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<30)),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return t.listener.DialContext(ctx) }))
	if err != nil {
		return answer{}, err
	}
	defer func() { _ = conn.Close() }()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	node := newNode(fmt.Sprintf("edsctl-caller-%d", index), t.req.Sidecars[index])
	got, err := fetchConfig(ctx, conn, node, t.req.UnknownEndpoints)
	if err != nil {
		return answer{}, err
	}
	for _, c := range t.server.Clients() {
		if proxy := c.Proxy(); proxy.ID == node.GetCluster() {
			scope := describeScope(t.services, proxy)
			text, _ := json.Marshal(scope) // it has only strings, numbers and booleans
			digest, err := got.digest()
			return answer{got, scope, digest + string(text)}, err
		}
	}
	return answer{}, errors.New("istiod closed the proxy's connection")
}

// newNode returns what an injected proxy sends. No Pod has its name, so istiod takes the labels and the locality from here.
func newNode(name string, s sidecar) *corev3.Node {
	metadata := model.NodeMetadata{
		Namespace: s.Namespace, Labels: s.Labels, NodeName: s.Node, InstanceIPs: []string{s.IP},
		IstioVersion: istioVersion + ".0", ClusterID: constants.DefaultClusterName, InterceptionMode: model.InterceptionRedirect,
	}
	kind := model.SidecarProxy
	if s.Gateway {
		kind = model.Router
		for name, port := range s.Ports {
			metadata.PodPorts = append(metadata.PodPorts, model.PodPort{Name: name, ContainerPort: port, Protocol: "TCP"})
		}
		slices.SortFunc(metadata.PodPorts, func(a, b model.PodPort) int { return cmp.Compare(a.Name, b.Name) })
	}
	return &corev3.Node{
		Id:       fmt.Sprintf("%s~%s~%s.%s~%[4]s.svc.%s", kind, s.IP, name, s.Namespace, constants.DefaultClusterLocalDomain),
		Cluster:  name + "." + s.Namespace,
		Metadata: metadata.ToStruct(),
		Locality: &corev3.Locality{Region: s.Locality.Region, Zone: s.Locality.Zone, SubZone: s.Locality.SubZone},
	}
}

// describeScope reports which services and rules istiod chose for a sidecar.
func describeScope(services []*model.Service, proxy *model.Proxy) translation {
	proxy.RLock()
	defer proxy.RUnlock()

	var out translation
	scope := proxy.SidecarScope
	for _, svc := range services {
		s := service{Host: string(svc.Hostname), Namespace: svc.Attributes.Namespace, Addresses: svc.GetAllAddressesForProxy(proxy)}
		for _, port := range svc.Ports {
			if port.Protocol != istioprotocol.UDP {
				s.Ports = append(s.Ports, strconv.Itoa(port.Port))
			}
		}
		if seen := scope.GetService(svc.Hostname); seen != nil && seen.Attributes.Namespace == s.Namespace {
			s.Visible = true
			for _, rule := range scope.DestinationRule(model.TrafficDirectionOutbound, proxy, svc.Hostname).GetFrom() {
				s.Rules = append(s.Rules, rule.String())
			}
		}
		out.Services = append(out.Services, s)
	}

	if proxy.Type == model.Router {
		out.TargetPorts = map[int]uint32{}
		for _, target := range slices.Backward(proxy.ServiceTargets) { // istiod uses the first
			out.TargetPorts[target.Port.Port] = target.Port.TargetPort
		}
	}

	for _, listener := range scope.EgressListeners {
		for _, vs := range listener.VirtualServices() {
			out.VirtualServices = append(out.VirtualServices, vs.NamespacedName().String())
		}
	}
	return out
}
