"""A policy of two pods in ten minutes also holds if Flyball restarts."""

import contextlib
import time

from suite.case import case
from suite.objects import MANAGED, NATIVE
from suite.workloads.apps import APPS, App


@case(APPS, "long", alone=[True, False])
def no_restart_allows_another_step(app: App, alone: bool) -> None:
    down = {
        "stabilizationWindowSeconds": 15,
        "policies": [{"type": "Pods", "value": 2, "periodSeconds": 600}],
        "selectPolicy": "Max" if alone else "Disabled",
    }
    app.deploy(10).autoscale(NATIVE, {} if alone else {"annotations": MANAGED}, behavior={"scaleDown": down})
    app.metric = lambda: 10

    for _ in range(3):
        with contextlib.nullcontext() if alone else app.flyball("managed"):
            time.sleep(75)

    assert app.replicas == [10, 8]
