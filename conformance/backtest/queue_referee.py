#!/usr/bin/env python3
"""Judges the advice of `flyball backtest` for queues with a model of single jobs.

For each trace and each kind of worker, the model records a day in a real Prometheus. Then it runs with Flyball's patch,
the same trace, and other random jobs.
"""

import argparse
import csv
import itertools
import json
import math
import os
import random
import statistics
import subprocess
import tempfile
from bisect import bisect_right
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from pathlib import Path

from history import Json
from measure import prometheus
from single_jobs import LATE_SHARE, SYNC_SECONDS, Jobs, Pods, Run, Settings

START = 1_772_323_200
WAIT_SECONDS = 60
MEAN_PODS = 8
"""The pods that the mean of a trace keeps busy."""


@dataclass(frozen=True)
class Worker:
    name: str
    pods: Pods
    job_seconds: float
    length: Callable[[random.Random], float]
    """The length of a job, with a mean of 1."""
    settings: Settings
    trigger: Json
    target_field: str
    metric: str
    has_own_counters: bool = False


WORKERS = [
    Worker(
        "sqs",
        Pods(slots=1, start_seconds=21, counts_running=True),
        job_seconds=20,
        length=lambda dice: dice.lognormvariate(-0.125, 0.5),
        settings=Settings(threshold=5, minimum=1, maximum=10),
        trigger={"type": "aws-sqs-queue", "metadata": {"queueURL": "jobs", "awsRegion": "x"}},
        target_field="queueLength",
        metric="s0-aws-sqs-jobs",
    ),
    Worker(
        "in-flight",
        Pods(slots=4, start_seconds=46, counts_running=True),
        job_seconds=45,
        length=lambda dice: dice.expovariate(1),
        settings=Settings(threshold=2, minimum=2, maximum=60),
        trigger={"type": "prometheus", "metadata": {"serverAddress": "p", "query": "sum(requests_in_flight)"}},
        target_field="threshold",
        metric="s0-prometheus",
        has_own_counters=True,
    ),
    Worker(
        "rabbitmq",
        Pods(slots=1, start_seconds=11, counts_running=False),
        job_seconds=15,
        length=lambda dice: dice.expovariate(1),
        settings=Settings(threshold=20, minimum=1, maximum=40),
        trigger={"type": "rabbitmq", "metadata": {"host": "amqp://mq", "queueName": "jobs", "mode": "QueueLength"}},
        target_field="value",
        metric="s0-rabbitmq-jobs",
    ),
    Worker(
        "redis",
        Pods(slots=2, start_seconds=31, counts_running=False),
        job_seconds=60,
        length=lambda dice: dice.uniform(0.5, 1.5),
        settings=Settings(threshold=5, minimum=0, maximum=12),
        trigger={"type": "redis", "metadata": {"address": "redis:6379", "listName": "jobs"}},
        target_field="listLength",
        metric="s0-redis-jobs",
    ),
]


@dataclass(frozen=True)
class Case:
    name: str
    worker: Worker
    busy_pods: list[tuple[int, float]]
    """From each of these seconds on."""
    seconds: int

    def jobs(self, seed: str) -> Jobs:
        dice = random.Random(self.name + seed)
        ends = [at for at, _ in self.busy_pods[1:]] + [self.seconds]
        arrivals = []

        for (start, pods), end in zip(self.busy_pods, ends, strict=True):
            rate = pods * self.worker.pods.slots / self.worker.job_seconds
            at = float(start)
            while rate > 0 and (at := at + dice.expovariate(rate)) < end:
                arrivals.append(at)

        lengths = [self.worker.job_seconds * self.worker.length(dice) for _ in arrivals]
        return Jobs(arrivals, lengths, self.seconds)

    def run(self, jobs: Jobs, settings: Settings, gives_up: bool = False) -> Run:
        first_pods = min(max(math.ceil(self.busy_pods[0][1]), 1), self.worker.settings.maximum)
        return Run(jobs, self.worker.pods, settings, WAIT_SECONDS, first_pods).play(gives_up)


@dataclass
class Result:
    counts_running: bool
    fits: bool
    is_met: bool = False
    cost_error: float | None = None
    extra_cost: float | None = None


def busy_pods(trace: Path, first_day: int, seconds: int) -> list[tuple[int, float]]:
    with trace.open() as file:
        rows = [(int(row["time"]) - first_day * 86400, float(row["value"])) for row in csv.DictReader(file)]

    rows = [(at, value) for at, value in rows if 0 <= at < seconds]
    mean = statistics.mean(value for _, value in rows)
    return [(at, value * MEAN_PODS / mean) for at, value in rows]


