#!/usr/bin/env python3
"""Draws docs/sync-period.svg from a real run, which takes two minutes:

    cargo build --release -p flyball && cargo xtask tools
    python3 tools/draw-sync-period.py > docs/sync-period.svg

Three workloads follow one queue, which grows from 10 messages to 40, enough for four pods. Their autoscalers only differ in the
sync period. Every dot is a decision in the controller's log.
"""

import datetime
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parent.parent
FLYBALL = ROOT / "target/release/flyball"
KUBECTL = ROOT / "target/tools/bin/kubectl"
GATE = "--feature-gates=HPAConfigurableSyncPeriod=true"
PERIODS = {"short": 3, "usual": None, "long": 60}
BEFORE, AFTER = 20, 70
DECISION = re.compile(r"^(\S+Z) +DEBUG \S+: (\w+) (?:stays at|\d+ ->) (\d+)")


def workload(name: str, period: int | None) -> Iterator[dict[str, Any]]:
    labels = {"app": name}
    containers = [{"name": "app", "image": "example/app:1"}]
    yield {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name},
        "spec": {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
        },
    }
    target = {"type": "AverageValue", "averageValue": "10"}
    spec: dict[str, Any] = {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
        "maxReplicas": 5,
        "metrics": [{"type": "External", "external": {"metric": {"name": "queue"}, "target": target}}],
    }
    if period:
        spec["syncPeriodSeconds"] = period
    yield {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": name}, "spec": spec}


def run(folder: pathlib.Path) -> list[tuple[float, str, int]]:
    """The decisions as (seconds since the queue grew, workload, size)."""
    log = folder / "log"
    plane = subprocess.Popen([FLYBALL, "plane", GATE, "--data-dir", folder / "data"], stdout=subprocess.PIPE, text=True)
    assert plane.stdout
    config = plane.stdout.readline().strip()

    def kubectl(*words: str, text: str | None = None) -> None:
        subprocess.run([KUBECTL, "--kubeconfig", config, *words], input=text, text=True, check=True, stdout=sys.stderr)

    def queue(messages: int) -> None:
        load = json.dumps({"external": {"queue": messages}})
        kubectl("annotate", "--overwrite", "deploy/short", f"flyball.dev/load={load}")

    objects = [part for name, period in PERIODS.items() for part in workload(name, period)]
    kubectl("apply", "-f", "-", text="\n---\n".join(map(json.dumps, objects)))
    queue(10)
    kubectl("wait", "--for=condition=Available", "deploy", "--all")
    with log.open("w") as errors:
        command = [str(FLYBALL), "controller", GATE, "-v=4", "--leader-elect=false", "--admin-address=127.0.0.1:0"]
        controller = subprocess.Popen([*command, "--kubeconfig", config], stderr=errors)
        time.sleep(BEFORE)
        queue(40)
        start = datetime.datetime.now(datetime.UTC)
        time.sleep(AFTER)
    for process in (controller, plane):
        process.terminate()
        process.wait()
    found = filter(None, map(DECISION.match, log.read_text().splitlines()))
    return [
        ((datetime.datetime.fromisoformat(at) - start).total_seconds(), name, int(size))
        for at, name, size in (one.groups() for one in found)
    ]


def draw(decisions: list[tuple[float, str, int]]) -> Iterator[str]:
    def x(seconds: float) -> float:
        return round(200 + (seconds + BEFORE) * 6, 1)

    yield '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 760 270" font-family="sans-serif" font-size="13">'
    yield "<title>One queue, three periods: how soon each autoscaler sees that it has grown</title>"
    yield '<rect width="760" height="270" fill="#fff"/>'
    yield f'<path d="M{x(0)} 30V235" stroke="#c33" stroke-dasharray="4 3"/><text x="{x(0) + 5}" y="24" fill="#c33">the queue grows from 10 to 40 messages</text>'
    for row, (name, period) in enumerate(PERIODS.items()):
        base = 90 + row * 65
        label = f"syncPeriodSeconds: {period}" if period else "not set: 15 s"
        own = [(at, size) for at, of, size in decisions if of == name]
        grown = next(at for at, size in own if size == 4)
        yield f'<text x="10" y="{base - 12}">{label}</text><text x="10" y="{base + 5}" fill="#666">4 pods after {grown:.0f} s</text>'
        yield f'<path d="M{x(-BEFORE)} {base}H{x(grown)}V{base - 36}H{x(AFTER)}" fill="none" stroke="#369" stroke-width="2"/>'
        for at, size in own:
            yield f'<circle cx="{x(at)}" cy="{base - 12 * (size - 1)}" r="3.5" fill="#369"/>'
    for seconds in range(-BEFORE, AFTER + 1, 10):
        yield f'<text x="{x(seconds)}" y="255" text-anchor="middle" fill="#666">{seconds} s</text>'
    yield "</svg>"


with tempfile.TemporaryDirectory() as folder:
    print("\n".join(draw(run(pathlib.Path(folder)))))
