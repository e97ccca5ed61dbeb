name: edsctl
description: Check Envoy configuration and endpoint assignments, and gate the changes of a pull request
inputs:
  paths:
    description: Files, directories or globs to check, one per line
    default: .
  args:
    description: Further flags of edsctl validate, separated by white space. Quotes group words, and nothing is expanded.
    default: ""
  base:
    description: A git revision, such as origin/main. If set, edsctl diff compares with it and writes the job summary. It needs fetch-depth 0.
    default: ""
  gate:
    description: A FAIL and a REVIEW both fail the step. With harm, only a FAIL does, so set it once a person has reviewed the change.
    default: ""
  max-load:
    description: The highest factor by which the load of a host may rise. It replaces the limits in .edsctl.yaml. The default is 2 wherever that file sets none, unless max-shift is set as an input or for the whole project, or the runner has user-level settings.
    default: ""
  max-shift:
    description: The largest share of a route's or cluster's traffic that may move, including what moves to new hosts
    default: ""
  labels:
    description: The names of the pull request's labels, as a JSON array. A label "accept KIND:SUBJECT" approves that entry of the gate's report, even a FAIL. It may have no *.
    default: ""
  render:
    description: Commands whose output is checked and compared, one [NAME=]COMMAND per line
    default: ""
  allow-render:
    description: If true, the render commands of the environments in .edsctl.yaml run. With base, only those that the base has too.
    default: "false"
  diff-args:
    description: Further flags of edsctl diff, such as --accept, separated by white space. Quotes group words, and nothing is expanded.
    default: ""
