"""A pod without a fresh value is neither idle nor busy. Where half of 12 pods must go, a random choice would be right
once in 924 times."""

import time

from suite.case import case
from suite.objects import FAST, FLYBALL, options
from suite.workloads.apps import APPS, App
from suite.workloads.gauges import NO_SERIES, export, gauge, scraped, scraping_hpa
from suite.workloads.managed import SHORT_WINDOW, handed_over, managed_hpa

UNKNOWN = "FailedGetPodLoad"


@case(APPS, "long")
def pods_without_a_series_go_before_busy_ones(app: App) -> None:
    """A gauge with labels has no series before the pod's first job."""
    app.deploy(12).start_jobs(sorted(app.ready)[::2])

    with scraped(app, lambda pod: gauge(1) if pod in app.busy else NO_SERIES, busy_timeout="70s"):
        app.metric = lambda: 60
        app.await_pods(6)

    assert not app.interrupted
    assert UNKNOWN in app.warnings()
    assert "12 pods are busy" not in app.messages("ScaleDownManaged")


@case(APPS, "ci")
def a_pod_that_does_not_respond_during_its_job_stays(app: App) -> None:
    """Its last value is 0, and the scale-down comes before the MetricSource drops that."""
    app.deploy(12)

    with scraped(app, lambda pod: None if pod in app.busy else gauge(0)):
        app.metric = lambda: 60
        app.start_jobs(sorted(app.ready)[::2])
        app.await_pods(6)

    assert not app.interrupted


@case(APPS, "long")
def hung_pods_go_before_idle_ones_after_the_timeout(app: App) -> None:
    hung = set(sorted(app.deploy(12).ready)[::2])

    with scraped(app, lambda pod: None if pod in hung else gauge(0), busy_timeout="30s"):
        app.await_event(UNKNOWN, patience=90)
        time.sleep(30)
        app.metric = lambda: 60
        app.await_pods(6)

    assert hung.isdisjoint(app.ready)


@case(APPS, "long")
def a_failed_read_does_not_restart_the_timeout(app: App) -> None:
    """All pods stay busy, and the reads never work for as long as the timeout."""
    app.deploy(4).start_jobs(app.ready)
    hpa = managed_hpa(app, SHORT_WINDOW, FAST | options(busy_timeout="60s")["annotations"])

    with handed_over(app, hpa):
        app.metric = lambda: 10
        app.await_event("ScaleDownManaged", "4 pods are busy")

        for _ in range(3):
            app.next_read[FLYBALL] = lambda: None
            time.sleep(55)

    assert app.replicas == [4, 1]


@case(APPS, "long", cause=["no response", "no source"])
def an_unreadable_load_is_reported(app: App, cause: str) -> None:
    """A NetworkPolicy blocks the scrapes, or nothing serves the metric, as after `podMetrics.enabled=false`."""
    app.deploy(6)
    if cause == "no response":
        export(app, lambda _: None)

    with handed_over(app, scraping_hpa(app)):
        app.metric = lambda: 10
        app.await_event(UNKNOWN, "scraped_jobs")
        app.await_event("ScaleDownManaged", "unknown", patience=90)

    assert app.replicas == [6]
    assert "are busy" not in app.messages("ScaleDownManaged")
