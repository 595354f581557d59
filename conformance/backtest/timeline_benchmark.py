#!/usr/bin/env python3
"""Measures `flyball timeline` for workloads that the upstream controller has scaled with a noisy daily wave.

Each has a rollout at half time. With --autoscalers, each HPA has its own series, but they share ten workloads and their
pods. Prometheus keeps no results, so it reads those again for each.
"""

import itertools
import re
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator

import decisions
import history
import scraping
from measure import SPEC

LOAD = {"low": 3, "high": 22, "period": 86_400}
MAXIMUM = 50
WORKLOADS = 10
ROLLOUT_SECONDS = 360
# The first hour lets the workloads settle, and is not asked about.
SETTLING_SECONDS = 3600
# A child's peak memory begins at that of its parent, so the command is started by a small process.
MEASURE = """
import os, sys
_, status, usage = os.wait4(os.spawnvp(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), 0)
print(usage.ru_maxrss, "KiB", file=sys.stderr)
sys.exit(status != 0)
"""


def of_workload(sync: history.Sync, rolled_out: float) -> dict[str, int]:
    """`rolled_out` is between 0 and 1 during the rollout, which has a quarter more pods and a quarter fewer ready ones."""
    replicas = sync.status["desiredReplicas"] or sync.status["currentReplicas"]
    is_rolling = 0 < rolled_out < 1
    quarter = replicas // 4 if is_rolling else 0
    return {
        "spec_replicas": replicas,
        "status_replicas": replicas + quarter,
        "status_replicas_ready": sync.ready - quarter,
        "status_replicas_updated": int(replicas * rolled_out) if is_rolling else replicas,
    }


def of_pod(past: history.Past, pod: history.Pod, at: int) -> Iterator[scraping.Sample]:
    labels = {"pod": f"{past.case['name']}-{pod.name}"}
    present = "Pending" if at < pod.created + 10 else "Running"
    for phase in ("Pending", "Running", "Failed"):
        yield "kube_pod_status_phase", labels | {"phase": phase}, int(phase == present)

    app = labels | {"container": "app"}
    yield "kube_pod_container_status_restarts_total", app, 0
    yield "kube_pod_container_resource_requests", app | {"resource": "cpu"}, 1
    yield "kube_pod_container_resource_limits", app | {"resource": "cpu"}, 2
    yield "kube_pod_container_resource_limits", app | {"resource": "memory"}, 2 * history.MEMORY
    yield "container_cpu_usage_seconds_total", app, round(past.cpu(pod, at), 3)
    yield "container_memory_working_set_bytes", app, history.MEMORY


def lines(past: history.Past, aliases: list[str], seconds: int) -> Iterator[str]:
    """`aliases` are the names of further HPAs with the same past."""
    for at in range(4, seconds, 30):
        sync = past.syncs[at // history.PERIOD]
        workload = of_workload(sync, (at - seconds / 2) / ROLLOUT_SECONDS)

        samples = list(scraping.scrape(past.case["name"], sync.spec, sync.status, workload))
        for alias in aliases:
            samples += scraping.scrape(alias, sync.spec, sync.status, {})
        for pod in past.pods:
            samples += of_pod(past, pod, at) if pod.created <= at < pod.gone else []
        yield from scraping.open_metrics(samples, history.END - seconds + at)


def play(name: str, maximum: int, hours: int, controller: decisions.Controller) -> history.Past:
    case = {"name": name, "load": LOAD, "spec": SPEC | {"maxReplicas": maximum}}
    return history.play(case, SETTLING_SECONDS + hours * 3600, controller)


def main() -> None:
    parser = scraping.command_line(__doc__, "target/release/flyball")
    parser.add_argument("--hours", type=int, default=168)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--max", type=int, default=MAXIMUM, help="maxReplicas; the wave needs about 35")
    parser.add_argument("--autoscalers", type=int, help="measure `timeline -A` with so many")
    args = parser.parse_args()

    seconds = SETTLING_SECONDS + args.hours * 3600
    names = [f"web{index or ''}" for index in range(args.autoscalers or 1)]
    spec = SPEC | {"maxReplicas": args.max}
    specs = {name: spec | scraping.target(names[index % WORKLOADS]) for index, name in enumerate(names)}

    samples = []
    for index, name in enumerate(names[:WORKLOADS]):
        past = play(name, args.max, args.hours, decisions.controller(args.oracle))
        samples.append(lines(past, names[index + WORKLOADS :: WORKLOADS], seconds))

    which = "-A" if args.autoscalers else "hpa/web"
    first = history.END - args.hours * 3600
    since, until = (time.strftime("%FT%TZ", time.gmtime(at)) for at in (first, history.END))

    times, peaks = [], []
    with scraping.servers(args, specs, itertools.chain(*samples)) as servers:
        command = [args.flyball, "timeline", which, *servers, f"--since={since}", f"--until={until}"]
        for _ in range(args.runs):
            start = time.monotonic()
            done = subprocess.run(
                [sys.executable, "-c", MEASURE, *command], capture_output=True, text=True, check=False
            )
            assert done.returncode == 0, done.stderr
            times.append(time.monotonic() - start)
            peaks.append(int(re.findall(r"(\d+) KiB", done.stderr)[-1]) / 1024)

    print(done.stdout, end="")
    result = f"median {statistics.median(times):.2f} s, slowest {max(times):.2f} s, {max(peaks):.0f} MiB"
    print(f"{args.hours} hours in {len(done.stdout.splitlines())} lines: {result}", file=sys.stderr)


if __name__ == "__main__":
    main()
