"""Managed scale-down with the real KEDA, Redis and worker processes. Each case starts from the guide's manifests."""

import itertools
import time

from suite.case import Setup, Subjects, case
from suite.cluster import Cluster
from suite.neighbours.keda import KEDA, restart_adapter
from suite.neighbours.redis import REDIS, redis
from suite.objects import ALWAYS_SIX, FAST, HPAS, MANAGED, SCALED_OBJECTS, options
from suite.timing import PATIENCE, until
from suite.workloads.queue_guide import PAGE, Guide, Workers

FAILURE_THRESHOLD = 3
SCHEDULED = options(schedule=ALWAYS_SIX)["annotations"]


def prepare(cluster: Cluster) -> Subjects[Workers]:
    guide = Guide(cluster)
    numbers = itertools.count()
    yield lambda: Workers(guide, f"case-{next(numbers)}")

    assert not guide.release.refusals(), guide.release.refusals()


GUIDE = Setup(prepare, neighbours=[REDIS, KEDA], at_once=6, cpu="much")
OWN_KEDA = Setup(prepare, neighbours=[REDIS, KEDA], cpu="much")
"""For a case that stops a part of KEDA."""


def start_example(workers: Workers) -> None:
    """Half of the pods soon become idle. A random choice would remove exactly those once in 184,756 times."""
    workers.queue.add(*[30, 210] * 10)
    workers.deploy(replicas=20)


@case(GUIDE, "long", metric=["all", "waiting"])
def only_idle_pods_go(workers: Workers, metric: str) -> None:
    if metric == "waiting":
        workers.count_only_waiting_jobs()
    start_example(workers)
    workers.await_replicas(10)

    def shows_the_guides_event() -> bool:
        return any(event.split(": ", 1)[1] in PAGE.read_text() for event in workers.events("reason=ScaleDownManaged"))

    until("the event that the guide shows", shows_the_guides_event)
    workers.await_replicas(1)
    assert not workers.queue.busy_pods_removed() and not workers.queue.unfinished()


@case(GUIDE, "long")
def keda_alone_interrupts_jobs(workers: Workers) -> None:
    """What the case above prevents."""
    workers.leave_to_keda()
    start_example(workers)

    until("an interrupted job", workers.queue.interrupted, patience=200)


@case(GUIDE, "long", minimum=[0, 1], metric=["all", "waiting"])
def a_job_outlasts_the_cooldown(workers: Workers, minimum: int, metric: str) -> None:
    """It is lost only if KEDA may scale to zero and does not count it, as the guide warns."""
    workers.spec |= {"minReplicaCount": minimum, "cooldownPeriod": 30, "pollingInterval": 5}
    if metric == "waiting":
        workers.count_only_waiting_jobs()

    workers.queue.add(120)
    workers.deploy()

    if minimum == 0 and metric == "waiting":
        until("an interrupted job", workers.queue.interrupted, patience=150)
        return
    until("the job", lambda: not workers.queue.unfinished(), patience=120 + PATIENCE)
    assert not workers.queue.busy_pods_removed()


@case(GUIDE, "long")
def keda_scales_to_zero_and_back(workers: Workers) -> None:
    """A schedule does not start the workload again, but a job does."""
    workers.spec |= {"minReplicaCount": 0, "cooldownPeriod": 30, "pollingInterval": 5}
    workers.queue.add(30, 30, 30)
    workers.deploy()
    workers.await_replicas(0)

    workers.annotate(SCHEDULED)
    before = list(workers.queue.replicas)
    time.sleep(45)
    assert workers.queue.replicas == before

    workers.queue.add(60)
    workers.await_replicas(6)


@case(GUIDE, "long", pause=["paused", "paused-scale-in"], value=["true"])
@case(GUIDE, "long", pause=["paused-replicas"], value=["4"])
def a_pause_stops_a_scale_down(workers: Workers, pause: str, value: str) -> None:
    workers.deploy(replicas=4)
    workers.annotate({f"autoscaling.keda.sh/{pause}": value})
    time.sleep(110)
    assert workers.queue.replicas == [4]

    workers.annotate({f"autoscaling.keda.sh/{pause}": None})
    workers.await_replicas(1)


@case(GUIDE, "long", pause=["paused", "paused-scale-out"], value=["true"])
@case(GUIDE, "long", pause=["paused-replicas"], value=["1"])
def a_pause_stops_a_scale_up(workers: Workers, pause: str, value: str) -> None:
    """Both the jobs and a schedule need more pods."""
    workers.annotations.update(FAST)
    workers.deploy()
    workers.annotate({f"autoscaling.keda.sh/{pause}": value} | SCHEDULED)
    time.sleep(10)
    workers.queue.add(200, 200, 200)
    time.sleep(60)
    assert workers.queue.replicas == [1]

    workers.annotate({f"autoscaling.keda.sh/{pause}": None})
    workers.await_replicas(6)


