"""An `App` whose scale-downs Flyball manages."""

import contextlib
from collections.abc import Iterator

from suite.objects import FAST, MANAGED, NATIVE, Object, options, window
from suite.workloads.apps import App

WINDOW = 60
SHORT_WINDOW = 15
KEEP_BUSY_PODS = options(scale_down_order="least-loaded", scale_down_metric="jobs", busy_above="0")["annotations"]


def managed_hpa(app: App, seconds: int = WINDOW, annotations: Object = FAST) -> Object:
    """An HPA that keeps busy pods, and also has these annotations."""
    behavior = {"scaleDown": {"stabilizationWindowSeconds": seconds, "selectPolicy": "Disabled"}}
    return app.autoscaler(NATIVE, {"annotations": MANAGED | KEEP_BUSY_PODS | annotations}, behavior=behavior)


@contextlib.contextmanager
def managing(app: App) -> Iterator[None]:
    """Runs the chart's controller for the namespace. The block begins after a sync of both controllers."""
    with app.flyball("managed"):
        app.await_event("ScaleDownManaged", "Flyball keeps")
        app.await_built_in_sync()
        yield


def handed_over(app: App, hpa: Object) -> contextlib.AbstractContextManager[None]:
    """Creates this HPA, and runs the controller."""
    app.cluster.api("POST", app.autoscalers(), hpa)
    return managing(app)


def autoscaled(app: App, alone: bool = False, seconds: int = WINDOW) -> contextlib.AbstractContextManager[None]:
    """Creates the HPA, with a window of `seconds`. If it is `alone`, Flyball does not run."""
    if alone:
        app.autoscale(behavior=window(seconds))
        app.await_built_in_sync()
        return contextlib.nullcontext()

    return handed_over(app, managed_hpa(app, seconds))
