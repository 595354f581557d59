#!/usr/bin/env python3
"""Gives `flyball tune` the first week of each trace, and judges its whole result on the next week.

The judge is a model of the HPA that shares no code with the simulator. A result does *harm* if it leaves over 5% more
pods missing for the load above the requests, and over one for 10,000 that run. The saving is that of the requested CPU
and memory. Exits with 1 if no minimum is lowered, if over 3% of the lower minimums do harm, or if one does together
with a smaller request.
"""

import argparse
import json
import math
import os
import statistics
import subprocess
import sys
import tempfile
from collections import defaultdict, deque
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

SYNC_SECONDS = 15
WEEK_SYNCS = 40_320
REQUEST_CORES = 0.5
MEMORY_CORES = 0.0625
"""The price of a pod's 512Mi, in cores."""

SETUPS = [
    (24, 2, 30, 70),
    (24, 2, 12, 70),
    (24, 3, 30, 50),
    (24, 12, 30, 70),
    (24, 24, 30, 70),
    (8, 4, 12, 70),
    (8, 8, 12, 70),
    (8, 20, 30, 70),
    (3, 6, 12, 70),
]
"""The pods that the first week's highest minute needs at the target; the minimum; the maximum; the target."""

MANIFESTS = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      containers:
      - name: app
        image: example/web:1
        resources: {{requests: {{cpu: 500m, memory: 512Mi}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{name: web}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}
  minReplicas: {0.minimum}
  maxReplicas: {0.maximum}
  metrics:
  - type: Resource
    resource: {{name: cpu, target: {{type: Utilization, averageUtilization: {0.target}}}}}
"""

FIELDS = {
    "minReplicas": "minimum",
    "maxReplicas": "maximum",
    "averageUtilization": "target",
    "scaleDown.stabilizationWindowSeconds": "down_window",
    "scaleUp.stabilizationWindowSeconds": "up_window",
    "scaleUp.policies": "policies",
}


@dataclass(frozen=True)
class Settings:
    minimum: int
    maximum: int
    target: int
    startup: int
    request: float = REQUEST_CORES
    down_window: int | None = None
    """None without `behavior`."""
    up_window: int = 0
    policies: tuple[tuple[str, int, int], ...] = (("Pods", 4, 15), ("Percent", 100, 15))

    def with_result(self, advice: dict[str, Any]) -> Settings:
        new: dict[str, Any] = {}
        for path, value in advice["set"].items():
            if "behavior" in path:
                new.setdefault("down_window", 300)
            if isinstance(value, list):
                value = tuple((it["type"], it["value"], it["periodSeconds"]) for it in value)
            new[next(name for end, name in FIELDS.items() if path.endswith(end))] = value

        sizes = advice.get("sizes") or {}
        new |= {name: sizes[name]["to"] for name in ("minimum", "maximum", "target") if sizes.get(name)}
        if sizes.get("request"):
            text = sizes["request"]["to"]
            new["request"] = float(text[:-1]) / 1000 if text.endswith("m") else float(text)
        return replace(self, **new)

    def most_after(self, sizes: list[int]) -> int:
        """The limit of a scale-up, after these replica counts."""
        if self.down_window is None:
            return max(2 * sizes[-1], 4)

        def limit(kind: str, value: int, seconds: int) -> int:
            old = sizes[max(0, len(sizes) - max(1, seconds // SYNC_SECONDS))]
            return old + value if kind == "Pods" else math.ceil(old * (1 + value / 100))

        return max(limit(*policy) for policy in self.policies)


@dataclass(frozen=True)
class Result:
    cost: float
    missing: float
    """Both in seconds of today's pods."""
    minutes: float

    def harms(self, old: Result) -> bool:
        return self.missing > 1e-4 * self.cost and self.missing > 1.05 * old.missing


def simulate(load: list[float], hpa: Settings) -> Result:
    """The load has the cores for each sync. The autoscaler sees the mean of 15 s that ended 15 s ago."""
    down = 21 if hpa.down_window is None else max(1, hpa.down_window // SYNC_SECONDS)
    up = max(1, hpa.up_window // SYNC_SECONDS)

    size = ready = min(hpa.maximum, max(hpa.minimum, math.ceil(load[0] * 100 / hpa.request / hpa.target)))
    samples = deque([(load[0] / ready, ready)] * 2, maxlen=2)
    starting: deque[int] = deque()
    highest = deque([(0, size)])
    proposals: list[int] = []
    sizes: list[int] = []
    missing = 0.0
    pods = overloaded = 0

    for now, cores in enumerate(load):
        while starting and starting[0] <= now:
            starting.popleft()
            ready += 1

        used, reporting = samples[0]
        counted = min(reporting, ready)
        ratio = int(used * 100 / hpa.request) / hpa.target
        if ratio > 1 and counted < size:
            # New pods count as idle.
            ratio = max(1, int(used * 100 / hpa.request * counted / size) / hpa.target)
            counted = size
        proposals.append(size if 0.9 <= ratio <= 1.1 else math.ceil(ratio * counted))
        sizes.append(size)

        while highest and highest[-1][1] <= proposals[-1]:
            highest.pop()
        highest.append((now, proposals[-1]))
        if highest[0][0] <= now - down:
            highest.popleft()

        new = highest[0][1]
        if new > size:
            stable = new if hpa.down_window is None else min(proposals[-up:])
            new = max(size, min(stable, hpa.most_after(sizes)))
        new = max(hpa.minimum, min(hpa.maximum, new))

        starting.extend([now + hpa.startup // SYNC_SECONDS] * (new - size))
        while starting and ready + len(starting) > new:
            starting.pop()
        size = new
        ready = min(ready, new)

        pods += size
        if cores > ready * hpa.request:
            missing += cores - ready * hpa.request
            overloaded += 1
        samples.append((cores / ready, ready))

    weight = (hpa.request + MEMORY_CORES) / (REQUEST_CORES + MEMORY_CORES)
    return Result(pods * SYNC_SECONDS * weight, missing * SYNC_SECONDS / REQUEST_CORES, overloaded * SYNC_SECONDS / 60)


def means(values: list[float], count: int) -> list[float]:
    return [sum(values[at : at + count]) / count for at in range(0, len(values) - count + 1, count)]


def read_trace(path: Path) -> list[float]:
    """A value for each sync. A sample holds until the next."""
    rows = [[float(cell) for cell in line.split(",")] for line in path.read_text().splitlines()[1:]]
    step = int(rows[1][0] - rows[0][0])
    values = [value for _, value in rows]

    if step < SYNC_SECONDS:
        return means(values, SYNC_SECONDS // step)
    return [value for value in values for _ in range(step // SYNC_SECONDS)]


def setups(trace: Path) -> Iterator[tuple[Settings, list[float], list[float]]]:
    """Today's settings, the minutes of the first week, and the syncs of the next."""
    syncs = read_trace(trace)
    minutes = means(syncs[:WEEK_SYNCS], 4)

    for needed, minimum, maximum, target in SETUPS:
        factor = needed * REQUEST_CORES * target / 100 / max(minutes)
        first, later = ([round(it * factor, 4) for it in part] for part in (minutes, syncs[WEEK_SYNCS:][:WEEK_SYNCS]))
        for startup in (30, 120):
            yield Settings(minimum, maximum, target, startup), first, later


def advice_for(flyball: Path, today: Settings, minutes: list[float]) -> Any:
    rows = (
        f"2026-06-{1 + at // 1440:02}T{at // 60 % 24:02}:{at % 60:02}:00Z,{it:.4f}\n" for at, it in enumerate(minutes)
    )

    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "web.yaml").write_text(MANIFESTS.format(today))
        Path(folder, "week.csv").write_text("time,cpu_cores\n" + "".join(rows))
        command = [
            str(flyball.resolve()),
            "tune",
            "web.yaml",
            "--load=week.csv",
            f"--set=startup={today.startup}s",
            "-ojson",
        ]
        done = subprocess.run(
            command,
            cwd=folder,
            env=os.environ | {"KUBECONFIG": os.devnull},
            capture_output=True,
            text=True,
            check=False,
        )

    if done.returncode:
        sys.exit(f"flyball tune has failed: {done.stderr}")
    return json.loads(done.stdout.splitlines()[0])["advice"]


def kinds(today: Settings, new: Settings) -> list[str]:
    """The rows of the table in which a result counts."""
    has_minimum = new.minimum < today.minimum
    rows = {
        "any change": new != today,
        "new sizes": has_minimum or new.request != today.request,
        "a lower minimum": has_minimum,
        "a smaller request": new.request < today.request,
        "both": has_minimum and new.request < today.request,
        "a higher target": new.target > today.target,
    }
    return [name for name, applies in rows.items() if applies]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("traces", nargs="+", type=Path, help="CSV files of two weeks, with seconds and a value")
    parser.add_argument("--flyball", type=Path, default="target/release/flyball")
    args = parser.parse_args()

    table: dict[str, list[tuple[Result, Result]]] = defaultdict(list)
    for trace in args.traces:
        for today, minutes, later in setups(trace):
            new = today.with_result(advice_for(args.flyball, today, minutes))
            if new == today:
                continue

            after, before = (simulate(later, it) for it in (new, today))
            for kind in kinds(today, new):
                table[kind].append((after, before))
            if after.harms(before):
                print(f"harm for {trace.stem}: {today} -> {new}: {before.minutes:.0f} -> {after.minutes:.0f} min")

    print(f"{'result with':18} setups  median saving  harmed  most minutes added")
    for kind, pairs in table.items():
        saving = statistics.median(1 - after.cost / before.cost for after, before in pairs)
        harmed = sum(after.harms(before) for after, before in pairs)
        added = max(after.minutes - before.minutes for after, before in pairs)
        print(f"{kind:18} {len(pairs):6} {saving:14.0%} {harmed:7} {added:19.0f}")

    lowered = table["a lower minimum"]
    alone, together = (sum(after.harms(before) for after, before in it) for it in (lowered, table["both"]))
    sys.exit(not lowered or alone > 0.03 * len(lowered) or together > 0)


if __name__ == "__main__":
    main()
