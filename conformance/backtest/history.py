#!/usr/bin/env python3
"""Writes the past of some workloads as Prometheus would have recorded it. README.md describes the cases.

The genuine HPA controller makes every decision. Pods, metrics-server, cAdvisor and kube-state-metrics are modelled here,
and share no code with Flyball's simulator.
"""

import argparse
import bisect
import copy
import json
import math
import random
import re
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import decisions
from decisions import Controller

Json = dict[str, Any]
Labels = dict[str, str]
# The name of a series, its labels, and its samples: seconds from the start, and a value.
Series = tuple[str, Labels, list[tuple[int, float]]]

END = 1_772_409_600  # 2026-03-02T00:00:00Z
HOURS = 12
PERIOD = 15
NODES = 5
ALPHABET = "bcdfghjklmnpqrstvwxz2456789"
HPA = "kube_horizontalpodautoscaler_"
RECORDED = Path(__file__).parents[2] / "fixtures/backtest/kube-state-metrics.txt"
SIDECAR_REQUEST = 0.25
SIDECAR_SHARE = 0.2
MEMORY = 300 << 20
# What the smaller installations drop.
DETAILS = f"{HPA}(spec|status)_target_metric|kube_pod_status_ready_time|kube_pod_init_container_.*"
INSTALLATIONS: dict[str, Json] = {
    "full": {},
    "slow": {"scrape": 60},
    "grafana": {"scrape": 60, "drop": f"{DETAILS}|kube_deployment_status_replicas_ready|kube_pod_status_ready"},
    "azure": {"drop": DETAILS},
    "openshift": {"drop": f"{DETAILS}|kube_pod_created"},
    "twice": {"copies": [{"job": "kubelet"}, {"job": "cadvisor"}]},
    "exported": {"target": {"namespace": "monitoring", "pod": "state-0", "container": "state"}},
    "two-clusters": {"copies": [{"k8s_cluster": "east"}, {"k8s_cluster": "west"}], "drop": f"(?!{HPA}status).*"},
    "without-cadvisor": {"drop": "container_.*"},
    "without-state": {"drop": "kube_.*"},
}


@dataclass
class Pod:
    """A pod. Its times are seconds from the start."""

    name: str
    node: int
    created: int
    ready: int
    gone: int = 1 << 40
    # The time in which it fails its readiness probe, but still has its share of the load.
    failing: range = range(0)

    def is_ready(self, at: int) -> bool:
        """Whether its condition Ready is true."""
        return self.ready <= at and at not in self.failing


@dataclass
class Sync:
    """What a sync has left behind."""

    spec: Json
    request: float
    status: Json
    ready: int


@dataclass
class Past:
    """What has happened to a workload."""

    case: Json
    pods: list[Pod] = field(default_factory=list)
    syncs: list[Sync] = field(default_factory=list)
    # For each second: the cpu time and the throttled time so far, of a pod that has always been ready.
    used: list[float] = field(default_factory=lambda: [0.0])
    throttled: list[float] = field(default_factory=lambda: [0.0])

    def since_ready(self, sums: list[float], pod: Pod, at: int) -> float:
        """The part of these sums that is the pod's."""
        return sums[max(at, 0)] - sums[max(pod.ready, 0)] if at > pod.ready else 0.0

    def cpu(self, pod: Pod, at: int) -> float:
        """The pod's counter of cpu time. Starting takes some cpu, too."""
        starting = max(0, min(at, pod.ready) - pod.created) * float(self.case.get("starting", 0.3))
        return starting + self.since_ready(self.used, pod, at)


