//! The lists of commands.

/// It fits a terminal of 80 columns and 24 lines.
pub(crate) const EVERYDAY: &str = "\
usage: cargo xtask COMMAND

  test                    run the tests that need only Rust
  test STEP...            run only these steps, such as clippy unit
  test -p CRATE [FILTER]  run the tests of one crate
  test --full             run what continuous integration runs; installs tools
  test --long[=PART]      run the slow steps; they build Kubernetes

  suite --list            list the cases with real servers, KEDA and Argo CD
  suite NAME...           run some of them; suite --help has the flags

  gen                     regenerate docs/reference, deploy/crds and deploy/rbac
  chart                   regenerate deploy/yaml and the chart's copies
  panel                   build the web UI, and test it in Chromium
  tidy                    check source rules that clippy does not know
  python                  check Python files: linter, format and types
  tools                   install the tools for tests into target/tools

  help                    also list comparisons, benchmarks and release commands";

pub(crate) const OTHERS: &str = "\
Comparisons with Kubernetes:
  conform [DIR]         compare function results with Kubernetes (default: fixtures/vectors)
  conform validate [DIR] compare `flyball validate` with API servers (default: fixtures/cases)
  conform lint [DIR]    check the findings of `flyball lint` (default: fixtures/cases)
  conform oracle FILE   compare the controller with recorded runs of the upstream one
  conform plane         compare the embedded API server with the real kube-apiserver
  conform controllers   compare the workload controllers with the real kube-controller-manager
  conform kubectl       run the kubectl transcripts on the real servers
  conform aggregator    test the metrics server with the real API server and autoscaler
  conform timelines-of VERSION FILE  compare a profile with recorded runs of that release's controller
  conform faults [DIR]  test the controller with failing API servers (default: conformance/faults)
  conform idle-pods     measure which pods the real ReplicaSet controller removes
  conform install       run the chart's pods in an empty root directory, on the real control plane
  conform install-source  install the CLI with cargo install --git and from the packaged crates
  conform manual        run the commands of the README and the other pages
  conform neighbours    test the files for kube-state-metrics and Argo CD with these programs
  conform native        test the controller on the real API server
  conform scraping      test MetricSources with the real API server and Prometheus
  conform outages       test the controller while the real etcd and API server fail
  oracle [SEED [COUNT]] record new runs of the upstream controller and compare them
  oracle record         record the upstream controller for the tests of backtest and timeline
  realplane COMMAND     build, up, down or run: start the real control plane on this machine
  node [COMMAND]        as root: try image and chart on a real kubelet, in an emulated machine

Benchmarks and costs:
  bench cluster --flyball FILE  compare the controller's CPU time, requests and memory with those of the upstream one
  bench large --flyball FILE  measure both with 10,000 autoscalers
  bench assist --flyball FILE  measure assist mode with 1,000 ScaledObjects, of which 200 are above zero
  bench pod-metrics     measure how fast workloads scale up on metrics straight from their pods, and through Prometheus
  bench page            write the result into xtask/BENCHMARKS.md
  recorder              check that an unused recorder costs no instructions
  sync-cost             check that the feature of separate sync periods costs almost no instructions
  sim-cost              check the instruction counts of simulated runs
  input-cost            check that lint and explain take instructions in proportion to their input

Releases and other platforms:
  dist [ADDRESS]        build the files of a release in dist; ADDRESS is the URL of its archives
  dist run [SYSTEM...]  as root: run the binary of each archive, with Wine and qemu-user
  dist image ARCH       build only the binary for an image, for amd64 or arm64
  dist macos            build only the binary for Apple silicon, on a Mac
  release check TAG     check that a tag fits the version; the release workflow runs the other steps
  platforms             check that the CLI compiles for Windows and Apple silicon
  site [ADDRESS]        write the web UI that needs no server, and the manual, into target/site; ADDRESS is where it will be hosted
  browser               compare the simulator in WebAssembly with the native one; needs Node
  dependencies          check the licences and sources of what the binary includes, and that no crate is newly there twice
  advisories DIR        look up the crates in a copy of the RustSec database

Other names for parts of the suite:
  conform adapter, assist, assist-argocd, assist-http, assist-keda, diagnosis, harm, protection, releases, saturation,
  scale-down, scale-down-keda, soak, upgrade; bench queue-workers";
