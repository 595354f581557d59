#!/usr/bin/env python3
"""Asks `flyball timeline` and `flyball backtest` about one night, as each monitoring stack records it by default.

An answer must have each fact of the night, or name a series that the stack really drops. A store with two clusters must
be refused, and give the right night with the flag that the message names. The lists only cover the series that Flyball reads.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field

import decisions
import history
import scraping
from history import HPA, Labels
from night import CPU, FACTS, SECONDS, Night

COUNTS = f"{HPA}(spec_m.._replicas|status_.*_replicas)|kube_deployment_(spec_replicas|.*_available|.*_updated)"
BASICS = f"{COUNTS}|container_.*|kube_pod_status_phase|.*_waiting_reason"
MANAGED = f"{BASICS}|.*_owner|kube_pod_container_.*"
OPERATOR = {"job": "kube-state-metrics", "container": "kube-state-metrics", "pod": "state-0", "endpoint": "http"}
GOOGLE = {"cluster": "prod", "location": "europe-west1", "project_id": "shop"}


@dataclass
class Stack:
    name: str
    kept: str = ".*"
    interval: int = 30
    # The labels of all series, and those that the series of kube-state-metrics get unless they have their own.
    labels: Labels = field(default_factory=dict)
    target: Labels = field(default_factory=dict)
    cpu_paths: tuple[str, ...] = ("/metrics/cadvisor",)
    honours_timestamps: bool = True
    # A second cluster in the same store, whose pods restart all night.
    neighbour: Stack | None = None

    # What the answers must say.
    is_whole: bool = True
    unknown: tuple[str, ...] = ()
    refusal: str = ""
    choice: str = ""

    def keeps(self, series: str) -> bool:
        return bool(re.fullmatch(self.kept, series))


def with_staging(name: str, label: str, own: str, kept: str = ".*") -> Stack:
    staging = Stack(name, kept, 60, {label: "staging"})
    refusal = f"staging.* --cluster-label {label}="
    return Stack(name, interval=60, labels={label: own}, neighbour=staging, refusal=refusal, choice=f"{label}={own}")


STACKS = [
    Stack("kube-prometheus-stack", target=OPERATOR),
    Stack("prometheus-chart", interval=60, target={"job": "kubernetes-service-endpoints", "helm_sh_chart": "state"}),
    Stack("google-example", "(?!kube_replicaset_).*", labels=GOOGLE),
    Stack("amazon-accelerator", interval=60, labels={"cluster": "prod", "region": "eu-west-1"}),
    Stack("openshift", "(?!.*_created).*", 60, {"prometheus": "openshift-monitoring/k8s"}, OPERATOR),
    Stack("victoria", target=OPERATOR, cpu_paths=("/metrics/cadvisor", "/metrics/resource"), honours_timestamps=False),
    Stack("grafana", f"{MANAGED}|kube_replicaset_.*|kube_pod_status_ready", 60, {"cluster": "prod"}, is_whole=False),
    Stack("azure", f"{MANAGED}|kube_pod_created|.*_replicas_ready", labels={"cluster": "prod"}, is_whole=False),
    Stack(
        "gke-package",
        f"{BASICS}|{HPA}(spec_target_metric|status_condition)|.*_unschedulable",
        labels=GOOGLE,
        is_whole=False,
        unknown=("cpu", "restart"),
    ),
    Stack("opentelemetry", "container_.*", refusal="scrape kube-state-metrics"),
    with_staging("two-clusters", "cluster", "prod"),
    with_staging("two-environments", "env", "prod"),
    with_staging("staging-without-hpa", "env", "prod", f"(?!{HPA}).*"),
    with_staging("local-without-label", "cluster", ""),
]


def lines(night: Night, stack: Stack, is_neighbour: bool = False) -> Iterator[str]:
    """The label `store` keeps the stacks apart, so that one server has them all."""
    labels = stack.labels | {"store": stack.name}
    start = history.END - SECONDS

    for at in range(4, SECONDS, stack.interval):
        kept = (sample for sample in night.state(at, is_crashing=is_neighbour) if stack.keeps(sample[0]))
        yield from scraping.open_metrics(kept, start + at, **stack.target, **labels)

    for index, path in enumerate(stack.cpu_paths):
        for scraped, measured, samples in night.usage(stack.interval, 11 * index):
            at = measured if stack.honours_timestamps else scraped
            yield from scraping.open_metrics(samples, start + at, metrics_path=path, **labels)

    if stack.neighbour:
        yield from lines(night, stack.neighbour, is_neighbour=True)


def timeline_faults(stack: Stack, text: str) -> Iterator[str]:
    named = set(re.findall(r"\b(?:kube|container)_\w+", text))
    yield from (f"{series} is called missing" for series in named if stack.keeps(series))
    if bool(named) == stack.is_whole:
        yield f"it names {len(named)} missing series"

    for fact, (pattern, series) in FACTS.items():
        is_shown = bool(re.search(pattern, text))
        if is_shown == (fact in stack.unknown) or not (is_shown or series in named):
            yield f"the fact '{fact}' is wrong"

    is_computed = "cpu" not in stack.unknown and not stack.keeps(FACTS["cpu"][1])
    if ("are computed" in text) != is_computed:
        yield "it is wrong about where CPU comes from"
    if re.search("not ready|another writer|failed", text.splitlines()[1]) or text.count("pod template") > 1:
        yield "it has a fact that the night has not"


def backtest_faults(stack: Stack, text: str) -> Iterator[str]:
    report = json.loads(text)
    yield from (f"{one['series']} is called missing" for one in report["missing"] if stack.keeps(one["series"]))

    (row,) = report["autoscalers"]
    if not row["today"]:
        yield f"the replay does not fit: {row['fit']}"
    if ("hides shorter peaks" in str(row["notes"])) == stack.honours_timestamps:
        yield f"{CPU} is read in the wrong way"


def passes(args: argparse.Namespace, stack: Stack, servers: list[str], manifests: str) -> bool:
    _, prometheus = servers
    since, until = (time.strftime("%FT%TZ", time.gmtime(at)) for at in (history.END - SECONDS + 600, history.END))
    flags = [f"--since={since}", f"--until={until}", f"--cluster-label=store={stack.name}"]
    faults: list[str] = []

    def ask(*words: str) -> subprocess.CompletedProcess[str]:
        with tempfile.TemporaryDirectory() as home:
            command = [args.flyball, *words, *flags]
            return subprocess.run(
                command, input=manifests, env={"HOME": home}, capture_output=True, text=True, check=False
            )

    for command, faults_of in [
        (["timeline", "hpa/web", *servers], timeline_faults),
        (["backtest", "-f-", "--search-time=0s", "-ojson", prometheus], backtest_faults),
    ]:
        done = ask(*command)
        if stack.refusal and not (done.returncode == 5 and re.search(stack.refusal, done.stderr)):
            faults.append(f"{command[0]} is not refused: {done.stderr}")

        if stack.choice:
            done = ask(*command, f"--cluster-label={stack.choice}")
        if stack.choice or not stack.refusal:
            found = [done.stderr] if done.returncode else list(faults_of(stack, done.stdout))
            faults += [f"{command[0]}: {fault}" for fault in found]
        if args.verbose:
            print(done.stdout, done.stderr)

    print(f"{stack.name}: {'; '.join(faults) or 'right'}", flush=True)
    return not faults


def main() -> None:
    parser = scraping.command_line(__doc__, "target/debug/flyball")
    parser.add_argument("names", nargs="*", help="only these stacks")
    parser.add_argument("--victoria-metrics", action="store_true", help="use that server, and not Prometheus")
    parser.add_argument("--verbose", action="store_true", help="print the answers")
    args = parser.parse_args()

    by_name = {stack.name: stack for stack in STACKS}
    stacks = [by_name[name] for name in args.names or by_name]
    night = Night(decisions.controller(args.oracle))
    samples = (line for stack in stacks for line in lines(night, stack))

    store = scraping.in_victoria_metrics if args.victoria_metrics else scraping.in_prometheus
    with scraping.servers(args, {"web": night.spec}, samples, store) as servers:
        results = [passes(args, stack, servers, night.manifests()) for stack in stacks]
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
