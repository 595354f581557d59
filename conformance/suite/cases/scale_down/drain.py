"""Between two steps of a policy, a drain evicts five of eight pods, and the new ones start slowly.

The CPU of the other three recommends three pods. Kubernetes keeps seven, because that is in its window."""

import contextlib
import time

from suite.case import case
from suite.objects import CPU, FAST, MANAGED, NATIVE
from suite.timing import sleep_until
from suite.workloads.apps import APPS, App
from suite.workloads.managed import managing


@case(APPS, "long", alone=[True, False])
def the_window_keeps_the_recommendation_from_before_the_drain(app: App, alone: bool) -> None:
    down = {
        "stabilizationWindowSeconds": 120,
        "policies": [{"type": "Percent", "value": 50, "periodSeconds": 60}],
        "selectPolicy": "Max" if alone else "Disabled",
    }
    app.deploy(16)
    app.millicores = lambda _: 3360 // len(app.ready)
    # The external metric only shows when the built-in controller syncs.
    app.metric = lambda: 0
    metadata = {} if alone else {"annotations": FAST | MANAGED}
    app.autoscale(NATIVE, metadata, metrics=[CPU, app.external()], behavior={"scaleDown": down})

    with contextlib.nullcontext() if alone else managing(app):
        app.await_pods(8, patience=240)
        first_step = time.time()

        sleep_until(first_step + 20)
        app.await_built_in_sync()
        time.sleep(1)
        app.millicores = lambda _: 420
        app.start_seconds = 120
        for pod in list(app.ready_pods.values())[:5]:
            pod.remove()
        sleep_until(first_step + 110)

    assert min(app.replicas) == 7
