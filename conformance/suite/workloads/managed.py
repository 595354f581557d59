"""An `App` whose scale-downs Flyball manages."""

import contextlib
from collections.abc import Iterator

from suite.objects import FAST, MANAGED, NATIVE, Object, options, window
from suite.timing import until
from suite.workloads.apps import App

WINDOW = 60
KEEP_BUSY_PODS = options(scale_down_order="least-loaded", scale_down_metric="jobs", busy_above="0")["annotations"]


def managed_hpa(app: App, seconds: int = WINDOW, period: Object = FAST) -> Object:
    behavior = {"scaleDown": {"stabilizationWindowSeconds": seconds, "selectPolicy": "Disabled"}}
    return app.autoscaler(NATIVE, {"annotations": MANAGED | KEEP_BUSY_PODS | period}, behavior=behavior)


@contextlib.contextmanager
def managing(app: App) -> Iterator[None]:
    """Runs the chart's controller for the namespace. The block begins after a sync of both controllers."""
    events = f"/api/v1/namespaces/{app.namespace}/events?fieldSelector=reason=ScaleDownManaged"

    with app.flyball("managed"):
        until("a decision of Flyball", lambda: "Flyball keeps" in str(app.cluster.api("GET", events)))
        app.await_built_in_sync()
        yield


def autoscaled(app: App, alone: bool = False, seconds: int = WINDOW) -> contextlib.AbstractContextManager[None]:
    """Creates the HPA, with a window of `seconds`. If it is `alone`, Flyball does not run."""
    if alone:
        app.autoscale(behavior=window(seconds))
        app.await_built_in_sync()
        return contextlib.nullcontext()

    app.cluster.api("POST", app.autoscalers(), managed_hpa(app, seconds))
    return managing(app)
