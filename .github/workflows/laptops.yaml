name: Laptops

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

jobs:
  macos:
    runs-on: macos-15
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup default 1.100
      - run: rustup component add rustfmt
      - run: cargo xtask test

  # xtask and many tests need Unix, so this job uses the CLI as a new user would.
  windows:
    runs-on: windows-2025
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup default 1.100
      - run: cargo run --locked -- simulate article-ramp
      - name: Explain an HPA of the test cluster
        shell: bash
        timeout-minutes: 5
        run: |
          target/debug/flyball up > up.log &
          until grep 'CPU is at' up.log; do sleep 1; done
          target/debug/flyball explain web --kubeconfig ~/.local/state/flyball/kubeconfig | grep 'CPU is at'
          kill "$!"
