"""Does the advice for a queue keep its promise? Workers with poor settings run with the real KEDA, Redis and Prometheus.
Then they get the patches of `flyball backtest`, and the same jobs again. This file stands in for kube-state-metrics."""

import itertools
import json
import random
import time
from collections.abc import Iterator
from dataclasses import dataclass

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.kubelet import Kubelet
from suite.neighbours.keda import KEDA
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL, start_prometheus
from suite.neighbours.redis import REDIS, REDIS_ADDRESS
from suite.objects import DEPLOYMENTS, HPAS, SCALED_OBJECTS, Object
from suite.timing import sleep_until, timestamp, until
from suite.workloads.queue_pods import Queue, WorkerKind, WorkerPod

RUN_SECONDS = 1200
JOB_SECONDS = (5, 25)
WAIT_SECONDS = 30
LATE_SHARE = 0.05
COST_ERROR = 0.1
FIRST_REPLICAS = 4
BUSY_PODS = [(0, 3.0), (240, 3.0), (360, 9.0), (600, 9.0), (720, 4.0), (RUN_SECONDS, 3.0)]
"""The pods that the arrivals keep busy, at some seconds. It changes evenly between them."""


@dataclass(frozen=True)
class Worker:
    name: str
    slots: int
    counts_running: bool
    threshold: int
    maximum: int


WORKERS = [
    Worker("low-maximum", slots=1, counts_running=True, threshold=1, maximum=6),
    Worker("low-threshold", slots=4, counts_running=True, threshold=1, maximum=20),
    Worker("only-waiting", slots=2, counts_running=False, threshold=30, maximum=20),
]


@dataclass(order=True)
class Arrival:
    at: float
    queue: str
    seconds: float


@dataclass
class Result:
    since: str
    until: str
    pod_hours: dict[str, float]
    late_share: dict[str, float]


def busy_pods(at: float) -> float:
    pairs = itertools.pairwise(BUSY_PODS)
    (start, first), (end, last) = next(pair for pair in pairs if at < pair[1][0])
    return first + (last - first) * (at - start) / (end - start)


def arrivals(worker: Worker, chance: random.Random) -> list[Arrival]:
    found = []
    at = 0.0
    while at < RUN_SECONDS:
        found.append(Arrival(at, worker.name, chance.uniform(*JOB_SECONDS)))
        at += chance.expovariate(busy_pods(at) * worker.slots / (sum(JOB_SECONDS) / 2))
    return found


