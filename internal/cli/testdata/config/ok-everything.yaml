# everything
rules:
  port-zero: "off"
  enum-case: warning
exclude:
- vendor/**
- "*.gen.yaml"
flags:
  client: all
  fail-on: warning
  max-bytes: 1000000
  include: ["*.tmpl", "*.j2"]
overrides:
- paths: [staging/**]
  rules: {port-zero: error}
  flags: {client: grpc, envoy-version: "1.38"}
