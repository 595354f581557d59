"""A scale-down doesn't depend on Flyball's own reads, which pause after failures."""

import time

from suite.case import case
from suite.objects import FAST, FLYBALL, MANAGED, NATIVE
from suite.timing import until
from suite.workloads.apps import APPS, App
from suite.workloads.managed import managing

WINDOW = 30
SYNCS = WINDOW // 15 + 2
"""Kubernetes alone scales down within the syncs of one window, and Flyball may need two more."""


def autoscale(app: App, replicas: int) -> None:
    down = {"stabilizationWindowSeconds": WINDOW, "selectPolicy": "Disabled"}
    app.deploy(replicas).autoscale(NATIVE, {"annotations": FAST | MANAGED}, behavior={"scaleDown": down})


def assert_scales_down(app: App, load: int, replicas: int) -> None:
    app.metric = lambda: load
    last_sync = len(app.built_in_reads) + SYNCS

    until("a scale-down or the last sync", lambda: app.replicas[-1] <= replicas or len(app.built_in_reads) > last_sync)
    assert app.replicas[-1] == replicas


@case(APPS, "long")
def pods_go_after_each_restart_of_the_adapter(app: App) -> None:
    """It is away for five seconds, as when the nodes are upgraded. A burst follows each time."""
    team = [app, *(App(app.stage, f"mail-{number}", app.namespace) for number in range(1, 4))]
    for one in team:
        autoscale(one, replicas=1)

    with managing(app):
        for _ in range(3):
            for one in team:
                one.metric = lambda: None
            time.sleep(5)
            for one in team:
                one.metric = lambda: 10

            app.metric = lambda: 50
            app.await_pods(5)
            assert_scales_down(app, load=10, replicas=1)
            time.sleep(45)


@case(APPS, "ci", load=[20])
@case(APPS, "long", load=[0])
def pods_go_although_flyball_can_read_nothing(app: App, load: int) -> None:
    """The status rounds 20 for six pods up to 3334m each, which could mean three pods. With 0, it never changes."""

    def refuse() -> None:
        app.next_read[FLYBALL] = refuse

    refuse()
    autoscale(app, replicas=6)

    with managing(app):
        assert_scales_down(app, load, replicas=max(load // 10, 1))

    assert not app.flyball_reads