def scaled_object(worker: Worker) -> Object:
    def trigger(name: str, key: str) -> Object:
        metadata = {"address": REDIS_ADDRESS, "listName": key, "listLength": str(worker.threshold)}
        return {"name": name, "type": "redis", "metadata": metadata}

    spec: Object = {"scaleTargetRef": {"name": worker.name}, "minReplicaCount": 1, "maxReplicaCount": worker.maximum}
    spec["triggers"] = [trigger("waiting", worker.name)]
    if worker.counts_running:
        spec["triggers"].append(trigger("running", f"{worker.name}-running"))
        spec["advanced"] = {"scalingModifiers": {"formula": "waiting + running", "target": str(worker.threshold)}}

    annotations = {
        "flyball.dev/finished-jobs": f'jobs_finished_total{{queue="{worker.name}"}}',
        "flyball.dev/jobs-per-pod": str(worker.slots),
        "flyball.dev/acceptable-wait": f"{WAIT_SECONDS}s",
    }
    metadata = {"name": worker.name, "annotations": annotations}
    return {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": metadata, "spec": spec}


def deploy(cluster: Cluster, kubelet: Kubelet, worker: Worker) -> Queue:
    queue = Queue(worker.name, WorkerKind(worker.slots))
    kubelet.run(lambda pod: WorkerPod(queue, pod).live(), "default", worker.name)

    labels = {"app": worker.name}
    pod: Object = {"containers": [{"name": "worker", "image": "worker"}], "terminationGracePeriodSeconds": 60}
    # The stand-in's pods take as long as this probe says.
    pod["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 1}, "initialDelaySeconds": 4, "periodSeconds": 1}
    template = {"metadata": {"labels": labels}, "spec": pod}
    spec = {"replicas": FIRST_REPLICAS, "selector": {"matchLabels": labels}, "template": template}

    cluster.api("POST", DEPLOYMENTS, {"metadata": {"name": worker.name}, "spec": spec})
    return queue


def number(quantity: str) -> float:
    return float(quantity[:-1]) / 1000 if quantity.endswith("m") else float(quantity)


def series_of_hpa(hpa: Object) -> Iterator[str]:
    def line(name: str, value: object, more: str = "") -> str:
        labels = f'namespace="default",horizontalpodautoscaler="{hpa["metadata"]["name"]}"{more}'
        return f"kube_horizontalpodautoscaler_{name}{{{labels}}} {value}"

    spec = hpa["spec"]
    status = hpa["status"]
    yield line("spec_min_replicas", spec["minReplicas"])
    yield line("spec_max_replicas", spec["maxReplicas"])
    yield line("status_current_replicas", status.get("currentReplicas", 0))
    yield line("status_desired_replicas", status["desiredReplicas"])

    for part, metrics, field in [("spec", spec["metrics"], "target"), ("status", status["currentMetrics"], "current")]:
        for metric in (one["external"] for one in metrics or [] if "external" in one):
            labels = f',metric_name="{metric["metric"]["name"]}",metric_target_type="average"'
            yield line(f"{part}_target_metric", number(metric[field]["averageValue"]), labels)


def series_of_deployment(deployment: Object) -> Iterator[str]:
    labels = f'namespace="default",deployment="{deployment["metadata"]["name"]}"'
    for name, field in [("replicas", "replicas"), ("replicas_ready", "readyReplicas")]:
        yield f"kube_deployment_status_{name}{{{labels}}} {deployment['status'].get(field, 0)}"


def series(cluster: Cluster, queues: dict[str, Queue]) -> str:
    lines = [f'jobs_finished_total{{queue="{name}"}} {len(it.jobs) - it.unfinished()}' for name, it in queues.items()]
    for path, read in [(HPAS, series_of_hpa), (DEPLOYMENTS, series_of_deployment)]:
        for one in cluster.api("GET", path)["items"]:
            lines += read(one)
    return "\n".join(lines) + "\n"


def run(cluster: Cluster, queues: dict[str, Queue], manifests: list[Object], plan: list[Arrival]) -> Result:
    """Each run begins with empty queues, the same pods, and new autoscalers."""
    for manifest in manifests:
        name = manifest["metadata"]["name"]
        cluster.api("PATCH", f"{DEPLOYMENTS}/{name}", {"spec": {"replicas": FIRST_REPLICAS}})
    time.sleep(15)
    for manifest in manifests:
        cluster.api("POST", SCALED_OBJECTS, manifest)
    until("the first syncs", lambda: str(cluster.api("GET", HPAS)).count("ValidMetricFound") == len(manifests))

    since = timestamp()
    start = time.time()
    for arrival in plan:
        sleep_until(start + arrival.at)
        queues[arrival.queue].add(arrival.seconds)
    sleep_until(start + RUN_SECONDS)

    def late_share(queue: Queue) -> float:
        jobs = [job for job in queue.jobs.values() if job.arrived >= start]
        return sum(min(job.starts, default=time.time()) - job.arrived > WAIT_SECONDS for job in jobs) / len(jobs)

    pod_hours = {name: queue.pod_seconds(start) / 3600 for name, queue in queues.items()}
    return Result(since, timestamp(), pod_hours, {name: late_share(queue) for name, queue in queues.items()})


def remove_autoscalers(cluster: Cluster, queues: dict[str, Queue]) -> None:
    until("empty queues", lambda: not any(queue.unfinished() for queue in queues.values()), patience=600)
    cluster.tool("kubectl", "delete", "scaledobjects", "--all")
    until("no HPAs", lambda: not cluster.api("GET", HPAS)["items"])


def patched(cluster: Cluster, manifest: Object, patch: Object | list[Object]) -> Object:
    kind = "json" if isinstance(patch, list) else "merge"
    flags = ["--local", f"--type={kind}", f"--patch={json.dumps(patch)}", "--filename=-", "--output=json"]
    return dict(json.loads(cluster.tool("kubectl", "patch", *flags, text=json.dumps(manifest))))


@case(Setup(), "named", neighbours=[REDIS, KEDA, PROMETHEUS])
def the_patch_keeps_its_promise(cluster: Cluster, *, seed: int = 1) -> None:
    chance = random.Random(seed)
    plan = sorted(arrival for worker in WORKERS for arrival in arrivals(worker, chance))
    manifests = [scaled_object(worker) for worker in WORKERS]

    kubelet = Kubelet(cluster)
    queues = {worker.name: deploy(cluster, kubelet, worker) for worker in WORKERS}
    start_prometheus(cluster, lambda: series(cluster, queues), seconds=15)
    cluster.start_built_in("15s")

    before = run(cluster, queues, manifests, plan)
    print(before)

    backtest = ["flyball", "backtest", f"--prometheus={PROMETHEUS_URL}", f"--since={before.since}"]
    backtest.append(f"--until={before.until}")
    print(cluster.run(*backtest))
    rows = {row["name"]: row for row in json.loads(cluster.tool(*backtest, "--output=json"))["autoscalers"]}

    remove_autoscalers(cluster, queues)
    manifests = [patched(cluster, one, rows[one["metadata"]["name"]]["patch"] or {}) for one in manifests]
    after = run(cluster, queues, manifests, plan)
    print(after)

    promised = {name: (row["changed"] or row["today"])["pod_hours"] for name, row in rows.items()}
    print(f"promised pod-hours: {promised}")
    for name in rows:
        assert after.late_share[name] <= LATE_SHARE, name
        assert abs(after.pod_hours[name] / promised[name] - 1) <= COST_ERROR, name
