"""The syncs in a timeline of the upstream controller: the HPA after each of them, and what really applied.

It reads only the record, and must not use anything that `flyball` computes.
"""

import json
import math
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from typing import Any

Json = dict[str, Any]
START = datetime(2026, 3, 2, 9, tzinfo=UTC)
VALUES = {"u": "averageUtilization", "av": "averageValue", "v": "value"}
SUFFIXES = {"n": 1e-9, "u": 1e-6, "m": 1e-3, "": 1.0}
SUFFIXES |= {letter: 1e3**power for power, letter in enumerate("kMGTPE", 1)}
SUFFIXES |= {f"{letter}i": 1024.0**power for power, letter in enumerate("KMGTPE", 1)}
FLAGS = {
    "period": ("sync-period", 15, "s"),
    "stab": ("downscale-stabilization", 300, "s"),
    "tol": ("tolerance", 0.1, ""),
    "cpuInit": ("cpu-initialization-period", 300, "s"),
    "readyDelay": ("initial-readiness-delay", 30, "s"),
}
LIMITS = {"ScaleUpLimit": "rate", "ScaleDownLimit": "rate", "TooManyReplicas": "bound", "TooFewReplicas": "bound"}


@dataclass
class Sync:
    name: str
    flags: tuple[str, ...]
    hpa: Json  # after the sync
    hpa_before: Json | None  # None if the sync before this one left no status
    size_before: int
    size: int | None  # after the sync; None if the controller could not read it
    causes: set[str]
    possible: set[str]  # the record doesn't show them; naming them is neither wrong nor needed
    second: int  # when its step was due
    at: int  # when it ran; earlier after a change of the spec
    world: Json  # the scenario with the keys of all steps until then
    is_edited: bool = False  # `hpa` has a newer spec, which no sync has seen yet