runs:
  using: composite
  steps:
    # A branch or tag can move, so the cache is keyed by the sources of the revision.
    - name: Identify the revision
      id: revision
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        digest() { find "$@" -type f | LC_ALL=C sort | xargs git hash-object --no-filters | git hash-object --stdin; }
        echo "digest=$(digest .ci/action-build go.mod go.sum cmd internal pkg docs/rules)" >> "$GITHUB_OUTPUT"
        echo "istio-digest=$(digest .ci/action-build cmd/edsctl-istio)" >> "$GITHUB_OUTPUT"
    # The companion takes minutes to compile, so it is built only if a flag, a variable or the project file names a workload.
    - name: Look for Istio workloads
      id: istio
      shell: bash
      env:
        INPUT_ARGS: ${{ inputs.args }} ${{ inputs.diff-args }}
      run: |
        flag='(^|[[:space:]"'\''])--(workload|all-workloads)([=[:space:]"'\'']|$)'
        setting='^[^#]*(workload|all-workloads)["'\'' ]*:'
        needed=false
        if [[ $INPUT_ARGS =~ $flag || -n ${EDSCTL_WORKLOAD:-}${EDSCTL_ALL_WORKLOADS:-} ]]; then needed=true; fi
        if grep -qsE "$setting" .edsctl.yaml .edsctl.yml; then needed=true; fi
        echo "needed=$needed" >> "$GITHUB_OUTPUT"
    - uses: actions/cache/restore@v5
      id: cache
      with:
        path: ${{ runner.temp }}/edsctl
        key: edsctl-${{ runner.os }}-${{ runner.arch }}-${{ steps.revision.outputs.digest }}
    - uses: actions/cache/restore@v5
      id: istio-cache
      if: steps.istio.outputs.needed == 'true'
      with:
        path: ${{ runner.temp }}/edsctl-istio
        key: edsctl-istio-${{ runner.os }}-${{ runner.arch }}-${{ steps.revision.outputs.istio-digest }}
    - name: Build edsctl
      if: steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action-build" edsctl
    # Saved now, because actions/cache would not save it after a failed check.
    - uses: actions/cache/save@v5
      if: steps.cache.outputs.cache-hit != 'true'
      with:
        path: ${{ runner.temp }}/edsctl
        key: ${{ steps.cache.outputs.cache-primary-key }}
    - name: Build edsctl-istio
      if: steps.istio.outputs.needed == 'true' && steps.istio-cache.outputs.cache-hit != 'true'
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action-build" edsctl-istio
    - uses: actions/cache/save@v5
      if: steps.istio.outputs.needed == 'true' && steps.istio-cache.outputs.cache-hit != 'true'
      with:
        path: ${{ runner.temp }}/edsctl-istio
        key: ${{ steps.istio-cache.outputs.cache-primary-key }}
    - name: Put edsctl-istio on the path
      if: steps.istio.outputs.needed == 'true'
      shell: bash
      run: echo "$RUNNER_TEMP/edsctl-istio" >> "$GITHUB_PATH"
    # The gate comes first, because GitHub shows only ten annotations of each level.
    - name: Compare with the base
      id: diff
      shell: bash
      env:
        INPUT_PATHS: ${{ inputs.paths }}
        INPUT_ARGS: ${{ inputs.diff-args }}
        INPUT_BASE: ${{ inputs.base }}
        INPUT_GATE: ${{ inputs.gate }}
        INPUT_MAX_LOAD: ${{ inputs.max-load }}
        INPUT_MAX_SHIFT: ${{ inputs.max-shift }}
        INPUT_LABELS: ${{ inputs.labels }}
        INPUT_ALLOW_RENDER: ${{ inputs.allow-render }}
        INPUT_RENDER: ${{ inputs.render }}
      run: |
        if [[ -z $INPUT_BASE ]]; then
          gate_inputs=$INPUT_GATE$INPUT_MAX_LOAD$INPUT_MAX_SHIFT$INPUT_LABELS$INPUT_ARGS
          if [[ $GITHUB_EVENT_NAME != pull_request* || $gate_inputs != *[![:space:]]* ]]; then exit 0; fi
          echo "::error::the gate has inputs, but cannot run without the input base; set base: origin/$GITHUB_BASE_REF"
          exit 2
        fi
        # Quotes group words. eval would also expand them, and xargs would remove backslashes.
        piece=$'^[[:space:]]*("([^"]*)"|\'([^\']*)\'|([^"\'[:space:]]+))(.*)'
        args=() word='' rest="$INPUT_ARGS "
        while [[ $rest =~ $piece ]]; do
          word+=${BASH_REMATCH[2]}${BASH_REMATCH[3]}${BASH_REMATCH[4]}
          rest=${BASH_REMATCH[5]}
          if [[ $rest == [[:space:]]* ]]; then args+=("$word"); word=''; fi
        done
        if [[ $rest == *[![:space:]]* ]]; then echo "::error::the arguments have a quote that is not closed"; exit 2; fi
        IFS=$'\n' read -r -d '' -a paths <<< "$INPUT_PATHS" || true
        IFS=$'\n' read -r -d '' -a commands <<< "$INPUT_RENDER" || true
        for command in "${commands[@]}"; do args+=(--render "$command"); done
        gate=(${INPUT_GATE:+--gate "$INPUT_GATE"} ${INPUT_MAX_LOAD:+--max-load "$INPUT_MAX_LOAD"} ${INPUT_MAX_SHIFT:+--max-shift "$INPUT_MAX_SHIFT"})
        if [[ $INPUT_ALLOW_RENDER == true ]]; then args+=(--allow-render); fi
        # A label can hold any character, so the list is JSON, and no label is written to the log, which runs commands.
        if [[ -n $INPUT_LABELS ]]; then
          approvals='(. // [])[] | select(startswith("accept ")) | (ltrimstr("accept ") | gsub("\u0000"; "_")), "\u0000"'
          if ! jq -j "$approvals" <<< "$INPUT_LABELS" > "$RUNNER_TEMP/edsctl-labels" 2> /dev/null; then
            echo "::error::the input labels needs jq, and must be a JSON array of names, as toJSON(github.event.pull_request.labels.*.name) gives"
            exit 2
          fi
          while IFS= read -r -d '' approval; do
            if [[ $approval == ?*:?* && $approval != *'*'* && ${approval%%:*} != *' '* ]]; then
              args+=("--accept=$approval")
            else
              echo "::warning::a label that begins with 'accept' approves nothing unless it has the form 'accept KIND:SUBJECT', without *"
            fi
          done < "$RUNNER_TEMP/edsctl-labels"
        fi
        # The default is a setting of the user, so that the project and its environments can replace it.
        case $OSTYPE in
          darwin*) settings="$HOME/Library/Application Support" ;;
          msys* | cygwin*) settings=$APPDATA ;;
          *) settings=${XDG_CONFIG_HOME:-$HOME/.config} ;;
        esac
        # A project that limits the shift, outside its environments, gets no default.
        in_base() { git show --end-of-options "$INPUT_BASE:$1" 2>/dev/null; }
        project=$({ in_base .edsctl.yaml || in_base .edsctl.yml || true; } | awk '/^[^ #]/ { skip = /^.?environments/ } !skip')
        shift=$(grep -E '^([^#]*[[:space:]{,"'\''])?max-shift["'\'' ]*:' <<< "$project" || true)
        if [[ -z $INPUT_MAX_LOAD$INPUT_MAX_SHIFT$shift && ! -e $settings/edsctl/config.yaml ]]; then
          if [[ $OSTYPE == linux* ]]; then # Jobs may share a home. git and helm keep their settings through the links.
            own=$(mktemp -d)
            for entry in "$settings"/*; do if [[ -e $entry && $entry != */edsctl ]]; then ln -s "$entry" "$own"; fi; done
            export XDG_CONFIG_HOME=$own
            settings=$own
          fi
          mkdir -p "$settings/edsctl"
          trap 'rm -rf "${own:-$settings/edsctl/config.yaml}"' EXIT
          echo 'flags: {max-load: 2}' > "$settings/edsctl/config.yaml"
        fi
        summary="$RUNNER_TEMP/edsctl-diff.md"
        : > "$summary"
        status=0
        "$RUNNER_TEMP/edsctl/edsctl" diff --base "$INPUT_BASE" "${gate[@]}" \
          --output github --output "markdown=$summary" "${args[@]}" -- "${paths[@]}" || status=$?
        cat "$summary" >> "$GITHUB_STEP_SUMMARY"
        exit "$status"
    - name: Validate
      id: validate
      if: ${{ !cancelled() && steps.diff.outcome != 'skipped' }}
      shell: bash
      env:
        INPUT_PATHS: ${{ inputs.paths }}
        INPUT_ARGS: ${{ inputs.args }}
        INPUT_BASE: ${{ inputs.base }}
        INPUT_RENDER: ${{ inputs.render }}
        INPUT_ALLOW_RENDER: ${{ inputs.allow-render }}
      run: |
        # Quotes group words. eval would also expand them, and xargs would remove backslashes.
        piece=$'^[[:space:]]*("([^"]*)"|\'([^\']*)\'|([^"\'[:space:]]+))(.*)'
        args=() word='' rest="$INPUT_ARGS "
        while [[ $rest =~ $piece ]]; do
          word+=${BASH_REMATCH[2]}${BASH_REMATCH[3]}${BASH_REMATCH[4]}
          rest=${BASH_REMATCH[5]}
          if [[ $rest == [[:space:]]* ]]; then args+=("$word"); word=''; fi
        done
        if [[ $rest == *[![:space:]]* ]]; then echo "::error::the arguments have a quote that is not closed"; exit 2; fi
        IFS=$'\n' read -r -d '' -a paths <<< "$INPUT_PATHS" || true
        IFS=$'\n' read -r -d '' -a commands <<< "$INPUT_RENDER" || true
        for command in "${commands[@]}"; do args+=(--render "$command"); done
        # validate reads the settings of the pull request, so it may run only the commands that the base has too.
        if [[ $INPUT_ALLOW_RENDER == true ]]; then args+=("--allow-render${INPUT_BASE:+=$INPUT_BASE}"); fi
        "$RUNNER_TEMP/edsctl/edsctl" validate --output github "${args[@]}" -- "${paths[@]}"