def manifests(case: Case, mistake: str | None) -> list[Json]:
    worker = case.worker
    probe = {"tcpSocket": {"port": 1}, "initialDelaySeconds": worker.pods.start_seconds - 1, "periodSeconds": 1}
    pod = {"terminationGracePeriodSeconds": 900, "containers": [{"name": "a", "image": "a", "readinessProbe": probe}]}
    labels = {"app": case.name}
    workload = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}

    counter = "jobs_total" if worker.has_own_counters else f'jobs_total{{queue="{case.name}"}}'
    annotations = {"flyball.dev/finished-jobs": counter, "flyball.dev/acceptable-wait": f"{WAIT_SECONDS}s"}
    if mistake != "slots":
        annotations["flyball.dev/jobs-per-pod"] = str(worker.pods.slots)
    if mistake == "kind":
        annotations["flyball.dev/metric-kind"] = "waiting" if worker.pods.counts_running else "waiting+running"

    metadata = worker.trigger["metadata"] | {worker.target_field: str(worker.settings.threshold)}
    spec = {"scaleTargetRef": {"name": case.name}, "triggers": [worker.trigger | {"metadata": metadata}]}
    bounds = {"minReplicaCount": worker.settings.minimum, "maxReplicaCount": worker.settings.maximum}
    named = {"name": case.name, "annotations": annotations}
    return [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": case.name}, "spec": workload},
        {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": named, "spec": spec | bounds},
    ]


def samples(case: Case, run: Run, scrape: int) -> Iterator[str]:
    """The syncs, the scrapes of kube-state-metrics and those of the counter all come at different times."""
    dice = random.Random(case.name)
    hpa = f'namespace="default",horizontalpodautoscaler="keda-hpa-{case.name}"'
    metric = f'{hpa},metric_name="{case.worker.metric}",metric_target_type="average"'
    deployment = f'namespace="default",deployment="{case.name}"'
    shift = START + dice.randrange(SYNC_SECONDS)

    for at in range(SYNC_SECONDS + dice.randrange(1, SYNC_SECONDS), case.seconds, scrape):
        sync = run.syncs[at // SYNC_SECONDS - 1]
        yield f"kube_horizontalpodautoscaler_status_desired_replicas{{{hpa}}} {sync.desired} {shift + at}"
        yield f"kube_horizontalpodautoscaler_status_current_replicas{{{hpa}}} {sync.found} {shift + at}"
        yield f"kube_deployment_status_replicas{{{deployment}}} {sync.desired} {shift + at}"
        yield f"kube_deployment_status_replicas_ready{{{deployment}}} {min(sync.ready, sync.desired)} {shift + at}"

        average = math.ceil(sync.metric * 1000 / sync.found) / 1000 if sync.found else 0
        yield f"kube_horizontalpodautoscaler_status_target_metric{{{metric}}} {average} {shift + at}"

    counters = [(f'queue="{case.name}"', 0.0, float(case.seconds), run.all_pods)]
    if case.worker.has_own_counters:
        names = map("".join, itertools.product("bcdfghjk", repeat=5))
        counters = [
            (f'namespace="default",pod="{case.name}-bcdf4-{name}"', max(pod.ready, 0), pod.end(case.seconds), [pod])
            for name, pod in zip(names, run.all_pods, strict=False)
        ]

    for labels, start, end, pods in counters:
        finishes = sorted(at for pod in pods for at in pod.finishes)
        for at in range(int(start) + dice.randrange(scrape), int(end), scrape):
            yield f"jobs_total{{{labels}}} {bisect_right(finishes, at)} {shift + at}"


def record(cases: list[Case], args: argparse.Namespace, folder: Path) -> None:
    with (folder / "samples").open("w") as file:
        for case in cases:
            run = case.run(case.jobs("recorded"), case.worker.settings)
            file.writelines(f"{line}\n" for line in samples(case, run, args.scrape))
        file.write("# EOF\n")

    blocks = ["tsdb", "create-blocks-from", "--quiet", "--max-block-duration=1000h", "openmetrics"]
    subprocess.run([args.promtool, *blocks, folder / "samples", folder / "data"], check=True)


def backtest(cases: list[Case], args: argparse.Namespace, folder: Path) -> dict[str, Json]:
    file = folder / "manifests.yaml"
    file.write_text("\n---\n".join(json.dumps(one) for case in cases for one in manifests(case, args.mistake)))

    with prometheus(args.prometheus, folder) as url:
        until = datetime.fromtimestamp(START + args.hours * 3600, UTC)
        time = [f"--since={args.hours}h", f"--until={until:%Y-%m-%dT%H:%M:%SZ}"]
        command = [args.flyball, "backtest", "-f", file, f"--prometheus={url}", *time, "--queries=1", "-ojson"]
        before = os.times()
        report = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
        after = os.times()

    seconds = after.children_user + after.children_system - before.children_user - before.children_system
    print(f"flyball backtest took {seconds / len(cases):.1f} CPU seconds for each queue")
    return {row["name"]: row for row in report["autoscalers"]}


def patched(worker: Worker, patch: Json | list[Json] | None) -> Settings:
    today = worker.settings
    if isinstance(patch, list):
        # A JSON patch. The manifest has no `advanced`, so only the threshold is below a field of the spec.
        spec = {operation["path"].split("/")[-1]: operation["value"] for operation in patch}
    else:
        spec = patch["spec"] if patch else {}

    metadata = spec["triggers"][0]["metadata"] if "triggers" in spec else spec
    behavior = spec.get("advanced", {}).get("horizontalPodAutoscalerConfig", {}).get("behavior", {})
    policies = behavior.get("scaleUp", {}).get("policies", [])

    return Settings(
        threshold=float(metadata.get(worker.target_field, today.threshold)),
        minimum=spec.get("minReplicaCount", today.minimum),
        maximum=spec.get("maxReplicaCount", today.maximum),
        down_window=behavior.get("scaleDown", {}).get("stabilizationWindowSeconds"),
        up_percent=next((policy["value"] for policy in policies if policy["type"] == "Percent"), None),
    )


def cheapest_pod_hours(case: Case, jobs: Jobs) -> float:
    """Tries a grid of the same fields that Flyball may change, each with the highest threshold that meets the wait."""
    today = case.worker.settings
    peak = math.ceil(max(pods for _, pods in case.busy_pods))
    maximums = {max(today.maximum, pods) for pods in (peak, 2 * peak)}
    minimums = {max(today.minimum, pods) for pods in (1, MEAN_PODS // 2, MEAN_PODS, MEAN_PODS * 5 // 4)}
    thresholds = [1, 2, 3, 4, 5, 6, 8, 10, 15, 20]

    costs = []
    for maximum, minimum, window in itertools.product(sorted(maximums), sorted(minimums), (60, 120, 300, 900)):
        settings = Settings(1, minimum, maximum, window, up_percent=900)
        low, high = 0, len(thresholds)

        while low < high:
            middle = (low + high) // 2
            run = case.run(jobs, replace(settings, threshold=thresholds[middle]), gives_up=True)
            if run.late_share() <= LATE_SHARE:
                costs.append(run.pod_hours())
                low = middle + 1
            else:
                high = middle
    return min(costs, default=math.inf)


def judge(case: Case, row: Json, finds_cheapest: bool) -> Result:
    result = Result(case.worker.pods.counts_running, fits=row["outcome"] in ("change", "keep"))
    fit = row["fit"] or {}
    seconds = row.get("queue", {}).get("job_seconds")
    line = f"{case.name:28} fit {fit.get('agreeing_percent')}% {fit.get('pod_hours_percent')}%, job {seconds} s"
    if not result.fits:
        print(f"{line}: {row['summary'][:100]}")
        return result

    jobs = case.jobs("judged")
    run = case.run(jobs, patched(case.worker, row["patch"]))
    promise = row["changed"] or row["today"]
    result.is_met = run.late_share() <= LATE_SHARE
    result.cost_error = promise["pod_hours"] / run.pod_hours() - 1

    line += f", cost error {result.cost_error:+.0%}"
    line += f", late {run.late_share():.1%} (promised {promise['waits']['late_percent']:.1f}%)"
    if finds_cheapest:
        result.extra_cost = run.pod_hours() / min(cheapest_pod_hours(case, jobs), run.pod_hours()) - 1
        line += f", {result.extra_cost:.0%} above the cheapest"

    print(f"{line}: {row['summary']}", flush=True)
    return result


def summarize(title: str, results: list[Result]) -> None:
    errors = [abs(one.cost_error) for one in results if one.cost_error is not None]
    extras = [one.extra_cost for one in results if one.extra_cost is not None and one.is_met]

    print(f"{title}: {len(results)} cases, {len(errors)} fit, {sum(one.is_met for one in results)} meet the wait")
    if errors:
        print(f"  error of the pod-hours: median {statistics.median(errors):.1%}, worst {max(errors):.1%}")
    if extras:
        near = sum(extra <= 0.1 for extra in extras)
        print(f"  above the cheapest: median {statistics.median(extras):.1%}, worst {max(extras):.1%}")
        print(f"  at most 10% above the cheapest: {near} of the {len(extras)} that meet the wait")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("traces", nargs="+", type=Path, help="CSV files with the columns time (seconds) and value")
    parser.add_argument("--first-day", type=int, default=2, help="the days of each trace that are left out")
    parser.add_argument("--hours", type=int, default=24)
    parser.add_argument("--scrape", type=int, default=30, help="the seconds between two samples")
    parser.add_argument("--worker", action="append", choices=[worker.name for worker in WORKERS])
    parser.add_argument("--cheapest", action="store_true", help="also search the model's own cheapest settings")
    parser.add_argument("--mistake", choices=["kind", "slots"], help="tell Flyball something wrong about the workers")
    parser.add_argument("--flyball", default="target/release/flyball")
    parser.add_argument("--prometheus", default="target/tools/bin/prometheus")
    parser.add_argument("--promtool", default="target/tools/bin/promtool")
    args = parser.parse_args()

    seconds = args.hours * 3600
    cases = [
        Case(f"{worker.name}-{trace.stem}", worker, busy_pods(trace, args.first_day, seconds), seconds)
        for worker in WORKERS
        for trace in args.traces
        if not args.worker or worker.name in args.worker
    ]

    with tempfile.TemporaryDirectory() as name:
        record(cases, args, Path(name))
        rows = backtest(cases, args, Path(name))

    results = [judge(case, rows[case.name], args.cheapest) for case in cases]
    summarize("with running jobs", [one for one in results if one.counts_running])
    summarize("only waiting jobs", [one for one in results if not one.counts_running])
    summarize("all", results)


if __name__ == "__main__":
    main()
