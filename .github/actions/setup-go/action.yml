name: Set up Go
description: Install Go, and restore the job's modules and compiled dependencies
inputs:
  stage:
    description: Tells apart the caches of a job that runs in a matrix
    default: all
runs:
  using: composite
  steps:
    # The latest patch release, because go.mod names the oldest one that works.
    - uses: actions/setup-go@v6
      id: go
      with:
        go-version: 1.27.x
        check-latest: true
        cache: false
    - id: paths
      shell: bash
      run: |
        echo "build=$(go env GOCACHE)" >> "$GITHUB_OUTPUT"
        echo "modules=$(go env GOMODCACHE)" >> "$GITHUB_OUTPUT"
    # Jobs compile different packages with different flags, so each has its own cache. The Makefile holds the flags and the
    # versions of the tools. Without restore-keys, a cache does not collect the builds of old dependencies.
    - uses: actions/cache@v5
      with:
        path: |
          ${{ steps.paths.outputs.build }}
          ${{ steps.paths.outputs.modules }}
        key: go-${{ github.job }}-${{ inputs.stage }}-${{ runner.os }}-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', 'Makefile') }}
