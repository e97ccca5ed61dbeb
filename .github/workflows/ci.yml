name: CI
on:
  pull_request:
  # Pull requests start from the caches of main.
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        stage: [workflows, test, check, istio, browser] # not unprivileged, because the runner is not root
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # make lint compares with an old commit
          persist-credentials: false
      - name: Make room for Go's build cache
        run: sudo rm -rf "$ANDROID_HOME"
      - uses: ./.github/actions/setup-go
        with:
          stage: ${{ matrix.stage }}
      - run: .ci/run ${{ matrix.stage }}
        env:
          CHROMIUM: google-chrome # the browser that matches the runner's chromedriver

  dependencies:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-go
      - run: make --keep-going check-tidy check-vulns

  smoke:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-go
      - name: Install as the README says
        run: go install ./cmd/edsctl
      - name: Check that the version names the commit
        run: edsctl version | grep -F "commit ${GITHUB_SHA:0:8}"
      - run: .ci/smoke edsctl
      - run: .ci/run test
        if: runner.os == 'macOS'
