"""Two tools disagree about `maxReplicas`, so it changes between 99 and 100 every ten seconds.

That decides nothing for ten idle pods, and Kubernetes alone makes each step of the policy."""

import contextlib
import itertools
import threading
import time

from suite.case import case
from suite.objects import MANAGED, NATIVE
from suite.timing import in_background
from suite.workloads.apps import APPS, App
from suite.workloads.managed import managing


def keep_changing(app: App, stop: threading.Event) -> None:
    maximums = itertools.cycle([99, 100])
    while not stop.wait(10):
        app.patch_hpa({"spec": {"maxReplicas": next(maximums)}})


@case(APPS, "long", alone=[True, False])
def the_steps_go_on_while_the_maximum_changes(app: App, alone: bool) -> None:
    down = {
        "stabilizationWindowSeconds": 15,
        "policies": [{"type": "Pods", "value": 2, "periodSeconds": 40}],
        "selectPolicy": "Max" if alone else "Disabled",
    }
    app.deploy(10).autoscale(NATIVE, {} if alone else {"annotations": MANAGED}, behavior={"scaleDown": down})
    app.await_built_in_sync()
    stop = threading.Event()

    with contextlib.nullcontext() if alone else managing(app):
        in_background(keep_changing, app, stop)
        app.metric = lambda: 0
        time.sleep(210)
        stop.set()

    assert app.replicas[-1] <= 4, app.messages("ScaleDownManaged")
