name: edsctl validate
description: Check Envoy configuration and endpoint assignments, and annotate the findings
inputs:
  paths:
    description: Files, directories or globs to check, one per line
    default: .
  args:
    description: Further flags of edsctl validate, separated by white space
    default: ""
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with:
        go-version-file: ${{ github.action_path }}/go.mod
        cache: false
    - name: Build edsctl
      shell: bash
      run: go -C "$GITHUB_ACTION_PATH" build -o "$RUNNER_TEMP/edsctl/" ./cmd/edsctl
    - name: Validate
      shell: bash
      env:
        INPUT_PATHS: ${{ inputs.paths }}
        INPUT_ARGS: ${{ inputs.args }}
      run: |
        set -f # edsctl expands globs itself
        args=($INPUT_ARGS)
        IFS=$'\n'
        "$RUNNER_TEMP/edsctl/edsctl" validate --output github "${args[@]}" -- $INPUT_PATHS
