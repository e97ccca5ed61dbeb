version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /cmd/edsctl-istio, /tools, /conformance/e2e/testdata/kubelet]
    schedule:
      interval: weekly
    groups:
      # These change what edsctl must predict; see "Follow a client's release" in CONTRIBUTING.md.
      clients:
        patterns: [github.com/envoyproxy/*, github.com/cncf/xds/*, google.golang.org/grpc]
      kubernetes:
        patterns: [istio.io/*, k8s.io/*]
      libraries:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
