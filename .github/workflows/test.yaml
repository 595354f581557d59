name: Test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      flag:
        description: The flag of `cargo xtask test`, if it is not --full.
        type: string

permissions:
  contents: read

concurrency:
  # A release calls this workflow once for each flag, and those calls must not cancel each other.
  group: test-${{ github.workflow }}${{ inputs.flag }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      # The tests install Debian's packages as root.
      image: rust:1.100-bookworm
      # They also make user, mount and network namespaces, which Docker and Ubuntu's AppArmor
      # allow only with privileges. The init process reaps the servers that they kill.
      options: --privileged --init
      volumes:
        - /usr/local/lib/android:/unused/android
        - /usr/share/dotnet:/unused/dotnet
    steps:
      - name: Free disk space for the builds of Flyball and Kubernetes
        run: find /unused -mindepth 2 -delete
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The upgrade test builds the last release from its commit.
          fetch-depth: 0
      - name: Let root use the clone, whose folder belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - name: Install Python, because Debian's is too old
        run: |
          micromamba create --yes --channel conda-forge --prefix /opt/python "python=$(cat .python-version)"
          echo /opt/python/bin >> "$GITHUB_PATH"
      - run: cargo xtask test "$FLAG"
        env:
          FLAG: ${{ inputs.flag || '--full' }}
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs${{ inputs.flag }}-${{ github.run_attempt }}
          path: |
            target/xtask-logs
            target/screenshots
