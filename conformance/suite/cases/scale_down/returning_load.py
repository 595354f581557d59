"""Kubernetes counts its own scale-downs in a scale-up policy, so removed pods can return at once. Those that Flyball has
removed must return as soon. The history `alone` shows Kubernetes without Flyball."""

import contextlib
import time

from suite.case import case
from suite.timing import until
from suite.workloads.apps import APPS, App
from suite.workloads.managed import SHORT_WINDOW, handed_over, managed_hpa

SYNCS = 3
"""After so many syncs of the built-in controller, the pods must be back. The policy's period lasts for 40."""


def limited(app: App, pods: int, alone: bool) -> contextlib.AbstractContextManager[None]:
    """Creates an HPA that may add so many pods in ten minutes."""
    hpa = managed_hpa(app, SHORT_WINDOW, annotations={})
    behavior = hpa["spec"]["behavior"]
    behavior["scaleUp"] = {"policies": [{"type": "Pods", "value": pods, "periodSeconds": 600}]}
    if not alone:
        return handed_over(app, hpa)

    behavior["scaleDown"]["selectPolicy"] = "Max"
    app.autoscale(behavior=behavior)
    return contextlib.nullcontext()


def scale_down(app: App, steps: list[int]) -> None:
    """The load ends, but at each step so many pods are still busy."""
    pods = app.ready
    app.start_jobs(pods)
    app.metric = lambda: 0

    for busy in steps:
        app.busy = {pod: app.busy[pod] for pod in pods[:busy]}
        app.await_pods(max(busy, 1))
        # Kubernetes' history can forget a scale-down after the period of the scale-down policy, 15 s.
        time.sleep(20)


@case(APPS, "ci", history=["three steps"], follows_scale_up=[True])
@case(APPS, "long", history=["three steps"], follows_scale_up=[False])
@case(APPS, "long", history=["alone", "one step", "restart"], follows_scale_up=[True, False])
def removed_pods_come_back(app: App, history: str, follows_scale_up: bool) -> None:
    app.deploy(1 if follows_scale_up else 9)

    with contextlib.ExitStack() as controller:
        controller.enter_context(limited(app, pods=8 if follows_scale_up else 2, alone=history == "alone"))
        app.metric = lambda: 90
        app.await_pods(9)
        scale_down(app, [5, 3, 0] if history == "three steps" else [0])

        if history == "restart":
            app.await_event("ScaleChangesStored")
            controller.close()
            controller.enter_context(app.flyball("managed"))

        app.metric = lambda: 90
        last_sync = len(app.built_in_reads) + SYNCS
        until("the pods or the last sync", lambda: app.replicas[-1] == 9 or len(app.built_in_reads) >= last_sync)

    assert app.replicas[-1] == 9
