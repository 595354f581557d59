"""A scale-down policy counts from the replica count at the start of its period.

So Kubernetes removes the pods of a short burst in one step, although the policy allows one pod in ten minutes."""

import contextlib
import time

from suite.case import case
from suite.objects import MANAGED, NATIVE
from suite.workloads.apps import APPS, App
from suite.workloads.managed import managing


@case(APPS, "long", alone=[True, False])
def the_pods_of_a_burst_go_after_the_window(app: App, alone: bool) -> None:
    down = {
        "stabilizationWindowSeconds": 30,
        "policies": [{"type": "Pods", "value": 1, "periodSeconds": 600}],
        "selectPolicy": "Max" if alone else "Disabled",
    }
    app.deploy(8).autoscale(NATIVE, {} if alone else {"annotations": MANAGED}, behavior={"scaleDown": down})

    with contextlib.nullcontext() if alone else managing(app):
        app.metric = lambda: 160
        app.await_pods(16)
        app.metric = lambda: 80
        time.sleep(150)

    assert app.replicas[-1] == 8
