# This workflow is checked with actionlint, but has not run yet. Its jobs on Windows and macOS will be the first runs on those systems.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      release:
        description: Runs every check, and makes the files of a release.
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    name: linux (${{ matrix.checks }})
    strategy:
      fail-fast: false
      matrix:
        # The stages are those of eng/checks.sh. The jobs run in parallel, so there is also time for checks that .ci/run leaves out.
        # A release runs as one job, because scripts/publish.sh needs the results of all checks.
        checks: >-
          ${{ fromJSON(inputs.release && '["--release"]' || '["--stage static", "--stage tests", "--stage long-tests", "--stage packages",
          "--stage clusters", "--stage background", "release-tests wide-sweeps", "native-packages containers"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.release && 300 || 90 }}
    # The checks expect root on Debian 12. They make networks and mounts, and their container engine needs a /tmp that is no overlay.
    container:
      image: node:22-bookworm
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          # The lint and the upgrade tests read earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git config --global --add safe.directory "$GITHUB_WORKSPACE/.git"
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.checks }}
      - run: scripts/publish.sh
        if: ${{ inputs.release }}
      - uses: actions/upload-artifact@v4
        if: ${{ inputs.release }}
        with:
          name: release
          path: artifacts/release
          if-no-files-found: error
      - uses: actions/upload-artifact@v4
        if: ${{ failure() }}
        with:
          name: test-results-${{ strategy.job-index }}
          path: |
            artifacts/tests*
            artifacts/checks

  # These are the commands of docs/operations/systems.md.
  other-systems:
    # These systems are for development only, so a failure there doesn't block a release.
    continue-on-error: ${{ inputs.release == true }}
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet test samples/shop/Tests -c Release
      - run: dotnet test tests/Swim.Core.Tests -c Release --filter 'FullyQualifiedName!~Tidy'
        if: ${{ !cancelled() }}
      - run: dotnet test tests/Swim.Node.Tests -c Release --filter 'Needs!=Linux'
        if: ${{ !cancelled() }}
