# All of `cargo xtask test --long`, in parts, because GitHub ends a job after six hours.
name: Long

on:
  workflow_call:

permissions:
  contents: read

jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        # A test in xtask/src/test.rs fails if a part is missing here.
        part: [computations, servers, suite]
    uses: ./.github/workflows/test.yaml
    with:
      flag: --long=${{ matrix.part }}
