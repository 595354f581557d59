"""The options work for a twin, and for an HPA whose scale-downs Flyball manages."""

import contextlib
import time

from suite.case import case
from suite.objects import ALWAYS_SIX, NATIVE, PERIOD, PREFIX, TWIN, options, window
from suite.workloads.apps import APPS, App, Mode
from suite.workloads.managed import managed_hpa

MODES = ["twin", "managed"]
SHORT_WINDOW = 10


def with_options(app: App, mode: Mode, **values: str) -> contextlib.AbstractContextManager[object]:
    """Creates the autoscaler, and runs Flyball."""
    if mode == "twin":
        app.autoscale(TWIN, options(**values), syncPeriodSeconds=PERIOD, behavior=window(SHORT_WINDOW))
    else:
        hpa = managed_hpa(app, SHORT_WINDOW)
        hpa["metadata"]["annotations"] |= options(**values)["annotations"]
        app.cluster.api("POST", app.autoscalers(), hpa)

    return app.flyball(mode)


def remove_option(app: App, mode: Mode, name: str) -> None:
    autoscalers = app.autoscalers(TWIN if mode == "twin" else NATIVE)
    app.cluster.api("PATCH", f"{autoscalers}/{app.name}", {"metadata": {"annotations": {PREFIX + name: None}}})


@case(APPS, "ci", mode=MODES)
def a_schedule_raises_the_minimum(app: App, mode: Mode) -> None:
    with with_options(app.deploy(2), mode, schedule=ALWAYS_SIX):
        app.await_pods(6)

        remove_option(app, mode, "schedule")
        app.await_pods(2)


@case(APPS, "ci", mode=MODES)
def a_pause_keeps_the_pods_until_it_is_removed(app: App, mode: Mode) -> None:
    with with_options(app.deploy(6), mode, paused="down"):
        app.metric = lambda: 20
        time.sleep(6 * SHORT_WINDOW)
        assert app.replicas == [6]

        remove_option(app, mode, "paused")
        app.await_pods(2)


@case(APPS, "ci", mode=MODES)
def a_fallback_adds_pods_while_the_metric_fails(app: App, mode: Mode) -> None:
    with with_options(app.deploy(2), mode, fallback_replicas="5", fallback_after="10s"):
        app.metric = lambda: None
        app.await_pods(5)

        app.metric = lambda: 20
        app.await_pods(2)
