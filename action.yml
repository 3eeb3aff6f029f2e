name: Faultline
description: Audits or fuzzes the Kafka clusters that a checkout describes, and writes the result to the job summary.

inputs:
  command:
    description: "`audit` or `fuzz`."
    default: audit
  clusters:
    description: One cluster per line, as the directories, files or patterns of its configuration. Without clusters and scenarios, `faultline.yaml` or `faultline.yml` applies.
    default: ""
  scenarios:
    description: One scenario file or project file per line.
    default: ""
  flags:
    description: Further flags. For `fuzz`, they replace the default seeds and `--allow known-bugs`.
    default: ""
  bin:
    description: The path of an installed `sim`. By default the action builds its own version once, and caches it.
    default: ""
  artifact:
    description: The name under which HTML reports and replay files are uploaded. It must be unique within a run.
    default: faultline

runs:
  using: composite
  steps:
    - id: source
      if: inputs.bin == ''
      shell: bash
      working-directory: ${{ github.action_path }}
      env:
        # In a composite action, this context is set only in `env`.
        REF: ${{ github.action_ref }}
      run: |
        # An action is unpacked without .git, so its ref names the build. A local action has no ref, and a nested one
        # can get its caller's. Only the action's own ref names its directory.
        commit=
        if [[ -n $REF && $GITHUB_ACTION_PATH == */"$REF" ]]; then commit=${REF//[^A-Za-z0-9._+-]/-}; fi
        hash=$(find Cargo.toml Cargo.lock models replay scenarios sim -type f -print0 | sort -z | xargs -0 cat | git hash-object --stdin)
        printf 'commit=%s\nhash=%s\n' "$commit" "$hash" >> "$GITHUB_OUTPUT"
    - id: cache
      if: inputs.bin == ''
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/faultline
        key: faultline-${{ runner.os }}-${{ runner.arch }}-${{ steps.source.outputs.hash }}-${{ steps.source.outputs.commit }}
    - if: inputs.bin == '' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      working-directory: ${{ github.action_path }}
      env:
        FAULTLINE_COMMIT: ${{ steps.source.outputs.commit }}
      run: cargo install --locked --path sim --root "$RUNNER_TEMP/faultline"
    # Saved at once, because a job whose audit fails would not save it at its end.
    - if: inputs.bin == '' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/faultline
        key: ${{ steps.cache.outputs.cache-primary-key }}
    - shell: bash
      env:
        INPUT_BIN: ${{ inputs.bin || format('{0}/faultline/bin/sim', runner.temp) }}
        INPUT_COMMAND: ${{ inputs.command }}
        INPUT_CLUSTERS: ${{ inputs.clusters }}
        INPUT_SCENARIOS: ${{ inputs.scenarios }}
        INPUT_FLAGS: ${{ inputs.flags }}
        REPORTS: ${{ runner.temp }}/faultline-reports/${{ inputs.artifact }}
      run: python3 "$GITHUB_ACTION_PATH/sim/action/run.py"
    - if: ${{ !cancelled() }}
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/faultline-reports/${{ inputs.artifact }}
        if-no-files-found: ignore
