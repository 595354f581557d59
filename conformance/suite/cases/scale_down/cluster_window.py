"""The built-in controller runs with a window of seven minutes, and the HPA has none of its own, as in the manual's recipe."""

import contextlib
import time

from suite.case import Setup, Subjects, case
from suite.cluster import Cluster
from suite.objects import MANAGED, NATIVE
from suite.timing import until
from suite.workloads.apps import App, Stage
from suite.workloads.managed import managing


def prepare(cluster: Cluster) -> Subjects[App]:
    stage = Stage(cluster)
    cluster.processes["built-in"].kill()
    cluster.start_built_in("15s", "--horizontal-pod-autoscaler-downscale-stabilization=7m")
    yield lambda: App(stage)


LONG_WINDOW = Setup(prepare, cpu="much")


@case(LONG_WINDOW, "long", alone=[True, False])
def the_first_step_keeps_the_pods_of_that_window(app: App, alone: bool) -> None:
    down = {"selectPolicy": "Max" if alone else "Disabled"}
    app.deploy(12).autoscale(NATIVE, {} if alone else {"annotations": MANAGED}, behavior={"scaleDown": down})
    app.await_built_in_sync()

    with contextlib.nullcontext() if alone else managing(app):
        app.metric = lambda: 100
        time.sleep(90)
        app.metric = lambda: 20
        until("a scale-down", lambda: len(app.replicas) > 1, 420)

    assert app.replicas[1] >= 10
