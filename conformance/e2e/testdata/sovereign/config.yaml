# sovereign chooses templates by the Envoy version in the request's node.
templates:
  default:
  - {type: clusters, spec: {protocol: file, serialization: jinja2, path: clusters.j2}}
  - {type: endpoints, spec: {protocol: file, serialization: jinja2, path: endpoints.j2}}
  "1.40":
  - {type: clusters, spec: {protocol: file, serialization: jinja2, path: clusters.j2}}
  - {type: endpoints, spec: {protocol: file, serialization: jinja2, path: endpoints-1.40.j2}}
