//! The project's own commands: `cargo xtask NAME`. One file for each command. They are not part of
//! the product.
#![expect(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "a command prints to the terminal"
)]

mod adapter;
mod assist;
mod bench;
mod browser;
mod chart;
mod conform;
mod dependencies;
mod dist;
mod faults;
mod golang;
mod input_cost;
mod install_source;
mod instructions;
mod macos;
mod node;
mod oracle;
mod panel;
mod production;
mod project;
mod python;
mod realplane;
mod recorder;
mod selection;
mod sim_cost;
mod site;
mod step;
mod sync_cost;
mod test;
mod tidy;
mod tools;

use std::process::ExitCode;

const USAGE: &str = "\
usage: cargo xtask COMMAND

  test                  run the tests that need only Rust, with a fifth of the random cases
  test --full           also clippy, all cases, real servers and a browser; it says what it will install
  test --long           large clusters and more replays, which the other runs leave out
  test STEP...          run only these steps, such as clippy unit
  test -p CRATE [FILTER]  run the tests of one crate, from the same build as the other runs
  gen                   regenerate docs/reference, deploy/crds and deploy/rbac; tests fail if they are outdated
  tidy                  check source rules that clippy does not know, such as dependencies between crates
  conform [DIR]         compare function results with Kubernetes (default: fixtures/vectors)
  conform validate [DIR] compare `flyball validate` with API servers (default: fixtures/cases)
  conform lint [DIR]    check the findings of `flyball lint` (default: fixtures/cases)
  conform oracle FILE   compare the controller with recorded runs of the upstream one
  conform plane         compare the embedded API server with the real kube-apiserver
  conform controllers   compare the workload controllers with the real kube-controller-manager
  conform kubectl       run the kubectl transcripts on the real servers
  conform aggregator    test the metrics server with the real API server and autoscaler
  conform assist        test --assist alongside the upstream autoscaler of Kubernetes 1.37 and 1.31
  conform releases [VERSION...]  test the chart's four modes on the real servers of 1.31 to 1.34 and 1.37
  conform adapter [move|hooks]  compare with the real prometheus-adapter, move from it and back, and test the chart's checks
  conform harm [VERSION] [NUMBER...]  check on the real servers (default: 1.34) that Flyball leaves no workload worse off
  conform scale-down [VERSION] [CASE...]  test managed scale-down alongside the upstream autoscaler (default: 1.34) and Argo CD
  conform scale-down-keda [VERSION] [CASE...]  test it with the real KEDA and the manifests of docs/queue-workers.md
  conform timelines-of VERSION FILE  compare a profile with recorded runs of that release's controller
  conform assist-argocd test --assist with a real Argo CD
  conform protection    test busy-above, the pause and a wake at zero with the real controllers
  conform diagnosis [VERSION] [CAUSE...]  judge explain and doctor on planted causes, with the real KEDA
  conform assist-keda [VERSION] [--manage-scale-down]  measure --assist with the real KEDA, whose first build takes long
  conform assist-http   the same with its HTTP add-on
  conform upgrade [MODE...]  upgrade the chart from the last release and roll it back, under load
  conform soak [--minutes N]  run all features for 90 minutes, and look for leaks and wrong replica counts
  conform saturation    test the Lease and the back-off on an API server without free seats
  conform faults [DIR]  test the controller with failing API servers (default: conformance/faults)
  conform idle-pods     test which pods the real ReplicaSet controller removes, and the stored history
  conform install       run the commands of docs/install.md on the real control plane
  conform install-source  install the CLI with cargo install --git and from the packaged crates
  conform manual        run the commands of the README and the other pages
  conform neighbours    test the files for kube-state-metrics and Argo CD with these programs
  conform native        test the controller on the real API server
  conform scraping      test MetricSources with the real API server and Prometheus
  conform outages       test the controller while the real etcd and API server fail
  oracle [SEED [COUNT]] record new runs of the upstream controller and compare them
  realplane COMMAND     build, up or down: start the real control plane on this machine
  node [COMMAND]        as root: try image and chart on a real kubelet, in an emulated machine
  bench cluster --flyball FILE  compare the controller's CPU time, requests and memory with those of the upstream one
  bench large --flyball FILE  measure both with 5,000 autoscalers, and find the largest number that is on time
  bench pod-metrics     measure how fast workloads scale up on metrics straight from their pods, and through Prometheus
  bench queue-workers [VERSION]  compare interrupted jobs, waiting time and cost of KEDA with and without Flyball
  bench page            write the result into docs/benchmarks.md
  chart                 regenerate deploy/yaml and the chart's copies; tests fail if they are outdated
  dist [ADDRESS]        build the files of a release in dist; ADDRESS is the URL of its archives
  dist image ARCH       build only the binary for an image, for amd64 or arm64
  macos                 check that the CLI compiles for Apple silicon
  site [ADDRESS]        write the web UI that needs no server, and the manual, into target/site; ADDRESS is where it will be hosted
  panel                 build the web UI, check that the committed build is up to date, test it in Chromium
  browser               compare the simulator in WebAssembly with the native one; needs Node
  python                check Python files: linter, format and types
  dependencies          check the licences and sources of what the binary includes, and that no crate is newly there twice
  advisories DIR        look up the crates in a copy of the RustSec database
  recorder              check that an unused recorder costs no instructions
  sync-cost             check that the feature of separate sync periods costs almost no instructions
  sim-cost              check the instruction counts of simulated runs
  input-cost            check that lint and explain take instructions in proportion to their input
  tools                 install the tools for tests into target/tools";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = args.iter().map(String::as_str).collect();
    let result = match words.as_slice() {
        ["test"] | ["test", "--quick"] => test::small(),
        ["test", "--full"] => test::full(),
        ["test", "--long"] => test::long(),
        ["test", "-p", name, rest @ ..] => test::of_crate(name, rest),
        ["test", steps @ ..] => test::only(steps),
        ["gen"] => test::write_reference(),
        ["tidy"] => tidy::run(),
        ["conform", "plane", rest @ ..] => conform::PLANE.run(rest),
        ["conform", "kubectl", rest @ ..] => conform::KUBECTL.run(rest),
        ["conform", "aggregator", rest @ ..] => conform::AGGREGATOR.run(rest),
        ["conform", "install", rest @ ..] => tools::helm().and_then(|_| conform::INSTALL.run(rest)),
        ["conform", "manual", rest @ ..] => tools::helm().and_then(|_| conform::MANUAL.run(rest)),
        ["conform", "assist"] => assist::run(),
        ["conform", "assist-keda", rest @ ..] => assist::with_keda("with_keda.py", "1.37", rest),
        ["conform", "assist-http", rest @ ..] => assist::with_http_add_on(rest),
        ["conform", "assist-argocd", rest @ ..] => assist::with_argo_cd(rest),
        ["conform", "releases", rest @ ..] => assist::releases(rest),
        ["conform", "harm", rest @ ..] => assist::cases("harm.py", rest),
        ["conform", "scale-down", rest @ ..] => assist::cases("scale_down.py", rest),
        ["conform", "diagnosis", rest @ ..] => {
            assist::with_keda("../diagnosis/judge.py", "1.37", rest)
        }
        ["conform", "scale-down-keda", rest @ ..] => {
            assist::with_keda("scale_down_keda.py", "1.34", rest)
        }
        ["conform", "adapter", parts @ ..] => adapter::run(parts),
        ["conform", "upgrade", modes @ ..] => production::upgrade(modes),
        ["conform", "soak", rest @ ..] => production::soak(rest),
        ["conform", "saturation"] => production::saturation(),
        ["conform", "protection"] => assist::protection(),
        ["conform", "install-source"] => install_source::run(),
        ["conform", "neighbours"] => conform::neighbours(),
        ["conform", "native", rest @ ..] => conform::NATIVE.run(rest),
        ["conform", "scraping", rest @ ..] => conform::SCRAPING.run(rest),
        ["conform", "controllers", rest @ ..] => conform::CONTROLLERS.run(rest),
        ["conform", "faults", rest @ ..] => faults::run(rest),
        ["conform", "idle-pods", rest @ ..] => conform::IDLE_PODS.run(rest),
        ["conform", "outages", rest @ ..] => conform::OUTAGES.run(rest),
        ["conform", rest @ ..] => conform::run(rest),
        ["bench", "queue-workers", rest @ ..] => assist::with_keda("queue_bench.py", "1.34", rest),
        ["bench", rest @ ..] => bench::run(rest),
        ["node", rest @ ..] => node::run(rest),
        ["chart"] => chart::run(),
        ["dist", rest @ ..] => dist::run(rest),
        ["macos"] => macos::run(),
        ["site", rest @ ..] => site::run(rest),
        ["panel"] => panel::run(),
        ["browser"] => browser::run(),
        ["python"] => python::run(),
        ["dependencies"] => dependencies::run(),
        ["advisories", database] => dependencies::advisories(database.as_ref()),
        ["sim-cost"] => sim_cost::run(),
        ["input-cost"] => input_cost::run(),
        ["recorder"] => recorder::run(),
        ["sync-cost"] => sync_cost::run(),
        ["oracle", rest @ ..] => oracle::run(rest),
        ["realplane", rest @ ..] => realplane::run(rest),
        ["tools"] => tools::run(),
        [assist::ISOLATED, script, programs, rest @ ..] => {
            assist::in_namespace(script, programs, rest)
        }
        _ => {
            eprintln!("{USAGE}");
            return ExitCode::from(2);
        }
    };
    match result {
        Ok(code) => code,
        Err(error) => {
            eprintln!("xtask: {error:#}");
            ExitCode::FAILURE
        }
    }
}
