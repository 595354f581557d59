"""The memory limit of the chart has to be enough for 25 autoscalers among 150,000 pods, also for a second list."""

import re
from pathlib import Path

from ballast import Ballast
from cluster import Cluster, need
from trial import Controller, Verdict, main

PODS = 150_000
LIMIT_MIB = 512
GROWTH_MAX = 1.15
"""A second list is applied to the pods that are there, so it needs hardly any memory."""


def peak_mib(controller: Controller) -> int:
    """The most memory that the process has had."""
    return int(re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{controller.process.pid}/status").read_text())[0]) // 1024


def check(binary: str, faulty: bool) -> Verdict:
    """Half of the pods belong to Jobs, so each has labels of its own. Without the fault ten pods have the same."""
    with Cluster() as api:
        api.crowd(25)
        of_jobs = PODS // 2 if faulty else 0
        ballast = Ballast(api, PODS - of_jobs, of_jobs)
        with Controller(binary, api, "--kube-api-qps=200") as controller:
            need(lambda: api.conditions("app-000"), "the first sync", 180)
            first = peak_mib(controller)
            ballast.expire()
            need(lambda: ballast.watched != 1, "the second list of pods", 180)
            second = peak_mib(controller)
    fits = second < min(LIMIT_MIB, GROWTH_MAX * first)
    return fits, f"{first} MiB after the start, {second} MiB after a 410; the limit is {LIMIT_MIB}"


if __name__ == "__main__":
    main(check)
