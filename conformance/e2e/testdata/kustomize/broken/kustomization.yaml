resources: [../base]
secretGenerator:
- name: envoy
  behavior: merge
  files: [eds.yaml]
