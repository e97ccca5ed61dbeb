configMapGenerator:
- name: eds
  files: [carts.yaml]
