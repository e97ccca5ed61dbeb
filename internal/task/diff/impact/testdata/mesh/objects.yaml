apiVersion: apps/v1
kind: Deployment
metadata: {name: cart-v1, namespace: shop}
spec: {replicas: 2, template: {metadata: {labels: {app: cart, version: v1, app.kubernetes.io/version: 1.4.0}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart-v2, namespace: shop}
spec: {replicas: 1, template: {metadata: {labels: {app: cart, version: v2}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: report, namespace: batch}
spec: {template: {metadata: {labels: {app: report}}}}
---
apiVersion: v1
kind: Service
metadata: {name: cart, namespace: shop}
spec: {selector: {app: cart}, ports: [{name: http, port: 8080}]}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: cart, namespace: shop}
spec: {host: cart, subsets: [{name: v1, labels: {version: v1}}, {name: v2, labels: {version: v2}}]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: cart, namespace: shop}
spec:
  hosts: [cart]
  http:
  - {match: [{sourceLabels: {app: elsewhere}}], route: [{destination: {host: cart, subset: v2}}], timeout: 9s}
  - route:
    - {destination: {host: cart, subset: v1}, weight: 95}
    - {destination: {host: cart, subset: v2}, weight: 5}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  selector: {istio: ingressgateway}
  servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: [shop.example.com]}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: public, namespace: shop}
spec:
  hosts: [shop.example.com]
  gateways: [edge]
  http: [{route: [{destination: {subset: v1, host: cart}}]}]
