"""Interrupted jobs, waiting time and cost of three kinds of queue workers. Each runs with KEDA alone, with the best setup
without Flyball, and as the guide advises. Its setups get the same jobs at the same time, and the same metric."""

import os
import random
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.neighbours.keda import KEDA
from suite.neighbours.redis import REDIS
from suite.objects import FAST, PREFIX
from suite.reactions import percentile_95
from suite.timing import sleep_until
from suite.workloads.queue_guide import Guide, Workers
from suite.workloads.queue_pods import ONE_JOB, WorkerKind

BURSTS = 4
BURST_JOBS = (20, 40)
BURST_SECONDS = 10
SINGLE_JOBS = 60
"""They arrive at any time, so that an idle pod can take one just before it is removed."""
SHORT_SECONDS = (5, 25)
LONG_SECONDS = (70, 150)
LONG_SHARE = 0.15
ARRIVAL_SECONDS = 540
RUN_SECONDS = 810
LONG_GRACE = 600


@dataclass(frozen=True)
class Variant:
    name: str
    kind: WorkerKind
    grace_seconds: int = 30
    has_pre_stop_hook: bool = False
    has_flyball: bool = False
    has_short_period: bool = False


STOPPING = WorkerKind(at_sigterm="stop")
TEN_JOBS = WorkerKind(slots=10)
VARIANTS = [
    Variant("one-job-keda", ONE_JOB),
    Variant("one-job-grace", ONE_JOB, LONG_GRACE),
    Variant("one-job-both", ONE_JOB, LONG_GRACE, has_flyball=True, has_short_period=True),
    Variant("stopping-keda", STOPPING),
    Variant("stopping-hook", STOPPING, LONG_GRACE, has_pre_stop_hook=True),
    Variant("stopping-flyball", STOPPING, has_flyball=True),
    Variant("stopping-sooner", STOPPING, has_flyball=True, has_short_period=True),
    Variant("ten-jobs-keda", TEN_JOBS),
    Variant("ten-jobs-grace", TEN_JOBS, LONG_GRACE),
    Variant("ten-jobs-both", TEN_JOBS, LONG_GRACE, has_flyball=True, has_short_period=True),
]


@dataclass(order=True)
class Arrival:
    at: float
    copy: int
    durations: list[float]
    """A queue gets as many of these jobs as one of its pods has slots."""


def arrivals(copy: int, chance: random.Random) -> list[Arrival]:
    times = [chance.uniform(0, ARRIVAL_SECONDS) for _ in range(SINGLE_JOBS)]
    gap = ARRIVAL_SECONDS / BURSTS
    for burst in range(BURSTS):
        start = burst * gap + chance.uniform(0, gap - BURST_SECONDS)
        times += [start + chance.uniform(0, BURST_SECONDS) for _ in range(chance.randint(*BURST_JOBS))]

    def duration() -> float:
        return chance.uniform(*(LONG_SECONDS if chance.random() < LONG_SHARE else SHORT_SECONDS))

    return [Arrival(at, copy, [duration() for _ in range(TEN_JOBS.slots)]) for at in times]


def deploy(guide: Guide, variant: Variant, copy: int, metric: str) -> Workers:
    workers = Workers(guide, f"{variant.name}-{copy}", variant.kind)
    workers.queue.has_pre_stop_hook = variant.has_pre_stop_hook

    if variant.has_short_period:
        workers.annotations.update(FAST)
    if variant.kind == TEN_JOBS:
        del workers.annotations[f"{PREFIX}busy-above"]

    if not variant.has_flyball:
        workers.leave_to_keda()
    if metric == "waiting":
        workers.count_only_waiting_jobs()

    workers.deploy(grace_seconds=variant.grace_seconds)
    return workers


def report(variant: Variant, workloads: list[Workers], start: float) -> None:
    queues = [workers.queue for workers in workloads]
    jobs = [job for queue in queues for job in queue.jobs.values()]
    waits = [min(job.starts, default=time.time()) - job.arrived for job in jobs]
    ages = [pod.job_age_at_sigterm for queue in queues for pod in queue.pods if pod.job_age_at_sigterm is not None]

    print(f"{variant.name}: {len(jobs)} jobs, {sum(queue.unfinished() for queue in queues)} unfinished")
    print(f"  interrupted jobs: {sum(queue.interrupted() for queue in queues)}")
    print(f"  busy pods that got SIGTERM: {len(ages)}, at most {max(ages, default=0):.1f} s after the start of the job")
    print(f"  wait for the first start: mean {statistics.mean(waits):.1f} s, 95% {percentile_95(waits):.1f} s")
    print(f"  pod-hours: {sum(queue.pod_seconds(start) for queue in queues) / 3600:.2f}")

    for workers in workloads:
        print(f"  {workers.name}: {workers.queue}", *workers.events("type=Warning"), sep="\n    ")


@case(Setup(), "named", neighbours=[REDIS, KEDA])
def interrupted_jobs(cluster: Cluster, *, metric: str = "all", seed: int = 1, copies: int = 3) -> None:
    """`metric` says which jobs the metric counts. Each setup has `copies` workloads, with different jobs."""
    assert metric in ("all", "waiting"), "--metric is all or waiting"

    chance = random.Random(seed)
    plan = sorted(arrival for copy in range(copies) for arrival in arrivals(copy, chance))

    with ThreadPoolExecutor(len(VARIANTS) * copies) as pool:
        guide = Guide(cluster)
        starting = {
            variant: [pool.submit(deploy, guide, variant, copy, metric) for copy in range(copies)]
            for variant in VARIANTS
        }
        workloads = {variant: [one.result() for one in starting[variant]] for variant in VARIANTS}

        start = time.time()
        loads = []
        for arrival in plan:
            sleep_until(start + arrival.at)
            loads.append(os.getloadavg()[0])
            for variant in VARIANTS:
                workloads[variant][arrival.copy].queue.add(*arrival.durations[: variant.kind.slots])
        sleep_until(start + RUN_SECONDS)

        for variant in VARIANTS:
            report(variant, workloads[variant], start)
        print(f"load average: {statistics.mean(loads):.1f} on {os.cpu_count()} cores")
        assert not guide.release.refusals(), guide.release.refusals()