@case(GUIDE, "long")
def the_way_back_lets_kubernetes_scale_down(workers: Workers) -> None:
    workers.deploy(replicas=4)

    advanced = {"horizontalPodAutoscalerConfig": {"behavior": {"scaleDown": {"selectPolicy": "Max"}}}}
    workers.cluster.api("PATCH", f"{SCALED_OBJECTS}/{workers.name}", {"spec": {"advanced": advanced}})
    workers.annotate(dict.fromkeys(workers.annotations))

    workers.await_replicas(1)
    until("the built-in controller's event", lambda: workers.events("source=horizontal-pod-autoscaler,type=Normal"))
    assert "Disabled" not in str(workers.cluster.api("GET", f"{HPAS}/keda-hpa-{workers.name}")["spec"])


def prepare_outage(workers: Workers, fallback: int) -> None:
    """The trigger gets a list of its own, so that only KEDA's reads fail if that key becomes a string."""
    workers.count_only_waiting_jobs()
    workers.spec["triggers"][0]["metadata"]["listName"] = f"{workers.name}-trigger"
    workers.spec["fallback"] = {"failureThreshold": FAILURE_THRESHOLD, "replicas": fallback}


@case(GUIDE, "long", mode=["alone", "assisted", "managed"])
def an_outage_reaches_the_fallback(workers: Workers, mode: str) -> None:
    """KEDA counts failed reads. Flyball may add one to those of the built-in controller, as assist mode always does."""
    prepare_outage(workers, fallback=4)
    workers.annotations.update(FAST)
    # KEDA's own polls would count, too.
    workers.spec["pollingInterval"] = 3600
    if mode == "alone":
        workers.leave_to_keda()
    if mode == "assisted":
        workers.annotations.update(dict.fromkeys(MANAGED, "false"))
        del workers.scale_down["selectPolicy"]

    workers.deploy()

    # The outage begins 5 s after a sync of the built-in controller, so its reads fail after 10, 25, 40 and 55 s.
    time.sleep(35)
    redis(f"SET {workers.name}-trigger no-list")
    start = time.monotonic()
    until(
        "the fallback", lambda: "FallbackExists" in str(workers.cluster.api("GET", f"{SCALED_OBJECTS}/{workers.name}"))
    )

    seconds = time.monotonic() - start

    print(f"       {mode}: the fallback began after {seconds:.0f} s")
    assert seconds > 15 * (FAILURE_THRESHOLD - 1)
    workers.await_replicas(4)


@case(GUIDE, "long")
def busy_pods_stay_in_a_fallback(workers: Workers) -> None:
    prepare_outage(workers, fallback=2)
    workers.queue.add(200, 200, 200, 200)
    workers.deploy(replicas=6)
    redis(f"SET {workers.name}-trigger no-list")

    workers.await_replicas(4)
    workers.await_replicas(2)
    assert not workers.queue.busy_pods_removed()


@case(OWN_KEDA, "long")
def restarts_of_the_metrics_server_hardly_delay_a_scale_down(managed: Workers) -> None:
    """Both workloads scale on one list, from which no worker takes a job."""
    alone = Workers(managed.guide, "alone")
    alone.leave_to_keda()
    managed.annotations.update(FAST)
    for workers in (alone, managed):
        workers.count_only_waiting_jobs()
        workers.spec["triggers"][0]["metadata"]["listName"] = "both"
        workers.deploy()

    restart_adapter(managed.cluster, seconds=5)
    time.sleep(120)
    restart_adapter(managed.cluster, seconds=5)

    redis("RPUSH both a b c d e")
    for workers in (alone, managed):
        workers.await_replicas(5)
    redis("DEL both")
    start = time.monotonic()

    seconds: dict[Workers, float] = {}

    def have_scaled_down() -> bool:
        for workers in (alone, managed):
            if workers.queue.replicas[-1] == 1:
                seconds.setdefault(workers, time.monotonic() - start)
        return len(seconds) == 2

    until("both scale-downs", have_scaled_down, patience=300)

    print(f"       the scale-down took {seconds[managed]:.0f} s, and {seconds[alone]:.0f} s with KEDA alone")
    assert seconds[managed] <= seconds[alone] + 30
