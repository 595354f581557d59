"""What `flyball explain` says about a managed autoscaler that does not scale down."""

from suite.case import case
from suite.workloads.apps import APPS, App
from suite.workloads.gauges import scraped
from suite.workloads.managed import SHORT_WINDOW, autoscaled


def answer(app: App) -> str:
    """The part before the details, on one line."""
    output = app.run("flyball", "explain", f"hpa/{app.name}", code=None)
    return " ".join(output.split("How it was decided")[0].split())


@case(APPS, "long")
def pods_that_do_not_respond_are_not_called_busy(app: App) -> None:
    with scraped(app.deploy(6), lambda _: None):
        app.metric = lambda: 10
        app.await_event("ScaleDownManaged", "would be 1")
        said = answer(app)

    assert "MetricSource" in said and "are busy" not in said, said


@case(APPS, "long")
def a_decision_from_before_an_outage_is_not_repeated(app: App) -> None:
    """Flyball stops at 2 replicas. Then the load rises to 6 pods, and falls again."""
    with autoscaled(app.deploy(2), seconds=SHORT_WINDOW):
        app.await_event("ScaleDownManaged", "Flyball keeps 2")

    app.metric = lambda: 60
    app.await_pods(6)
    app.metric = lambda: 20
    for _ in range(4):
        app.await_built_in_sync()

    said = answer(app)
    assert "stays at 6" in said and "Flyball" in said, said
    assert "Flyball keeps 2" not in said, said
