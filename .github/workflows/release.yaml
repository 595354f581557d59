# xtask/README.md describes a release, and the settings that the repository needs for it.
name: Release

on:
  push:
    tags: [v*]

permissions:
  contents: read

env:
  REGISTRY: ${{ vars.REGISTRY }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      pages: read
    outputs:
      site: ${{ steps.pages.outputs.site }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: cargo xtask release check "$GITHUB_REF_NAME"
      - name: Check that the repository has the variable REGISTRY
        run: test -n "$REGISTRY"
      - name: Find the site's address (GitHub Pages must be turned on)
        id: pages
        run: gh api "repos/$GITHUB_REPOSITORY/pages" --jq '"site=" + .html_url' >> "$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}

  test:
    needs: check
    uses: ./.github/workflows/test.yaml

  long:
    needs: check
    uses: ./.github/workflows/long.yaml

  laptops:
    needs: check
    uses: ./.github/workflows/laptops.yaml

  macos:
    needs: check
    runs-on: macos-15
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup default 1.100
      - run: cargo xtask dist macos
      - run: dist/darwin/flyball simulate article-ramp
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: macos
          path: dist/darwin/flyball

  build:
    needs: [check, macos]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      # The image's binaries contain this C library, like those that the Dockerfile builds.
      image: rust:1.100-bookworm
      # `dist run` makes namespaces.
      options: --privileged
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: macos
          path: target/macos
      - run: cargo xtask release build target/macos/flyball
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - name: Install Python, because Debian's is too old
        run: |
          micromamba create --yes --channel conda-forge --prefix /opt/python "python=$(cat .python-version)"
          echo /opt/python/bin >> "$GITHUB_PATH"
      - run: cargo xtask dist run
      - run: cargo xtask site "$SITE"
        env:
          SITE: ${{ needs.check.outputs.site }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: dist
          path: dist
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: target/site
          retention-days: 7

  # This job may write, so it compiles only xtask, and uses the runner's Buildah, Helm and gh.
  publish:
    needs: [test, long, laptops, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write # the release
      packages: write # the image and the chart
      attestations: write
      id-token: write # the signatures of the attestations
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: dist
          path: dist
      - name: Log in to the registry (Buildah and Helm read Docker's credentials)
        run: docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - id: push
        run: cargo xtask release push >> "$GITHUB_OUTPUT"
      - name: Attest the image
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.push.outputs.image }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
          # The record would need one more permission.
          create-storage-record: false
      - name: Attest the archives and the chart
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-checksums: dist/SHA256SUMS
      - run: cargo xtask release create
        env:
          GH_TOKEN: ${{ github.token }}

  site:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
