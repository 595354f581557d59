"""Plants each symptom without a cause that Flyball knows, and runs the command of its step."""

import json
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.kubelet import running
from suite.neighbours.keda import KEDA
from suite.objects import Object
from suite.timing import timestamp
from suite.workloads.services import Scene, Service

COOLDOWN = 90
SYNCS = 45
"""The seconds in which the HPA would have undone a step."""


def follow(it: Service, symptom: str, lasting: int = SYNCS) -> None:
    """Runs the steps once the symptom has one. No pod may be removed afterwards."""
    steps: list[Object] = []

    def is_shown() -> bool:
        answer = it.scene.shell(f"flyball explain deploy/{it.name} -n {it.namespace} -o json")
        steps[:] = json.loads(answer.stdout)[0]["next"]
        return any(step["id"] == f"symptom-{symptom}" for step in steps)

    def names() -> set[str]:
        return {pod["metadata"]["name"] for pod in it.pods()}

    it.wait(symptom, is_shown)
    before = names()

    details = f"flyball explain deploy/{it.name} -n {it.namespace} --pods --details"
    own = [step for step in steps if step["id"] in (f"symptom-{symptom}", "raise-min-replicas")]
    command = " && ".join(step.get("command") or details for step in own)
    done = it.scene.shell(command)
    assert done.returncode == 0, f"{command}: {done.stderr}"

    time.sleep(lasting)
    print(f"{symptom}: {len(before)} pods, and {len(names())} after {command}")
    assert before <= names(), command


def report_first_pod(it: Service, status: Object) -> None:
    it.scene.kubelet.pods(it.namespace)[0].report(running() | status)


def overload(it: Service) -> None:
    """The pods need one and a half times their request."""
    it.need = it.initial * 150 / it.target


def throttled_with_a_memory_metric(it: Service) -> None:
    overload(it)
    it.millicores = lambda _: min(it.share(), it.request)
    it.deploy(it.container(limits={"cpu": f"{it.request}m"}))
    it.autoscale(minReplicas=it.initial, metrics=[it.resource("memory")]).settle()

    follow(it, "at-limit")
    it.wait("pods below their limit", lambda: it.share() < it.request)


def busy_with_an_empty_query(it: Service) -> None:
    it.value = 1
    it.deploy().scale_with_keda(minReplicaCount=it.initial).settle("ScalerActive")
    it.settle()
    it.value = 0
    overload(it)

    follow(it, "at-limit")
    it.wait("pods below their request", lambda: it.share() < it.request)


def long_jobs_in_the_cooldown(it: Service) -> None:
    it.value = it.threshold * it.initial
    it.deploy().scale_with_keda(cooldownPeriod=COOLDOWN, advanced={}).settle("ValidMetricFound")
    it.value = 0
    overload(it)

    follow(it, "at-limit", COOLDOWN + SYNCS)


def at_the_memory_limit(it: Service) -> None:
    it.memory = 399
    it.deploy(it.container(limits={"memory": "400Mi"})).autoscale().settle()
    follow(it, "at-limit")


def unready_pod(it: Service) -> None:
    it.deploy().autoscale(minReplicas=it.initial).settle()
    report_first_pod(it, {"conditions": running(age=0, ready=False)["conditions"]})
    follow(it, "unready-pods")


def restarted_pod(it: Service) -> None:
    end = {"reason": "Error", "exitCode": 1, "finishedAt": timestamp()}
    status = {"name": "app", "restartCount": 1, "lastState": {"terminated": end}}

    it.deploy().autoscale().settle()
    report_first_pod(it, {"containerStatuses": [status]})
    follow(it, "restarts")


def missing_pods(it: Service) -> None:
    """A Deployment that is paused from the start creates no ReplicaSet."""
    it.value = it.threshold
    it.create("apps/v1", "Deployment", {"replicas": it.initial, "paused": True, **it.workload()})
    it.autoscale(minReplicas=it.initial, metrics=[it.custom()]).settle()
    follow(it, "missing-pods")


def above_the_target(it: Service) -> None:
    """New pods without metrics count as idle."""
    it.initial = 4
    it.start = lambda _: running(age=0)
    silent = it.deploy().pods()[:2]
    it.millicores = lambda pod: None if pod in silent else it.request * it.target * 0.013

    it.autoscale(minReplicas=it.initial).settle()
    follow(it, "above-target")


def trigger_that_fails_between_polls(it: Service) -> None:
    it.deploy().scale_with_keda(pollingInterval=3600).settle("ScalingDisabled", 0)
    it.value = None
    follow(it, "failing-metric")


SYMPTOMS: list[Callable[[Service], None]] = [
    throttled_with_a_memory_metric,
    busy_with_an_empty_query,
    long_jobs_in_the_cooldown,
    at_the_memory_limit,
    unready_pod,
    restarted_pod,
    missing_pods,
    above_the_target,
    trigger_that_fails_between_polls,
]


@case(Setup(), "long", neighbours=[KEDA])
def no_step_removes_a_pod_and_added_pods_stay(cluster: Cluster) -> None:
    scene = Scene(cluster)

    def play(plant: Callable[[Service], None]) -> None:
        plant(Service(scene, plant.__name__))

    with ThreadPoolExecutor(len(SYMPTOMS)) as pool:
        list(pool.map(play, SYMPTOMS))
