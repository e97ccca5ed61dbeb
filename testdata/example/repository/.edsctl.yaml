flags: {max-load: 2}
assert:
  "*": ['healthy("all") >= 1']
environments:
  prod:
    paths: [envoy.yaml, eds/prod]
    flags: {max-load: 1.5}
    assert:
      cart: ['healthy("all") >= 4', 'count("192.0.2.0/24") == count("all")']
  staging:
    paths: [envoy.yaml, eds/staging]
    flags: {gate: harm}
  edge:
    render: helm template edge charts/edge
