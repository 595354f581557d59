# Copy this file and flyball-pull-request.sh to .github/workflows of your GitOps repository.
# docs/pull-request.md of Flyball describes the secret and the variables.
name: Flyball

on:
  schedule:
    - cron: 23 5 * * 2
  workflow_dispatch:

permissions: {}

concurrency: flyball

jobs:
  advise:
    # The runner must reach the cluster's API server.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      pull-requests: write
    steps:
      - name: Build Flyball
        env:
          SOURCE: ${{ vars.FLYBALL_GIT_URL }}
          COMMIT: ${{ vars.FLYBALL_COMMIT }}
        run: |
          rustup default 1.100
          cargo install --locked --git "$SOURCE" --rev "$COMMIT" flyball
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Open or update the pull request
        env:
          GH_TOKEN: ${{ github.token }}
          KUBECONFIG: ${{ runner.temp }}/kubeconfig
          KUBECONFIG_TEXT: ${{ secrets.FLYBALL_KUBECONFIG }}
        run: |
          (umask 077 && printenv KUBECONFIG_TEXT > "$KUBECONFIG")
          gh auth setup-git
          sh .github/workflows/flyball-pull-request.sh -A --write
