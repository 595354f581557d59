"""Another controller keeps writing the HPA, so each status of the built-in controller ends in a conflict.

Kubernetes alone scales all the same, because it writes the status last. The metric takes a second."""

import contextlib
import threading
import time

from suite.case import case
from suite.objects import MANAGED, NATIVE
from suite.timing import in_background
from suite.workloads.apps import APPS, App
from suite.workloads.managed import managing


def slowly(value: int) -> int:
    time.sleep(1)
    return value


def keep_annotating(app: App, stop: threading.Event) -> None:
    while not stop.wait(0.5):
        app.patch_hpa({"metadata": {"annotations": {"example.com/reconciled-at": str(time.time())}}})


@case(APPS, "long", alone=[True, False])
def pods_go_or_a_warning_says_why_the_status_is_not_written(app: App, alone: bool) -> None:
    down = {"stabilizationWindowSeconds": 30, "selectPolicy": "Max" if alone else "Disabled"}
    app.deploy(8).autoscale(NATIVE, {} if alone else {"annotations": MANAGED}, behavior={"scaleDown": down})
    app.await_built_in_sync()
    stop = threading.Event()

    with contextlib.nullcontext() if alone else managing(app):
        in_background(keep_annotating, app, stop)
        app.metric = lambda: slowly(20)
        time.sleep(180)
        stop.set()

    warnings = str(app.messages("ScaleDownNotManaged"))
    assert app.replicas[-1] == 2 or "another client writes the HPA" in warnings, app.messages("ScaleDownManaged")
