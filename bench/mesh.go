package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

const (
	meshRowName    = "one route in a mesh of 200 services and 2,000 pods, against one service"
	callersRowName = "validate --all-workloads, 20 namespaces with 200 services, against one workload"
	growthRowName  = "validate --all-workloads, 100 namespaces with 1,000 services, against 10 with 100"
)

// meshRows prepares the rows for Istio. It builds the companion program only if one is wanted, because that takes minutes.
func meshRows(ctx context.Context, o options, p programs) ([]row, error) {
	if !o.wants(meshRowName) && !o.wants(callersRowName) && !o.wants(growthRowName) {
		return nil, nil
	}
	if err := buildAsReleased(ctx, "cmd/edsctl-istio", filepath.Join(filepath.Dir(p.edsctl), "edsctl-istio")); err != nil {
		return nil, err
	}
	var commands []command
	for _, services := range []int{200, 1} {
		name := filepath.Join(o.dir, fmt.Sprintf("mesh-%d.yaml", services))
		if err := os.WriteFile(name, meshObjects(services), 0o600); err != nil {
			return nil, err
		}
		commands = append(commands, command{
			p.edsctl, "simulate", name, "--workload", "shop", "--node-locality", "east/zone-0", "--route", "service-0:8080/",
			"--assert", `share("zone=zone-0") > 0.99`,
		})
	}
	validate := map[int]command{} // by the number of namespaces
	for _, namespaces := range []int{10, 20, 100} {
		name := filepath.Join(o.dir, fmt.Sprintf("mesh-namespaces-%d.yaml", namespaces))
		if err := os.WriteFile(name, namespaceObjects(namespaces, 10), 0o600); err != nil {
			return nil, err
		}
		validate[namespaces] = command{p.edsctl, "validate", name, "--zones", "east/a,east/b,east/c"}
	}
	all := command{"--all-workloads"}
	return []row{
		{name: meshRowName, edsctl: commands[0], baseline: commands[1], bar: 3},
		{
			name: callersRowName, bar: 5,
			edsctl:   slices.Concat(validate[20], all),
			baseline: slices.Concat(validate[20], command{"--workload", "team-0/service-0"}),
		},
		{name: growthRowName, edsctl: slices.Concat(validate[100], all), baseline: slices.Concat(validate[10], all), bar: 15},
	}, nil
}

// namespaceObjects returns a gateway, and namespaces whose services each have a Deployment, a rule and a route on the gateway.
func namespaceObjects(namespaces, services int) []byte {
	const gateway = `apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: edge, namespace: istio-system}
spec:
  selector: {istio: ingressgateway}
  servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: ["*"]}]
`
	const service = `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: service-%d, namespace: team-%d}
spec: {replicas: 3, template: {metadata: {labels: {app: service-%[1]d}}}}
---
apiVersion: v1
kind: Service
metadata: {name: service-%[1]d, namespace: team-%[2]d}
spec: {selector: {app: service-%[1]d}, ports: [{name: http, port: 8080}]}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: service-%[1]d, namespace: team-%[2]d}
spec:
  host: service-%[1]d
  trafficPolicy: {outlierDetection: {consecutive5xxErrors: 5}}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: service-%[1]d, namespace: team-%[2]d}
spec:
  hosts: [service-%[1]d.team-%[2]d.example.com]
  gateways: [istio-system/edge]
  http: [{route: [{destination: {host: service-%[1]d}}]}]
`
	b := bytes.NewBufferString(gateway)
	for namespace := range namespaces {
		for i := range services {
			fmt.Fprintf(b, service, i, namespace)
		}
	}
	return b.Bytes()
}

// meshObjects returns services with ten Pods in three zones, and a DestinationRule each.
func meshObjects(services int) []byte {
	const node = `---
apiVersion: v1
kind: Node
metadata: {name: node-%d, labels: {topology.kubernetes.io/region: east, topology.kubernetes.io/zone: zone-%[1]d}}
`
	const service = `---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: service-%d, namespace: shop}
spec:
  host: service-%[1]d
  trafficPolicy: {outlierDetection: {consecutive5xxErrors: 5}}
---
apiVersion: v1
kind: Service
metadata: {name: service-%[1]d, namespace: shop}
spec: {clusterIP: 10.96.0.%[2]d, selector: {app: service-%[1]d}, ports: [{name: http, port: 8080}]}
`
	const pod = `---
apiVersion: v1
kind: Pod
metadata: {name: service-%d-%d, namespace: shop, labels: {app: service-%[1]d, security.istio.io/tlsMode: istio}}
spec: {nodeName: node-%[3]d, containers: [{name: app, image: app}]}
status: {phase: Running, podIP: 10.1.%[1]d.%[2]d, conditions: [{type: Ready, status: "True"}]}
`
	var b bytes.Buffer
	for zone := range 3 {
		fmt.Fprintf(&b, node, zone)
	}
	for i := range services {
		fmt.Fprintf(&b, service, i, i+1)
		for j := range 10 {
			fmt.Fprintf(&b, pod, i, j+1, j%3)
		}
	}
	return b.Bytes()
}