def load_of(case: Json) -> Callable[[int], float]:
    """The load in each second: the rows of a file, or a wave with noise."""
    load = case["load"]
    if "csv" in load:
        rows = [line.split(",") for line in Path(load["csv"]).read_text().splitlines()[1:]]
        times, values = [float(row[0]) for row in rows], [float(row[1]) for row in rows]
        return lambda at: values[max(0, bisect.bisect_right(times, at + load.get("skip", 0)) - 1)]
    dice = random.Random(case["name"])
    noise = [dice.gauss(1, 0.04) for _ in range(10_080)]

    def wave(at: int) -> float:
        height = (1 - math.cos(2 * math.pi * at / load["period"])) / 2
        return float(max(0, load["low"] + (load["high"] - load["low"]) * height) * noise[at // 60 % len(noise)])

    return wave


def containers(case: Json, request: float) -> list[Json]:
    """The containers of a pod, for the oracle."""
    app = {"n": "app", "cpu": round(request * 1000), "mem": 1 << 30}
    sidecar = {"n": "proxy", "cpu": round(SIDECAR_REQUEST * 1000), "mem": 1 << 27, "init": "always"}
    return [app, sidecar] if case.get("sidecar") else [app]


def shares(case: Json) -> dict[str, float]:
    """The part of a pod's usage that each container has."""
    return {"app": 1 - SIDECAR_SHARE, "proxy": SIDECAR_SHARE} if case.get("sidecar") else {"app": 1.0}


def groups(past: Past, pods: list[Pod], now: int, request: float) -> list[Json]:
    """The pods with the samples of a metrics-server that scrapes every 15 seconds."""
    scraped = (now - 3 - 7) // 15 * 15 + 7
    alike: dict[tuple[int, int], list[Pod]] = {}
    for pod in pods:
        times = (pod.created, pod.ready) if pod.ready > now - 400 else (-3600, -3500)
        alike.setdefault((-3600, pod.failing.start) if now in pod.failing else times, []).append(pod)
    found = []
    for (created, ready), members in alike.items():
        group: Json = {"n": len(members), "st": created, "rt": ready if ready <= now else created}
        group["rdy"] = members[0].is_ready(now)
        group["ctr"] = containers(past.case, request)
        if created <= scraped - 15 and scraped >= 15:
            cores = (past.cpu(members[0], scraped) - past.cpu(members[0], scraped - 15)) / 15
            parts = shares(past.case).items()
            group["u"] = {name: [math.ceil(cores * part * 1000), int(MEMORY * part)] for name, part in parts}
            group.update(age=now - scraped, win=15)
        found.append(group)
    return found


def resize(past: Past, pods: list[Pod], size: int, now: int, dice: random.Random) -> None:
    """Deletes the newest pods, or creates some."""
    while len(pods) > size:
        pods.pop().gone = now + 2
    while len(pods) < size:
        is_ordered = past.case.get("kind") == "StatefulSet"
        end = str(len(pods)) if is_ordered else "7d9f8b6c54-" + "".join(dice.choices(ALPHABET, k=5))
        pods.append(Pod(end, dice.randrange(NODES), now, now + dice.randint(24, 36)))
        past.pods.append(pods[-1])


def play(case: Json, seconds: int, controller: Controller) -> Past:
    """Runs the upstream controller on a case."""
    past, load, dice = Past(case), load_of(case), random.Random(case["name"])
    target = {"apiVersion": "apps/v1", "kind": case.get("kind", "Deployment"), "name": case["name"]}
    spec, request = {"scaleTargetRef": target, **case["spec"]}, case.get("request", 1)
    pods: list[Pod] = []
    resize(past, pods, case.get("replicas", spec["minReplicas"]), -3600, dice)
    for pod in pods[: case.get("unready", {}).get("pods", 0)]:
        pod.failing = range(*case["unready"]["time"])
    with controller({"name": case["name"], "spec": spec, "r": len(pods)}, seconds) as sync:
        active = 0
        for now in range(0, seconds + 1, PERIOD):
            step: Json = {}
            for event in case.get("events", []):
                if now in range(event["at"], event.get("until", event["at"] + 1), event.get("every", 1)):
                    request = event.get("request", request)
                    if "spec" in event:
                        step["spec"] = spec = {**spec, **event["spec"]}
                    if "to" in event:
                        step["to"] = event["to"]
            if case.get("keda"):
                active = now if load(now) > 0 else active
                if (now - active > 300) == bool(pods):
                    step["to"] = 0 if pods else 1
            resize(past, pods, step.get("to", len(pods)), now - 1, dice)
            step["pods"] = groups(past, pods, now, request)
            step["ext"] = {"s0-prometheus": [round(load(max(0, now - 10)) * 1000)]}
            answer = sync(step)
            resize(past, pods, answer["replicas"], now, dice)
            past.syncs.append(Sync(spec, request, answer["status"], sum(pod.is_ready(now) for pod in pods)))
            starting = [pod.ready for pod in pods if pod.ready > now]
            for at in range(now, now + PERIOD):
                share = load(at) / max(1, len(pods) - sum(ready > at for ready in starting))
                past.used.append(past.used[-1] + min(share, case.get("limit", math.inf)))
                past.throttled.append(past.throttled[-1] + (share > case.get("limit", math.inf)))
    return past


def amount(quantity: str | int) -> float:
    """The number in a Kubernetes quantity."""
    text = str(quantity)
    for suffix, factor in {"m": 1e-3, "k": 1e3, "M": 1e6, "Ki": 1 << 10, "Mi": 1 << 20}.items():
        if text.endswith(suffix):
            return float(text.removesuffix(suffix)) * factor
    return float(text)


def targets(metrics: list[Json] | None, part: str) -> Iterator[tuple[str, str, float]]:
    """Name, type and value of each target or current value."""
    for metric in metrics or []:
        source = metric.get("resource") or metric.get("external") or {part: {}}
        for key, kind in {"averageUtilization": "utilization", "averageValue": "average", "value": "value"}.items():
            if key in source[part]:
                yield source.get("name") or source["metric"]["name"], kind, amount(source[part][key])


def state(past: Past, name: str, times: range) -> Iterator[Series]:
    """The series of kube-state-metrics about the autoscaler and its target."""
    hpa = {"horizontalpodautoscaler": f"keda-hpa-{name}" if past.case.get("keda") else name}
    syncs = [(at, past.syncs[at // PERIOD]) for at in times]
    yield f"{HPA}spec_min_replicas", hpa, [(at, sync.spec["minReplicas"]) for at, sync in syncs]
    yield f"{HPA}spec_max_replicas", hpa, [(at, sync.spec["maxReplicas"]) for at, sync in syncs]
    for size in ["current", "desired"]:
        yield f"{HPA}status_{size}_replicas", hpa, [(at, sync.status.get(f"{size}Replicas", 0)) for at, sync in syncs]
    values: dict[tuple[str, str, str], list[tuple[int, float]]] = {}
    for at, sync in syncs:
        current = targets(sync.status["currentMetrics"], "current")
        for part, found in [("spec", targets(sync.spec["metrics"], "target")), ("status", current)]:
            for metric, kind, value in found:
                values.setdefault((part, metric, kind), []).append((at, value))
    for (part, metric, kind), samples in values.items():
        yield f"{HPA}{part}_target_metric", {**hpa, "metric_name": metric, "metric_target_type": kind}, samples
    kind = past.case.get("kind", "Deployment").lower()
    for which in ["ready", "available"]:
        yield f"kube_{kind}_status_replicas_{which}", {kind: name}, [(at, sync.ready) for at, sync in syncs]


def pod_state(past: Past, pod: Pod, times: range, start: int) -> Iterator[Series]:
    """The series of kube-state-metrics about a pod. They hardly change, so only every fourth sample is written."""
    alive = times[bisect.bisect(times, pod.created) : bisect.bisect(times, pod.gone) : 4]
    yield "kube_pod_created", {}, [(at, start + pod.created) for at in alive]
    yield "kube_pod_status_ready_time", {}, [(at, start + pod.ready) for at in alive if at >= pod.ready]
    early = times[bisect.bisect(times, pod.created) : bisect.bisect(times, min(pod.ready + 60, pod.gone))]
    unready = [(at, float(not pod.is_ready(at))) for at in sorted({*early, *alive})]
    yield "kube_pod_status_ready", {"condition": "false", "uid": f"{pod.name}{pod.created}"}, unready
    app = {"container": "app", "resource": "cpu", "unit": "core"}
    yield "kube_pod_container_resource_requests", app, [(at, past.syncs[at // PERIOD].request) for at in alive]
    if "limit" in past.case:
        yield "kube_pod_container_resource_limits", app, [(at, past.case["limit"]) for at in alive]
    if past.case.get("sidecar"):
        proxy = {"container": "proxy"}
        yield "kube_pod_init_container_resource_requests", {**app, **proxy}, [(at, SIDECAR_REQUEST) for at in alive]
        yield "kube_pod_init_container_info", {**proxy, "restart_policy": "Always"}, [(at, 1) for at in alive]


def usage(past: Past, pod: Pod, scrape: int, seconds: int) -> Iterator[Series]:
    """The series of cAdvisor. Nodes are scraped at different times, and a sample has the time at which it was taken."""
    dice = random.Random(pod.name)
    scrapes = range(pod.node * scrape // NODES + 15, seconds, scrape)
    alive = scrapes[bisect.bisect(scrapes, pod.created + 14) : bisect.bisect(scrapes, pod.gone)]
    times = [at - dice.randint(0, 12) for at in alive]
    # The series without a container is that of the whole pod.
    for name, part in {**shares(past.case), **({"": 1.0} if past.case.get("sidecar") else {})}.items():
        labels = {"container": name}
        yield "container_cpu_usage_seconds_total", labels, [(at, past.cpu(pod, at) * part) for at in times]
        if past.case.get("sidecar"):
            yield "container_memory_working_set_bytes", labels, [(at, MEMORY * part) for at in times]
    if "limit" in past.case:
        throttled = [(at, 10 * past.since_ready(past.throttled, pod, at)) for at in times]
        yield "container_cpu_cfs_periods_total", {"container": "app"}, [(at, 10 * (at - pod.created)) for at in times]
        yield "container_cpu_cfs_throttled_periods_total", {"container": "app"}, throttled


def all_series(past: Past, name: str, scrape: int, seconds: int) -> Iterator[Series]:
    """All series of a workload with this name."""
    times = range(4, seconds, scrape)
    yield from state(past, name, times)
    for pod in past.pods:
        for metric, labels, samples in [
            *pod_state(past, pod, times, END - seconds),
            *usage(past, pod, scrape, seconds),
        ]:
            yield metric, {"pod": f"{name}-{pod.name}", **labels}, samples
    if "evicted" in past.case:
        old = {"pod": f"{name}-5c6d7f8b9c-x2x4z"}
        app = {**old, "container": "app", "resource": "cpu", "unit": "core"}
        yield "kube_pod_container_resource_requests", app, [(at, past.case["evicted"]) for at in times[::4]]
        yield "kube_pod_status_ready", {**old, "condition": "false"}, [(at, 1) for at in times[::4]]


def recorded_labels() -> dict[str, set[str]]:
    """The labels of each series that the real kube-state-metrics has reported."""
    found: dict[str, set[str]] = {}
    for line in RECORDED.read_text().splitlines():
        found.setdefault(line.split("{")[0], set()).update(re.findall(r'(\w+)="', line))
    return found


def lines(past: Past, name: str, installation: str, seconds: int) -> Iterator[str]:
    """The samples that an installation keeps, as OpenMetrics."""
    settings, known = INSTALLATIONS[installation], recorded_labels()
    gap = range(*past.case.get("gap", [0, 0]))
    for metric, labels, samples in all_series(past, name, settings.get("scrape", 30), seconds):
        assert not metric.startswith("kube_") or set(labels) <= known[metric], (metric, labels)
        if re.fullmatch(settings.get("drop", ""), metric):
            continue
        for own in settings.get("copies", [{}]):
            every = {"cluster": installation, "job": "kubelet", "namespace": "shop", **own, **labels}
            # Unless the scrape of kube-state-metrics honours labels, those of its target win.
            target = settings.get("target", {}) if metric.startswith("kube_") else {}
            every |= target | {f"exported_{key}": every[key] for key in target if key in every}
            head = metric + "{" + ",".join(f'{key}="{value}"' for key, value in every.items()) + "}"
            yield from (f"{head} {value:.3f} {END - seconds + at}\n" for at, value in samples if at not in gap)


def manifests(past: Past, name: str) -> list[Json]:
    """The workload and its autoscaler as they are at the end. The sidecar is injected, so it is not in the template."""
    last, metadata = past.syncs[-1], {"name": name, "namespace": "shop"}
    spec = copy.deepcopy(last.spec)
    spec["scaleTargetRef"]["name"] = name
    resources = {"requests": {"cpu": str(last.request), "memory": "1Gi"}}
    if "limit" in past.case:
        resources["limits"] = {"cpu": str(past.case["limit"])}
    pod = {"containers": [{"name": "app", "image": "example/app:1", "resources": resources}]}
    template = {"metadata": {"labels": {"app": name}}, "spec": pod}
    workload = {"apiVersion": "apps/v1", "kind": spec["scaleTargetRef"]["kind"], "metadata": metadata}
    workload["spec"] = {"selector": {"matchLabels": {"app": name}}, "template": template}
    if not past.case.get("keda"):
        hpa = {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata, "spec": spec}
        return [workload, hpa]
    threshold = spec["metrics"][0]["external"]["target"]["averageValue"]
    query = {"serverAddress": "http://prometheus:9090", "query": "sum(rate(jobs[1m]))", "threshold": threshold}
    scaled: Json = {"scaleTargetRef": {"name": name}, "maxReplicaCount": spec["maxReplicas"]}
    scaled["triggers"] = [{"type": "prometheus", "metadata": query}]
    return [workload, {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": metadata, "spec": scaled}]


def write(cases: list[Json], hours: int, oracle: str | None, promtool: str, out: Path) -> None:
    """Writes `out/samples.txt`, its blocks for Prometheus into `out/data`, and each workload into `out/manifests`."""
    (out / "manifests").mkdir(parents=True)
    samples, seconds = out / "samples.txt", hours * 3600
    with samples.open("w") as file:
        for case in cases:
            past = play(case, seconds, decisions.controller(oracle))
            for name in case.get("names", [case["name"]]):
                objects = {"apiVersion": "v1", "kind": "List", "items": manifests(past, name)}
                (out / "manifests" / f"{name}.json").write_text(json.dumps(objects, indent=1))
                for installation in case.get("installations", ["full"]):
                    file.writelines(lines(past, name, installation, seconds))
        file.write("# EOF\n")
    blocks = ["tsdb", "create-blocks-from", "--quiet", "--max-block-duration=500h", "openmetrics"]
    subprocess.run([promtool, *blocks, samples, out / "data"], check=True)


def main() -> None:
    """Writes the cases of a file."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("--hours", type=int, default=HOURS)
    parser.add_argument("--oracle", help="such as target/oracle/oracle; without it, only the recorded cases work")
    parser.add_argument("--promtool", default="target/tools/bin/promtool")
    parser.add_argument("--keep-samples", action="store_true", help="leave samples.txt, for another server")
    args = parser.parse_args()
    write(json.loads(args.cases.read_text()), args.hours, args.oracle, args.promtool, args.out)
    if not args.keep_samples:
        (args.out / "samples.txt").unlink()


if __name__ == "__main__":
    main()