def stamp(seconds: float) -> str:
    return (START + timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")


def number(quantity: Any) -> float:
    digits, suffix = re.findall(r"([-+]?[\d.]+(?:e[-+]?\d+)?)([A-Za-z]*)", str(quantity))[0]
    return float(digits) * SUFFIXES[suffix]


def source_key(metric: Json) -> str:
    return str(metric["type"][0].lower() + metric["type"][1:])


def metric_status(metric: Json, slot: Any) -> Json:
    if not slot:
        return {"type": ""}
    if "type" in slot:
        return dict(slot)
    source = {name: value for name, value in metric[source_key(metric)].items() if name != "target"}
    return {"type": metric["type"], source_key(metric): source | {"current": {VALUES[k]: v for k, v in slot.items()}}}


def figures_give_present_size(hpa: Json, tolerance: float) -> set[bool]:
    """Both answers where a figure is so close to an edge that rounding decides."""
    spec, present = hpa["spec"], hpa["status"]["currentReplicas"]
    behavior = spec.get("behavior", {})
    down, up = (number(behavior.get(way, {}).get("tolerance", tolerance)) for way in ("scaleDown", "scaleUp"))
    answers = set()
    for sign in (-1, 1):
        sizes = []
        for metric, status in zip(spec["metrics"], hpa["status"]["currentMetrics"], strict=True):
            if status["type"]:
                target, current = metric[source_key(metric)]["target"], status[source_key(metric)]["current"]
                field = next(field for field in VALUES.values() if field in target and field in current)
                ratio = (number(current[field]) + sign * 0.001) / max(number(target[field]), 0.001) * (1 + sign * 1e-9)
                sizes.append(present if 1 - down <= ratio <= 1 + up else max(0, math.ceil(ratio * present)))
        answers.add(max(sizes) == present)
    return answers


def causes_of(sync: Json, hpa: Json, tolerance: float) -> tuple[set[str], set[str]]:
    """What applied in this sync, and what may have. Conditions count only if this sync wrote them."""
    reasons = {c["type"]: c["reason"] for c in hpa["status"]["conditions"]}
    before, after, able = sync["b"], sync["a"], reasons["AbleToScale"]
    causes: set[str] = set()
    possible: set[str] = set()
    if sync.get("err") or able.startswith("Failed"):
        causes.add("failure")
    if before < 0:
        return causes, possible
    if after != before:
        causes.add("scaled")
    if "prop" not in sync:
        if before > hpa["spec"]["maxReplicas"] or 0 < before < hpa["spec"]["minReplicas"]:
            causes.add("bound")
        return causes or {"off"}, possible
    proposal, limit = max(0, sync["prop"][0]), LIMITS.get(reasons["ScalingLimited"])
    if limit:
        causes.add(limit)
    if able.endswith("Stabilized") or (able == "SucceededRescale" and not limit and proposal != after):
        causes.add("window")
    elif able != "ReadyForNewScale" and (limit or able == "FailedUpdateScale"):
        possible.add("window")
    if proposal == before:
        named = {"near-target" if same else "pods" for same in figures_give_present_size(hpa, tolerance)}
        (causes if len(named) == 1 else possible).update(named)
    return causes, possible


def autoscaler(spec: Json, seen: Json, conditions: dict[str, list[Any]]) -> Json:
    status = {
        "currentReplicas": seen["cr"],
        "desiredReplicas": seen["dr"],
        "currentMetrics": [metric_status(*pair) for pair in zip(spec["metrics"], seen["cm"] or [], strict=False)],
        "conditions": [
            {"type": kind, "status": c[0], "reason": c[1], "message": c[2], "lastTransitionTime": stamp(c[3])}
            for kind, c in conditions.items()
            if c[0]
        ],
    }
    if seen.get("ls") is not None:
        status["lastScaleTime"] = stamp(seen["ls"])
    if "og" in seen:
        status["observedGeneration"] = seen["og"]
    meta = {"name": "web", "namespace": "default", "creationTimestamp": stamp(0)}
    head = {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler"}
    return head | {"metadata": meta, "spec": spec, "status": status}


@dataclass
class Edit:
    """A version of the spec."""

    spec: Json
    generation: int  # 0 before Kubernetes 1.37
    second: float

    def onto(self, hpa: Json, written: int) -> Json:
        """The HPA with this spec, and a status that was written at that second."""
        fields = [
            {"manager": "kubectl", "operation": "Update", "time": stamp(self.second)},
            {"manager": "kube-controller-manager", "subresource": "status", "time": stamp(written)},
        ]
        signs = {"generation": self.generation} if self.generation else {"managedFields": fields}
        return hpa | {"metadata": hpa["metadata"] | signs, "spec": self.spec}


def edits_of(scenario: Json, out: Json) -> dict[int, Edit]:
    """The versions of the spec by their steps; none if an API server could not have stored them all for one object."""
    period, steps = scenario.get("flags", {}).get("period", 15), scenario["steps"]
    # A feature gate of the API server allows that in older releases.
    is_valid = all("minReplicas: Invalid value: 0" in error for one in out["def"] for error in one.get("invalid", []))
    is_one = not any(one.get("h") for one in out["def"]) and not any(step.get("delete") for step in steps)
    if not is_valid or not is_one or any(map(scenario.get, ("raw", "status", "gates"))):
        return {}
    return {
        one["k"]: Edit(one["spec"], one.get("gen", 0), max(0, one["k"] * period - steps[one["k"]].get("dt", 1)))
        for one in out["def"]
    }


def syncs_of(line: str, release: tuple[str, ...] = ()) -> Iterator[Sync]:
    """Each sync that wrote a status, and the last one again after each change of the spec. `release` has flags."""
    timeline = json.loads(line)
    scenario, out = timeline["sc"], timeline["out"]
    given, edits = scenario.get("flags", {}), edits_of(scenario, out)
    if not edits:
        return
    flags = release + tuple(
        f"--horizontal-pod-autoscaler-{flag}={given[key]}{unit}"
        for key, (flag, usual, unit) in FLAGS.items()
        if given.get(key, usual) != usual
    )
    edit, world, step = edits[0], scenario, -1
    seen: Json = {}
    conditions: dict[str, list[Any]] = {}
    last: Sync | None = None
    for sync in out["tl"] or []:
        # Before 1.37, the first step has no sync.
        while step < sync["k"]:
            step += 1
            world, edit = world | {"f": {}} | scenario["steps"][step], edits.get(step, edit)
            if last and step in edits:
                last = replace(last, name=f"{last.name}-edited", hpa=edit.onto(last.hpa, last.at), is_edited=True)
                yield last
        seen |= {key: sync[key] for key in ("cr", "dr", "ls", "cm", "og") if key in sync}
        for kind, *rest in sync.get("c", []):
            conditions[kind] = rest
        if sync.get("w"):
            at, second = round(sync["t"] / 1000), step * given.get("period", 15)
            hpa = edit.onto(autoscaler(edit.spec, seen, conditions), at)
            size = sync["a"] if sync["b"] >= 0 else None
            causes, possible = causes_of(sync, hpa, given.get("tol", 0.1))
            name, before = f"{scenario['name']}-{at}", last.hpa if last else None
            last = Sync(name, flags, hpa, before, sync["b"], size, causes, possible, second, at, world)
            yield last
        elif world["f"].get("stat"):
            last = None
