"""How fast a workload of the real KEDA reacts to a list in Redis, with --assist and with KEDA alone beside it.
The built-in controller syncs every 15 s. Each assisted workload has five jumps, and there is about one a second."""

import random
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TypeVar

from suite.case import Setup, case
from suite.chart import Release
from suite.cluster import Cluster
from suite.metrics import hosted_seconds
from suite.neighbours.keda import KEDA
from suite.neighbours.redis import REDIS, REDIS_ADDRESS, fill, redis, slow_down_redis
from suite.objects import EXTERNAL, FAST, MANAGED, SCALED_OBJECTS, Object, two_pods_a_minute
from suite.reactions import ROUND_SECONDS, ROUNDS, summary
from suite.timing import sleep_until, until
from suite.workloads.plain import Workload

OTHERS = 5
"""The number of workloads with a strict policy, and of those with an outage."""
T = TypeVar("T")


def scaled(
    cluster: Cluster, address: str, name: str, behavior: Object | None = None, triggers: int = 1, **more: object
) -> Workload:
    """A workload of KEDA with 10 entries of a list for each pod. Further triggers have empty lists. It has no annotation yet."""
    workload = Workload(cluster, name)
    workload.path = workload.path.removesuffix(name) + f"keda-hpa-{name}"
    fill(name, 20)

    lists = [name, *(f"{name}-other-{number}" for number in range(1, triggers))]
    spec = {
        "scaleTargetRef": {"name": name},
        "minReplicaCount": 2,
        "maxReplicaCount": 50,
        "triggers": [
            {"type": "redis", "metadata": {"address": address, "listName": one, "listLength": "10"}} for one in lists
        ],
        **more,
    }
    if behavior:
        spec["advanced"] = {"horizontalPodAutoscalerConfig": {"behavior": behavior}}

    head = {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": name}}
    cluster.api("POST", SCALED_OBJECTS, {**head, "spec": spec})
    query = f"s0-redis-{name}?labelSelector=scaledobject.keda.sh/name={name}"
    until(f"the metric of {name}", lambda: cluster.api("GET", f"/apis/{EXTERNAL}/v1beta1/namespaces/default/{query}"))
    return workload


def reactions(workload: Workload, start: float) -> list[float]:
    """Seconds from each jump, which calls for one more pod, until the workload has it."""
    waits = []
    chance = random.Random(workload.name)
    for index in range(ROUNDS):
        sleep_until(start + index * ROUND_SECONDS + 3 * chance.random())
        fill(workload.name, 10 * (3 + index))
        jump = time.time()
        while workload.size() < 3 + index and time.time() < jump + 60:
            time.sleep(0.1)
        waits.append(time.time() - jump)
    return waits


def grows_too_fast(workload: Workload, start: float) -> bool:
    sleep_until(start)
    fill(workload.name, 200)
    time.sleep(58)
    return workload.size() > 4


def falls_back(workload: Workload, start: float) -> bool:
    sleep_until(start)
    redis(f"SET {workload.name} no-list")
    time.sleep(15)
    fill(workload.name, 20)
    time.sleep(30)
    return workload.size() > 2


@case(Setup(release="1.37"), "named", neighbours=[REDIS, KEDA])
def scale_ups(
    cluster: Cluster,
    *,
    count: int = 20,
    triggers: int = 1,
    manage_scale_down: bool = False,
    hosted: bool = False,
    never_yield: bool = False,
) -> None:
    """`count` assisted workloads have jumps, each in the first of its `triggers`. Before Kubernetes 1.37, this needs
    `manage_scale_down`. With `hosted`, Redis responds as slowly as a hosted source. With `never_yield`, Flyball knows
    that the adapter has room."""
    address = slow_down_redis(hosted_seconds) if hosted else REDIS_ADDRESS

    # KEDA rewrites an HPA after a mark if its `behavior` is not complete, so half of them have such a one.
    partial = {"scaleDown": {"stabilizationWindowSeconds": 300}}
    fast = [
        scaled(cluster, address, f"fast-{index}", partial if index % 2 else None, triggers) for index in range(count)
    ]
    alone = [scaled(cluster, address, f"alone-{index}", None, triggers) for index in range(count // 2)]
    limited = [scaled(cluster, address, f"policy-{index}", two_pods_a_minute()) for index in range(OTHERS)]
    fallback = {"failureThreshold": 3, "replicas": 10}
    failing = [scaled(cluster, address, f"outage-{index}", fallback=fallback) for index in range(OTHERS)]
    cluster.start_built_in("15s")

    values = f"mode=assist,replicaCount=1,assist.manageScaleDown={manage_scale_down},yieldToAdapters={not never_yield}"
    release = Release(cluster).install(values)
    flyball = release.start()
    assisted = fast + limited + failing

    def annotate(annotations: object, expected: int) -> None:
        for workload in assisted:
            cluster.api("PATCH", f"{SCALED_OBJECTS}/{workload.name}", {"metadata": {"annotations": annotations}})

        def are_assisted() -> bool:
            return flyball.assist_total('autoscalers{state="assisted"}') == expected

        # An HPA whose read was skipped doesn't count as assisted, so this measures Flyball's slow start.
        began = time.time()
        until(f"{expected} assisted HPAs", are_assisted, patience=300)
        if expected:
            print(f"all {expected} HPAs were read in one period after {time.time() - began:.0f} s")

    flyball.await_log("Assisting")
    if manage_scale_down:
        advanced = {"horizontalPodAutoscalerConfig": {"behavior": {"scaleDown": {"selectPolicy": "Disabled"}}}}
        for workload in assisted:
            cluster.api("PATCH", f"{SCALED_OBJECTS}/{workload.name}", {"spec": {"advanced": advanced}})

    # Where Flyball writes, it leaves out the HPAs with a strict policy.
    left_out = 0 if cluster.minor() >= 37 else len(limited)
    annotate(FAST | MANAGED if manage_scale_down else FAST, len(assisted) - left_out)
    # KEDA copies the annotation with the next change. That would count as a rewrite after the first wake.
    for workload in assisted:
        cluster.api("PATCH", f"{SCALED_OBJECTS}/{workload.name}", {"spec": {"maxReplicaCount": 49}})
    until("the copies", lambda: all(workload.hpa()["spec"]["maxReplicas"] == 49 for workload in assisted))

    # With slow responses, the built-in controller needs a while for the syncs that these edits cause.
    time.sleep(60 if hosted else 5)
    specs = [workload.hpa()["spec"] for workload in assisted]
    rewrites = cluster.log("operator").count("Updated HPA")
    start = time.time()
    with ThreadPoolExecutor(len(assisted) + len(alone)) as pool:

        def spread(case: Callable[[Workload, float], T], workloads: list[Workload]) -> list[Future[T]]:
            gap = ROUND_SECONDS / len(workloads)
            return [pool.submit(case, one, start + index * gap) for index, one in enumerate(workloads)]

        with_assist = spread(reactions, fast)
        without = spread(reactions, alone)
        too_fast = spread(grows_too_fast, limited)
        fallen = spread(falls_back, failing)

    most = summary("with --assist", [wait for one in with_assist for wait in one.result()])
    most_alone = summary("KEDA alone", [wait for one in without for wait in one.result()])
    broken = [sum(one.result() for one in results) for results in (too_fast, fallen)]
    print(
        f"{broken[0]} of {OTHERS} grew faster than their policy; {broken[1]} of {OTHERS} fell back after 15 s without the list"
    )

    for workload, spec in zip(assisted, specs, strict=True):
        assert workload.await_tidy()["spec"] == spec, (spec, workload.hpa()["spec"])
    rewrites = cluster.log("operator").count("Updated HPA") - rewrites
    wakes = flyball.assist_total("attempts_total")
    gained, timed = (flyball.assist_total(f"gained_seconds_{part}") for part in ("sum", "count"))
    print(
        f"{wakes:.0f} wakes; KEDA rewrote an HPA {rewrites} times; Flyball reports {gained:.0f} s gained by {timed:.0f} of them"
    )
    annotate(None, 0)
    # Slow reads keep the built-in controller's workers busy, so Flyball may leave out some wakes.
    assert most <= (most_alone if hosted else 4) and broken == [0, 0] and rewrites <= wakes
