flags: {max-load: 2}
assert:
  "shop-*": ['healthy("all") >= 2']
environments:
  prod:
    paths: [base, prod]
    flags: {max-load: 1.2, max-shift: 50%, client: envoy}
    assert:
      shop-cart: ['count("198.51.100.0/24") == count("all")']
  staging:
    paths: [base, staging]
    flags: {gate: harm}
  edge:
    render: edsctl create shop-edge 203.0.113.1:80
