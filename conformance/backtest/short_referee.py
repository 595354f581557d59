#!/usr/bin/env python3
"""Judges the advice of `flyball tune` for queues with the model of single jobs, in a few seconds.

Flyball gets the jobs of each minute of a generated load. The model then runs the advice with other jobs and more load.
"""

import argparse
import json
import math
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import replace
from pathlib import Path

from queue_referee import MEAN_PODS, WAIT_SECONDS, WORKERS, Case, Worker, manifests, patched
from single_jobs import LATE_SHARE, Settings

SECONDS = 6 * 3600
LATER_TIMES = 1.5
"""The later load is this many times the one that Flyball knows."""


def wave(worker: Worker, times: float) -> Case:
    """A load that rises to three times its first value, and falls again."""
    busy_pods = [
        (at, times * MEAN_PODS * (1 - math.cos(2 * math.pi * at / SECONDS) / 2)) for at in range(0, SECONDS, 60)
    ]
    return Case(worker.name, worker, busy_pods, SECONDS)


def advice(case: Case, flyball: str, folder: Path) -> Settings:
    """The settings that `tune --write` leaves in the manifest."""
    file = folder / "worker.yaml"
    file.write_text("\n---\n".join(json.dumps(one, indent=2) for one in manifests(case, None)))

    counts = Counter(int(at // 60) for at in case.jobs("known").arrivals)
    rows = [f"{minute * 60},{counts[minute]}\n" for minute in range(SECONDS // 60)]
    (folder / "jobs.csv").write_text("seconds,jobs per minute\n" + "".join(rows))

    flags = ["--arrivals=jobs.csv", f"--job-time={case.worker.job_seconds}s", "--write"]
    subprocess.run([flyball, "tune", file, *flags], cwd=folder, check=True, capture_output=True)
    return patched(case.worker, json.loads(file.read_text().split("---")[1]))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--flyball", type=lambda path: str(Path(path).resolve()), default="target/debug/flyball")
    args = parser.parse_args()

    missed = 0
    for worker in WORKERS:
        with tempfile.TemporaryDirectory() as folder:
            settings = advice(wave(worker, 1), args.flyball, Path(folder))

        later = wave(replace(worker, settings=settings), LATER_TIMES)
        late_share = later.run(later.jobs("later"), settings).late_share()
        missed += late_share > LATE_SHARE
        print(f"{worker.name}: {late_share:.1%} of the jobs wait over {WAIT_SECONDS} s with {settings}")

    print(f"{missed} of {len(WORKERS)} miss the wait")
    return int(missed > 0)


if __name__ == "__main__":
    sys.exit(main())
