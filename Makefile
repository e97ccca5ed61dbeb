# CI runs .ci/run. Tools are built on first use; the proto generators are pinned in tools/go.mod.

GO ?= go
GOLANGCI_LINT ?= $(GO) run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
GORELEASER ?= $(GO) run github.com/goreleaser/goreleaser/v2@v2.17.0
GREMLINS ?= $(GO) run github.com/go-gremlins/gremlins/cmd/gremlins@v0.6.0
ACTIONLINT ?= $(GO) run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
GOVULNCHECK ?= $(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0
DEADCODE ?= $(GO) run golang.org/x/tools/cmd/deadcode@v0.54.0
GO_LICENSES ?= github.com/google/go-licenses/v2@v2.0.1
VERSION ?= $(shell sed -n 's/^var version = "\(.*\)"$$/\1/p' cmd/edsctl/version.go)
COMMIT ?= $(shell git rev-parse HEAD 2>/dev/null)
LINKFLAGS = -s -w -X main.version=$(VERSION) -X main.commit=$(COMMIT)
FUZZTIME ?= 30s
# The release of Envoy that make conformance installs and runs.
ENVOY_VERSION ?= $(shell cat conformance/release/envoy.txt)
# The packages that run goroutines or share state between them. RACE=./... tests all, which takes minutes longer.
RACE ?= ./pkg/edscheck ./pkg/validate $(addprefix ./internal/,cli cmdutil/connect base/parallel) \
	$(addprefix ./internal/,text/decode text/document files/atomicfile files/gittree files/input admin/hoststatus traffic/diff) \
	$(addprefix ./internal/,project/rendering project/workspace live/kube live/source live/xds) \
	$(addprefix ./internal/task/,diff/files diff/gate diff/impact diff/match diff/revision fetch/monitor serve/reload serve/server) \
	$(addprefix ./internal/task/,simulate/scenario status/drift why/diagnose)
# These tests repeat one question over a large corpus. make test runs them; make test-short and the race detector do not.
CORPUS_TESTS = ^Test(Vectors|FalseAlarmsAndMisses|ValidateReportsCertainFailures|EveryChangedFieldIsReported|NamedFileHasTheFindingsOfItsDirectory|EditWarnsWhenTheGateObjects|(Sync|Replace)PassesTheGate|EditAndDiffPrintTheSameShares|PositionsOnLongLine|ReleasedAccept|LargeSite.*)$$
# The packages below internal and pkg whose Go files have uncommitted changes.
CHANGED = $(sort $(dir $(addprefix ./,$(wildcard $(shell git --no-optional-locks status --porcelain --no-renames -uall -- 'internal/*.go' 'pkg/*.go' ':!*/testdata/*' 2>/dev/null | cut -c4-)))))
# A full run also tests the programs that measure edsctl, each of which takes seconds to link.
TESTED = $(if $(FULL),./...,./cmd/... ./internal/... ./pkg/...)
# One more package runs than there are cores, because some tests mostly wait.
TEST_JOBS ?= $(shell expr $$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN) + 1)
# GOGC saves much of the time of the compiler, the linker and the tests, and GOMEMLIMIT bounds the memory that this costs.
GO_TEST = GOGC=$${GOGC:-400} GOMEMLIMIT=$${GOMEMLIMIT:-4GiB} $(GO) test -p $(TEST_JOBS) -vet=off -timeout 25m $(TESTFLAGS)
# A pattern for -skip that matches no test. The flag is part of the key of a cached result, so the result depends on these inputs too.
OUTSIDE_INPUTS = ^inputs-$(shell sh .ci/test-inputs)$$
# The packages whose tests must kill 85% of the mutants.
MUTATE ?= $(addprefix internal/,admin/admindump text/redact project/istio project/workspace) \
	$(addprefix internal/traffic/,diff hostload lb/grpc route) \
	$(addprefix internal/task/,edit/rewrite simulate/fleet simulate/scenario status/drift why/diagnose) \
	$(addprefix internal/task/diff/,impact result side match measure clusters routes files gate)

.PHONY: build build-istio test test-short test-istio test-browser check lint lint-scripts man dist-files dist test-dist docs generate fuzz mutate bench conformance conformance-advice conformance-yaml conformance-kustomize e2e e2e-istio
.PHONY: e2e-ingress lint-workflows check-tidy check-vulns release-notes licenses

# Envoy's API takes minutes to compile, and any other compiler flag or CGO_ENABLED would compile it again. So these targets keep
# Go's defaults and share the build cache with a plain go run, go install or go test. Packages and benchmarks have their own settings.
build:
	$(GO) build -ldflags '$(LINKFLAGS)' -o bin/edsctl ./cmd/edsctl

# The companion program for --workload. Istio takes several minutes to compile.
build-istio:
	$(GO) -C cmd/edsctl-istio build -ldflags '$(LINKFLAGS)' -o ../../bin/edsctl-istio .

