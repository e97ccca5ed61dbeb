secretGenerator:
- name: envoy
  files: [envoy.yaml, eds.yaml]
