version: 2
project_name: edsctl
# grpcnotrace leaves out gRPC's tracing pages. The linker drops debug information, so the compiler need not write it.
builds:
  - id: edsctl
    main: ./cmd/edsctl
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -gcflags=all=-dwarf=false]
    tags: [grpcnotrace]
    ldflags: ["-s -w -X main.version={{ .Version }} -X main.commit={{ .FullCommit }}"]
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64]
  - id: edsctl-istio
    dir: cmd/edsctl-istio
    binary: edsctl-istio
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -gcflags=all=-dwarf=false]
    tags: [grpcnotrace]
    ldflags: ["-s -w -X main.version={{ .Version }} -X main.commit={{ .FullCommit }}"]
    # Each target takes several minutes.
    targets: [linux_amd64, linux_arm64, darwin_arm64]
archives:
  - id: edsctl-istio
    ids: [edsctl-istio]
    name_template: "edsctl-istio_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    files:
      - LICENSE
      - NOTICE
      - {src: bin/_licenses/edsctl-istio, dst: licenses}
  - id: edsctl
    ids: [edsctl]
    formats: [tar.gz]
    format_overrides:
      - {goos: windows, formats: [zip]}
    files:
      - LICENSE
      - NOTICE
      - README.md
      - CHANGELOG.md
      - {src: bin/_licenses/edsctl, dst: licenses}
      - {src: bin/completions/*, dst: completions, strip_parent: true}
      - {src: bin/man/*, dst: man, strip_parent: true}
nfpms:
  - id: edsctl-istio
    ids: [edsctl-istio]
    package_name: edsctl-istio
    formats: [deb]
    description: Translate Istio objects for edsctl
    maintainer: The edsctl maintainers
    license: Apache-2.0
    section: net
    recommends: [edsctl]
    contents:
      - {src: LICENSE, dst: /usr/share/doc/edsctl-istio/copyright}
      - {src: NOTICE, dst: /usr/share/doc/edsctl-istio/NOTICE}
      - {src: bin/_licenses/edsctl-istio, dst: /usr/share/doc/edsctl-istio/licenses, type: tree}
  - id: edsctl
    ids: [edsctl]
    formats: [deb]
    description: Validate, simulate, fetch and edit Envoy endpoint assignments
    maintainer: The edsctl maintainers
    license: Apache-2.0
    section: net
    contents:
      - {src: LICENSE, dst: /usr/share/doc/edsctl/copyright}
      - {src: NOTICE, dst: /usr/share/doc/edsctl/NOTICE}
      - {src: bin/_licenses/edsctl, dst: /usr/share/doc/edsctl/licenses, type: tree}
      - {src: bin/man/*, dst: /usr/share/man/man1/}
      - {src: bin/completions/edsctl.bash, dst: /usr/share/bash-completion/completions/edsctl}
      - {src: bin/completions/edsctl.zsh, dst: /usr/share/zsh/vendor-completions/_edsctl}
      - {src: bin/completions/edsctl.fish, dst: /usr/share/fish/vendor_completions.d/edsctl.fish}
checksum:
  name_template: checksums.txt
snapshot:
  version_template: "{{ .Env.VERSION }}" # from the Makefile, so that no tag is needed
# goreleaser only builds. .github/workflows/release.yml attaches the packages to a draft.
release:
  disable: true
