# Runs .ci/run, for ci.yml and release.yml.
name: gate

on:
  workflow_call:
    inputs:
      all:
        description: Whether to run every step, however long that takes.
        type: boolean
        required: true
      strict:
        description: Whether a skipped step fails the gate.
        type: boolean
        default: false

permissions:
  contents: read

env:
  # Newer versions add lints, which the gate denies.
  RUSTUP_TOOLCHAIN: "1.95"

jobs:
  gate:
    runs-on: ubuntu-24.04
    # On two slow cores, the standard steps need an hour, and the costly ones up to five more. GitHub allows a job six.
    timeout-minutes: ${{ inputs.all && 360 || 120 }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # `previous_release` builds an earlier commit.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      - uses: Swatinem/rust-cache@v2
        with:
          # Every ref can read the cache of main, and would only evict it by saving its own.
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - name: Keep the record of the costly steps between runs, since a workflow cannot commit it
        uses: actions/cache@v5
        with:
          path: ${{ runner.temp }}/passed
          key: passed-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: passed-
      - name: Run the gate as root, which the tests on network namespaces need
        env:
          CI_RECORD: ${{ runner.temp }}/passed
          NO_SKIPS: ${{ inputs.strict && '1' || '' }}
          ALL: ${{ inputs.all && 'all' || '' }}
        run: |
          sudo git config --system --add safe.directory "$PWD"
          sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/run ${ALL:+"$ALL"}
      - name: Return root's files to the runner, which prunes and saves the cache
        if: always()
        run: sudo chown --recursive "$(id -u):$(id -g)" . "$HOME/.cargo"