# The tests compare their counts with these files. Those on third-party files may be skipped, so theirs are not printed.
# go vet would first analyse all of Envoy's API, so its checks are left to make lint.
test:
	$(GO_TEST) -skip '$(OUTSIDE_INPUTS)' $(TESTED)
	@cat $(filter-out %realworld.golden,$(wildcard testdata/vectors/*.golden))

# The changed packages, and the three that test whole commands and reports. Linking the tests of all packages would take minutes.
test-short:
	$(GO_TEST) -short -skip '$(OUTSIDE_INPUTS)|$(CORPUS_TESTS)' $(CHANGED) ./internal/report ./cmd/edsctl ./internal/cli

# The companion's own tests, and those of edsctl that are skipped without it. go vet and staticcheck would first analyse all of Istio.
test-istio: build-istio
	$(GO) -C cmd/edsctl-istio test -vet=off ./...
	cd cmd/edsctl-istio && $(GOLANGCI_LINT) run --enable-only errcheck,ineffassign,unused
	PATH='$(CURDIR)/bin':"$$PATH" $(GO) test -vet=off -count=1 -run '^Test(Scripts|RuleInputs)$$/^istio|^TestDocsExamples$$/docs/(guide|reference)/istio' ./cmd/edsctl

# The HTML reports in headless Chromium. Needs chromium and chromedriver.
test-browser: build
	$(GO) test -vet=off -count=1 -tags browser ./conformance/browser

# The race detector needs a compilation of its own, which is a fifth faster without debug information.
# It makes the tests of internal/cli so slow that more of them than there are cores would miss their time limits.
check: lint
	@sh .ci/check-words
	@sh .ci/check-generated
	sh .ci/check-dead-code '$(DEADCODE)'
	$(GO) -C tools run ./typecheck .. windows/amd64 darwin/arm64
	CGO_ENABLED=1 $(GO) test -race -gcflags=all=-dwarf=false -vet=off -short -shuffle=on -timeout 25m \
		-parallel $$(getconf _NPROCESSORS_ONLN) -skip '$(CORPUS_TESTS)' $(RACE)

# govet and staticcheck first analyse every dependency, which takes minutes, so they share one run.
# errcheck and ineffassign apply only to the code written since the first release. Most files have moved since then, and beyond its
# usual limit of renames, git would take them for new ones.
lint:
	@sh .ci/check-format
	$(GOLANGCI_LINT) run --enable-only govet,staticcheck,unused
	GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=diff.renameLimit GIT_CONFIG_VALUE_0=20000 \
		$(GOLANGCI_LINT) run --enable-only errcheck,ineffassign --new-from-rev 236459d
	cd tools && $(GOLANGCI_LINT) run --new-from-rev 236459d

lint-scripts:
	.ci/lint-scripts

lint-workflows:
	$(ACTIONLINT)

check-tidy:
	for module in $$(git ls-files '*go.mod'); do $(GO) -C "$$(dirname $$module)" mod tidy -diff || exit 1; done

# The two programs that are released. Needs access to Go's vulnerability database.
check-vulns:
	$(GOVULNCHECK) ./cmd/edsctl
	cd cmd/edsctl-istio && $(GOVULNCHECK) .

man:
	rm -rf bin/man
	SOURCE_DATE_EPOCH=$${SOURCE_DATE_EPOCH:-$$(git log -1 --format=%ct)} $(GO) run -ldflags '$(LINKFLAGS)' ./internal/dev/manpages bin/man

# The tool is installed, because go run would compile it for each GOOS that the script sets.
licenses:
	GOBIN='$(CURDIR)/bin/tools' $(GO) install $(GO_LICENSES)
	.ci/collect-licenses '$(CURDIR)/bin/tools/go-licenses'

# What the packages hold besides the programs.
dist-files: build man licenses
	mkdir -p bin/completions
	for shell in bash zsh fish; do bin/edsctl completion $$shell >bin/completions/edsctl.$$shell || exit 1; done
	bin/edsctl completion powershell >bin/completions/edsctl.ps1

# One platform at a time, because go build already uses every core and Istio needs much memory.
dist: dist-files
	VERSION=$(VERSION) $(GORELEASER) release --snapshot --clean --parallelism 1

# Builds only this machine's packages, because each other platform would compile Envoy's API and Istio again.
test-dist: dist-files
	sed "s/targets: .*/targets: [$$($(GO) env GOHOSTOS)_$$($(GO) env GOHOSTARCH)]/" .goreleaser.yaml >bin/goreleaser.yaml
	VERSION=$(VERSION) $(GORELEASER) release --snapshot --clean --config bin/goreleaser.yaml
	.ci/test-dist

# Prints the top section of the changelog, unless TAG is for another version. Its links must work outside the repository.
release-notes:
	@test "$$TAG" = 'v$(VERSION)' || { echo "the tag is '$$TAG', but must be v$(VERSION) to match cmd/edsctl/version.go" >&2; exit 1; }
	@awk '/^## [0-9]/ { section++; next } section == 1' CHANGELOG.md | \
		sed -E 's,\]\((docs/|CHANGELOG\.md),](https://github.com/edsctl/edsctl/blob/v$(VERSION)/\1,g'

# The pages about Istio are rewritten only after make build-istio.
docs:
	PATH='$(CURDIR)/bin':"$$PATH" UPDATE=1 $(GO) test -vet=off -count=1 -run '^TestDocs|^TestRuleInputs$$' ./internal/cli ./cmd/edsctl ./internal/dev/manual

generate:
	$(GO) -C tools run ./protogen ../pkg/api/proto ..
	$(GO) generate ./internal/base/envoyapi

fuzz:
	@GO='$(GO)' sh .ci/fuzz $(FUZZTIME)

mutate: build-istio
	PATH='$(CURDIR)/bin':"$$PATH" FULL=1 $(GO) -C tools run ./mutate -gremlins '$(GREMLINS)' .. $(MUTATE)

bench:
	$(GO) run ./bench $(BENCHFLAGS)

# The verdicts, then the traffic: both run, also when the first finds a disagreement.
conformance: build
	@failed=0; \
	$(GO) run ./conformance -version $(ENVOY_VERSION) $(CONFORMANCEFLAGS) || failed=1; \
	$(GO) run ./conformance/config -version $(ENVOY_VERSION) -envoy .conformance/$(ENVOY_VERSION)/bin/envoy $(CONFIGFLAGS) || failed=1; \
	$(GO) run ./conformance/traffic -version $(ENVOY_VERSION) -envoy .conformance/$(ENVOY_VERSION)/bin/envoy $(TRAFFICFLAGS) || failed=1; \
	$(GO) run ./conformance/gate -envoy .conformance/$(ENVOY_VERSION)/bin/envoy $(GATEFLAGS) || failed=1; \
	EDSCTL_ENVOY=$(CURDIR)/.conformance/$(ENVOY_VERSION)/bin/envoy $(GO) test -count=1 -run '^TestEnvoy' ./internal/live/xds ./internal/task/serve/server || failed=1; \
	EDSCTL_ENVOY=$(CURDIR)/.conformance/$(ENVOY_VERSION)/bin/envoy $(GO) test -vet=off -count=1 -tags e2e -run '^Test(Guide|StartUp|Outage)' ./conformance/e2e || failed=1; \
	$(MAKE) conformance-advice || failed=1; \
	$(MAKE) conformance-yaml || failed=1; \
	$(MAKE) conformance-kustomize || failed=1; \
	exit $$failed

# Envoy runs the clusters that result from following the advice of why and validate.
conformance-advice:
	sh conformance/install $(ENVOY_VERSION)
	EDSCTL_ENVOY=$(CURDIR)/.conformance/$(ENVOY_VERSION)/bin/envoy $(GO) test -vet=off -count=1 -run '^TestEnvoy' ./internal/task/why/diagnose

# The YAML parser alone: MUTANTS mutated documents, and as many random texts.
MUTANTS ?= 5000
conformance-yaml:
	sh conformance/install $(ENVOY_VERSION)
	$(GO) test -count=1 -v -run '^TestEnvoyMutants$$' ./internal/text/document -envoy $(CURDIR)/.conformance/$(ENVOY_VERSION)/bin/envoy -envoy-random $(MUTANTS)

# The ConfigMaps and Secrets of generated kustomizations. Needs micromamba.
conformance-kustomize:
	conformance/e2e/install kustomize
	$(GO) run ./conformance/kustomize -kustomize .conformance/peers/kustomize/bin/kustomize $(KUSTOMIZEFLAGS)

# Other control planes and clients on loopback; conformance/e2e/install lists the tools that this needs.
e2e: build
	conformance/install $(ENVOY_VERSION)
	conformance/e2e/install
	EDSCTL_ENVOY=$(CURDIR)/.conformance/$(ENVOY_VERSION)/bin/envoy $(GO) test -count=1 -timeout 40m -tags e2e $(E2EFLAGS) ./conformance/e2e

# Contour and Envoy Gateway in a network namespace. Needs Linux with user namespaces, iproute2 and micromamba.
# The first run compiles both controllers, and keeps them in .conformance/peers.
e2e-ingress: build
	conformance/install $(ENVOY_VERSION)
	conformance/e2e/install kubernetes kubectl contour envoy-gateway
	EDSCTL_ENVOY=$(CURDIR)/.conformance/$(ENVOY_VERSION)/bin/envoy $(GO) test -count=1 -timeout 30m -tags e2e,ingress \
		-exec 'unshare --map-root-user --net' -run '^TestIngress$$' $(E2EFLAGS) ./conformance/e2e

# edsctl as a client of istiod, which runs in the test's process, and of two Envoys as its sidecars. Needs Linux with user namespaces
# and iproute2. The test builds edsctl without a network, so make build downloads its modules first.
e2e-istio: build
	conformance/install $(ENVOY_VERSION)
	EDSCTL_ENVOY=$(CURDIR)/.conformance/$(ENVOY_VERSION)/bin/envoy $(GO) -C cmd/edsctl-istio test -vet=off -count=1 -v \
		-exec $(CURDIR)/cmd/edsctl-istio/e2e/testdata/isolated $(E2EFLAGS) ./e2e
