name: Draft a release
on:
  push:
    tags: ["v*"]
permissions: {}
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 180 # compiles Envoy's API for five platforms and Istio for three
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the test of the pre-commit hook clones the checkout
          persist-credentials: false
      # No cache, so that the packages depend only on the sources.
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
          check-latest: true
          cache: false
      - name: Check the tag and extract the notes
        run: make --silent release-notes TAG="$GITHUB_REF_NAME" > "$RUNNER_TEMP/notes.md"
      - name: Make room for Go's build cache
        run: sudo rm -rf "$ANDROID_HOME"
      - run: make dist
      - run: .ci/test-dist
      - run: cp "$RUNNER_TEMP/notes.md" dist/
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: |
            dist/*.tar.gz
            dist/*.zip
            dist/*.deb
            dist/checksums.txt
            dist/notes.md
          if-no-files-found: error
          retention-days: 7

  # The only job that may write. It runs no code of the project or of its dependencies.
  draft:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - run: >-
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "edsctl ${GITHUB_REF_NAME#v}" --notes-file notes.md
          ./*.tar.gz ./*.zip ./*.deb checksums.txt
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
