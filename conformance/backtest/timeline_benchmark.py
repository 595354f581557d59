#!/usr/bin/env python3
"""Measures `flyball timeline` for one autoscaler that the upstream controller has scaled with a noisy daily wave."""

import re
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator

import history
import scraping
from measure import SPEC

CASE: history.Json = {
    "name": "web",
    "load": {"low": 3, "high": 22, "period": 86_400},
    "spec": SPEC | {"maxReplicas": 30},
}
# A child's peak memory begins at that of its parent, so the command is started by a small process.
MEASURE = """
import os, sys
_, status, usage = os.wait4(os.spawnvp(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), 0)
print(usage.ru_maxrss, "KiB", file=sys.stderr)
sys.exit(status != 0)
"""


def lines(past: history.Past, seconds: int) -> Iterator[str]:
    for at in range(4, seconds, 30):
        sync = past.syncs[at // history.PERIOD]
        replicas = sync.status["desiredReplicas"] or sync.status["currentReplicas"]
        workload = {"spec_replicas": replicas, "status_replicas": replicas, "status_replicas_ready": sync.ready}
        samples = scraping.scrape("web", sync.spec, sync.status, workload)
        yield from scraping.open_metrics(samples, history.END - seconds + at)


def main() -> None:
    parser = scraping.command_line(__doc__, "target/release/flyball")
    parser.add_argument("--hours", type=int, default=168)
    parser.add_argument("--runs", type=int, default=5)
    args = parser.parse_args()

    seconds = args.hours * 3600
    past = history.play(CASE, seconds, args.oracle)
    since, until = (time.strftime("%FT%TZ", time.gmtime(at)) for at in (history.END - seconds, history.END))

    times, peaks = [], []
    with scraping.servers(args, {"web": CASE["spec"]}, lines(past, seconds)) as servers:
        command = [args.flyball, "timeline", "hpa/web", *servers, f"--since={since}", f"--until={until}"]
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
