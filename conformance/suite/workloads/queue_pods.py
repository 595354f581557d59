"""Runs one `queue_worker.py` for each pod, and records what becomes of the jobs."""

import subprocess
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal

from suite.kubelet import Pod, running
from suite.neighbours.redis import redis
from suite.timing import in_background, sleep_until

WORKER = Path(__file__).with_name("queue_worker.py")
START_SECONDS = 4


@dataclass(frozen=True)
class WorkerKind:
    slots: int = 1
    """The number of jobs that a pod can run at the same time."""
    at_sigterm: Literal["finish", "stop"] = "finish"


ONE_JOB = WorkerKind()


@dataclass
class Job:
    arrived: float
    starts: list[float] = field(default_factory=list)
    interruptions: int = 0
    is_finished: bool = False


@dataclass
class Queue:
    """A list in Redis, and the Deployment of the same name that works on it."""

    name: str
    kind: WorkerKind
    has_pre_stop_hook: bool = False
    """The hook checks once a second whether the pod is idle, and delays SIGTERM until then."""
    jobs: dict[str, Job] = field(default_factory=dict)
    pods: list[WorkerPod] = field(default_factory=list)
    """Each pod so far."""
    replicas: list[int] = field(default_factory=list)
    """Each replica count so far."""

    def __str__(self) -> str:
        return (
            f"replicas {self.replicas}, {self.busy_pods_removed()} busy pods removed, "
            f"{self.interrupted()} jobs interrupted, {self.unfinished()} unfinished"
        )

    def add(self, *durations: float) -> None:
        new = {f"{number}:{seconds:.1f}": Job(time.time()) for number, seconds in enumerate(durations, len(self.jobs))}
        self.jobs.update(new)
        self.send(list(new))

    def send(self, jobs: list[str]) -> None:
        redis(f"RPUSH {self.name} {' '.join(jobs)}")

    def command(self, pod: Pod) -> list[str]:
        """The process of a pod."""
        return [sys.executable, "-IS", str(WORKER), self.name, pod.address, str(self.kind.slots), self.kind.at_sigterm]

    def give_back(self, job: str) -> None:
        """An interrupted job is the next one, and starts from its beginning."""
        self.jobs[job].interruptions += 1
        redis(f"LREM {self.name}-running 1 {job}", f"LPUSH {self.name} {job}")

    def unfinished(self) -> int:
        return sum(not job.is_finished for job in self.jobs.values())

    def interrupted(self) -> int:
        return sum(job.interruptions > 0 for job in self.jobs.values())

    def busy_pods_removed(self) -> int:
        return sum(pod.job_age_at_sigterm is not None for pod in self.pods)

    def pod_seconds(self, since: float) -> float:
        """A pod counts from its creation until its process has ended."""
        return sum(max(0, (pod.ended or time.time()) - max(pod.created, since)) for pod in self.pods)


class WorkerPod:
    def __init__(self, queue: Queue, pod: Pod) -> None:
        self.queue = queue
        self.pod = pod
        self.grace_seconds: int = pod.manifest["spec"]["terminationGracePeriodSeconds"]

        self.created = time.time()
        self.ended: float | None = None
        self.jobs: dict[str, float] = {}
        """The running jobs, and when they began."""
        self.job_age_at_sigterm: float | None = None
        """That of the oldest job."""

    def live(self) -> None:
        self.queue.pods.append(self)
        self.pod.bind("node")
        if not self.pod.deleted.wait(START_SECONDS):
            self.run_worker()

        self.ended = time.time()
        self.pod.remove()

    def run_worker(self) -> None:
        process = subprocess.Popen(self.queue.command(self.pod), stdout=subprocess.PIPE, text=True)
        self.pod.cluster.callback(process.kill)
        in_background(self.stop_when_deleted, process)

        with process:
            for line in process.stdout or []:
                self.record(*line.split())

        if self.pod.deleted.is_set():
            for job in self.jobs:
                self.queue.give_back(job)

    def record(self, what: str, job: str = "") -> None:
        if what == "ready":
            in_background(self.pod.report, running(age=0) | {"podIP": self.pod.address})
        elif what == "started":
            self.queue.jobs[job].starts.append(time.time())
            self.jobs[job] = time.time()
        else:
            self.queue.jobs[job].is_finished = True
            del self.jobs[job]

    def stop_when_deleted(self, process: subprocess.Popen[str]) -> None:
        self.pod.deleted.wait()
        deadline = time.time() + self.grace_seconds
        while self.queue.has_pre_stop_hook and self.jobs and time.time() < deadline:
            time.sleep(1)

        if starts := list(self.jobs.values()):
            self.job_age_at_sigterm = time.time() - min(starts)

        process.terminate()
        sleep_until(deadline)
        process.kill()
