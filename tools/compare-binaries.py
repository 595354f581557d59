#!/usr/bin/env python3
"""Usage: compare-binaries.py BEFORE AFTER. Measures `explain -A`, `lint`, `tune` and the controller of two builds in turns.

It needs kubectl, and takes about four minutes. The cluster is a `flyball plane`."""

import contextlib
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path

AUTOSCALERS = 500
ADMIN = "127.0.0.1:18357"
Figures = dict[str, float]


def manifests(name: str) -> Iterator[object]:
    labels = {"app": name}
    container = {"name": "app", "image": "app", "resources": {"requests": {"cpu": "1"}}}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    target = {"apiVersion": "apps/v1", "kind": "Deployment"}

    yield {
        **target,
        "metadata": {"name": name, "annotations": {"flyball.dev/load": '{"cpu": "3200m"}'}},
        "spec": {"replicas": 4, "selector": {"matchLabels": labels}, "template": template},
    }
    yield {
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name},
        "spec": {"scaleTargetRef": target | {"name": name}, "minReplicas": 4, "maxReplicas": 9},
    }


@contextlib.contextmanager
def running(*words: str) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        try:
            yield process
        finally:
            process.terminate()


def command(*words: str) -> Figures:
    began = time.monotonic()
    process = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    assert status == 0, words

    cpu = usage.ru_utime + usage.ru_stime
    return {"seconds": time.monotonic() - began, "CPU seconds": cpu, "MiB": usage.ru_maxrss / 1024}


def syncs_and_cpu_ms(pid: int) -> tuple[int, float]:
    """Only syncs without an error count."""
    metrics = urllib.request.urlopen(f"http://{ADMIN}/metrics").read().decode()
    syncs = re.findall(r'reconciliations_total\{.*error="none".*\} (\d+)', metrics)

    threads = Path(f"/proc/{pid}/task").glob("*/schedstat")
    return sum(map(int, syncs)), sum(int(file.read_text().split()[0]) for file in threads) / 1e6


def controller(binary: str) -> Figures:
    flags = ["--mode=replace", "--leader-elect=false", "--horizontal-pod-autoscaler-sync-period=1s"]
    with running(binary, "controller", *flags, "--kube-api-qps=5000", f"--admin-address={ADMIN}") as process:
        time.sleep(4)
        earlier_syncs, earlier_ms = syncs_and_cpu_ms(process.pid)
        time.sleep(10)
        syncs, cpu_ms = syncs_and_cpu_ms(process.pid)
        [peak] = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{process.pid}/status").read_text())

    return {"CPU ms per sync": (cpu_ms - earlier_ms) / (syncs - earlier_syncs), "MiB": int(peak) / 1024}


def compare(name: str, measure: Callable[[str], Figures], turns: int) -> None:
    pairs = [[measure(binary) for binary in sys.argv[1:]] for _ in range(turns)]

    for figure in pairs[0][0]:
        medians = " -> ".join(f"{statistics.median(pair[side][figure] for pair in pairs):.3g}" for side in (0, 1))
        ratios = sorted(after[figure] / before[figure] for before, after in pairs)
        print(f"{name}, {figure}: {medians}; {statistics.median(ratios):.2f} ({ratios[0]:.2f} to {ratios[-1]:.2f})")


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)

    with running(sys.argv[1], "plane", "--in-memory") as plane:
        kubeconfig = plane.stdout.readline().strip() if plane.stdout else ""
        os.environ["KUBECONFIG"] = kubeconfig or sys.exit("`flyball plane` did not start")

        objects = "\n".join(json.dumps(one) for number in range(AUTOSCALERS) for one in manifests(f"web-{number}"))
        create = ["kubectl", "create", "--validate=false", "-f=-"]
        subprocess.run(create, input=objects, text=True, stdout=subprocess.DEVNULL, check=True)

        # New pods have no metrics yet.
        time.sleep(40)
        compare("controller", controller, 5)
        compare("explain -A", lambda binary: command(binary, "explain", "-A"), 9)

    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        print(objects, file=file, flush=True)
        compare("lint", lambda binary: command(binary, "lint", file.name), 9)

    compare("tune", lambda binary: command(binary, "tune", "diurnal-week"), 5)


if __name__ == "__main__":
    main()
