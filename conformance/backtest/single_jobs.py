"""A model of queue workers in which each job has its own arrival and length. It shares no code with the simulator.

The autoscaler follows Kubernetes' documentation, and KEDA's for scaling to zero. A removed pod finishes its jobs.
"""

import heapq
import math
from bisect import bisect_right
from collections import deque
from dataclasses import dataclass, field

SYNC_SECONDS = 15
POLL_SECONDS = 30
COOLDOWN_SECONDS = 300
USUAL_WINDOW = 300
TOLERANCE = 0.1
LATE_SHARE = 0.05


@dataclass(frozen=True)
class Settings:
    threshold: float
    minimum: int
    maximum: int
    down_window: int | None = None
    up_percent: int | None = None


@dataclass(frozen=True)
class Jobs:
    """The times are in seconds, and the arrivals ascend."""

    arrivals: list[float]
    lengths: list[float]
    seconds: int


@dataclass(frozen=True)
class Pods:
    slots: int
    start_seconds: int
    counts_running: bool


@dataclass(eq=False)
class Pod:
    created: float
    ready: float
    last_finish: float = 0
    removed: float | None = None
    finishes: list[float] = field(default_factory=list)

    def end(self, now: float) -> float:
        return now if self.removed is None else min(now, max(self.removed + 1, self.last_finish))


@dataclass(frozen=True)
class Sync:
    at: int
    metric: int
    found: int
    desired: int
    ready: int


class Run:
    def __init__(self, jobs: Jobs, kind: Pods, settings: Settings, wait: int, first_pods: int) -> None:
        self.jobs = jobs
        self.kind = kind
        self.settings = settings
        self.wait = wait

        self.pods: list[Pod] = []
        self.all_pods: list[Pod] = []
        self.slots: list[tuple[float, int]] = []
        """When each slot is free, and the index of its pod."""
        self.running: list[float] = []
        self.started = 0
        self.late = 0

        self.syncs: list[Sync] = []
        self.recommended = deque([(0, first_pods)])
        self.last_active = 0
        self.resize(first_pods, -kind.start_seconds)

    def play(self, gives_up: bool = False) -> Run:
        """If it `gives_up`, it ends as soon as the wait is missed."""
        for now in range(SYNC_SECONDS, self.jobs.seconds + 1, SYNC_SECONDS):
            self.work(now)
            self.sync(now)
            if gives_up and self.late > LATE_SHARE * len(self.jobs.arrivals):
                break
        return self

    def late_share(self) -> float:
        overdue = bisect_right(self.jobs.arrivals, self.syncs[-1].at - self.wait) - self.started
        return (self.late + max(overdue, 0)) / len(self.jobs.arrivals)

    def pod_hours(self) -> float:
        return sum(pod.end(self.jobs.seconds) - max(pod.created, 0) for pod in self.all_pods) / 3600

    def work(self, until: int) -> None:
        """The oldest job takes the slot that is free first."""
        arrivals = self.jobs.arrivals
        slots = self.slots

        while slots and self.started < len(arrivals):
            free, index = slots[0]
            pod = self.all_pods[index]
            if pod.removed is not None:
                heapq.heappop(slots)
                continue

            arrived = arrivals[self.started]
            start = max(arrived, free)
            if start >= until:
                return

            finish = start + self.jobs.lengths[self.started]
            heapq.heapreplace(slots, (finish, index))
            heapq.heappush(self.running, finish)
            pod.finishes.append(finish)
            pod.last_finish = max(pod.last_finish, finish)
            self.late += start - arrived > self.wait
            self.started += 1

    def sync(self, now: int) -> None:
        while self.running and self.running[0] <= now:
            heapq.heappop(self.running)
        metric = bisect_right(self.jobs.arrivals, now) - self.started + len(self.running) * self.kind.counts_running

        found = len(self.pods)
        desired = self.decide(now, metric, found) if found else 0
        ready = bisect_right(self.pods, float(now), key=lambda pod: pod.ready)
        self.syncs.append(Sync(now, metric, found, desired, ready))
        self.resize(desired, now)

        if self.settings.minimum == 0 and now % POLL_SECONDS == 0:
            self.poll(now, metric)

    def decide(self, now: int, metric: int, found: int) -> int:
        settings = self.settings
        is_tolerated = abs(metric / settings.threshold / found - 1) <= TOLERANCE
        wanted = found if is_tolerated else math.ceil(metric / settings.threshold - 1e-9)

        # The first entry is the highest in the window.
        window = self.recommended
        while window and window[-1][1] <= wanted:
            window.pop()
        window.append((now, wanted))
        while window[0][0] <= now - (settings.down_window or USUAL_WINDOW):
            window.popleft()

        if settings.down_window is None and settings.up_percent is None:
            desired = min(window[0][1], max(2 * found, 4))
        elif wanted > found:
            desired = min(wanted, found + max(4, math.ceil(found * (settings.up_percent or 100) / 100)))
        else:
            desired = min(window[0][1], found)
        return max(settings.minimum, 1, min(desired, settings.maximum))

    def poll(self, now: int, metric: int) -> None:
        if metric > 0:
            self.last_active = now
            self.resize(max(len(self.pods), 1), now)
        elif now - self.last_active >= COOLDOWN_SECONDS:
            self.resize(0, now)

    def resize(self, size: int, now: int) -> None:
        while len(self.pods) > size:
            self.pods.pop().removed = now

        while len(self.pods) < size:
            pod = Pod(created=now, ready=now + self.kind.start_seconds)
            for _ in range(self.kind.slots):
                heapq.heappush(self.slots, (pod.ready, len(self.all_pods)))
            self.pods.append(pod)
            self.all_pods.append(pod)
