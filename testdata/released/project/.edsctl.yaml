rules:
  port-zero: info
exclude:
- vendor
flags:
  client: all
overrides:
- paths: [legacy/**]
  rules:
    port-zero: "off"
  flags:
    envoy-version: "1.36"
