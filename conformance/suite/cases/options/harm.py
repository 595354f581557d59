"""Ways in which an option could leave a workload worse off than the built-in controller alone."""

import time

from suite.case import case
from suite.objects import CPU, TWIN, options, window
from suite.timing import until
from suite.workloads.apps import APPS, App


@case(APPS, "long", others=[1], period=[15], repetition=range(6))
@case(APPS, "long", others=[3], period=[15], repetition=range(3))
@case(APPS, "long", others=[1], period=[20, 30])
@case(APPS, "long", others=[3], period=[30])
def a_metric_hangs(app: App, others: int, period: int, repetition: int = 0) -> None:
    """It fails after 55 s, while those of other autoscalers work. The other metric and the fallback must be used.

    With equal periods, the result depends on the order of the syncs, so those variants are repeated."""
    app.deploy(2)
    app.autoscale(TWIN, options(fallback_replicas="9", fallback_after="1m"), metrics=[app.external(), CPU])

    for number in range(others):
        App(app.stage, f"other{number}", app.namespace).deploy(2).autoscale(TWIN, syncPeriodSeconds=period)

    with app.flyball("twin"):
        time.sleep(35)
        app.metric = lambda: time.sleep(55)
        app.millicores = lambda _: 2000 // len(app.ready)
        app.await_pods(9, patience=270)


@case(APPS, "ci")
def the_busy_timeout_ends_new_jobs(app: App) -> None:
    """Six workers keep up with their queue, so it is empty, and they are always busy."""
    app.deploy(6)
    app.metric = lambda: 0
    app.busy = dict.fromkeys(app.ready, time.monotonic())
    waits = options(scale_down_order="least-loaded", scale_down_metric="jobs", busy_above="0", busy_timeout="40s")
    app.autoscale(TWIN, waits, syncPeriodSeconds=3, behavior=window(5))

    with app.flyball("idle-pods-first"):
        until("an interrupted job", lambda: app.interrupted, patience=150)
        app.await_event("BusyPodsRemoved")

    assert "BusyPodsRemoved" in app.warnings()


@case(APPS, "ci")
def the_remaining_pods_share_a_node(app: App) -> None:
    """Four pods on three nodes become two. The two that share a node have 2% more load."""
    app.deploy(4)
    nodes = dict(zip(app.ready, "aabc", strict=True))
    for pod, node in nodes.items():
        app.ready_pods[pod].bind(node)

    app.millicores = lambda pod: 102 if nodes[pod] == "a" else 100
    app.autoscale(TWIN, options(scale_down_order="least-loaded"), minReplicas=2, metrics=[CPU], behavior=window(5))

    with app.flyball("idle-pods-first"):
        app.await_pods(2)

    assert len({nodes[pod] for pod in app.ready}) == 2


@case(APPS, "long")
def a_low_value_after_an_outage_removes_pods(app: App) -> None:
    """The fallback is below the replica count, and the outage is longer than the window."""
    app.deploy(12)
    app.autoscale(TWIN, options(fallback_replicas="5", fallback_after="6s"), syncPeriodSeconds=3, behavior=window(20))

    with app.flyball("twin"):
        until("a whole sync", lambda: app.flyball_reads >= 2)
        app.metric = lambda: None
        time.sleep(32)
        assert app.replicas == [12]

        app.metric = lambda: 0
        assert app.seconds_until_scaled() > 8
