"""Several managed autoscalers with a period of 3 s share `--adapter-qps`."""

from suite.case import case
from suite.workloads.apps import APPS, App
from suite.workloads.managed import managed_hpa


def autoscale_with_others(app: App, count: int, replicas: int) -> None:
    """Creates the HPA of `app`, and more workloads in its namespace."""
    others = [App(app.stage, f"other-{number}", app.namespace).deploy(replicas) for number in range(count)]
    for one in [*others, app]:
        app.cluster.api("POST", app.autoscalers(), managed_hpa(one))
    app.await_built_in_sync()


@case(APPS, "long")
def workloads_at_zero_take_no_share(app: App) -> None:
    """Flyball should read five times for each sync of the built-in controller. An equal share would allow one read."""
    autoscale_with_others(app.deploy(1), count=14, replicas=0)

    with app.flyball("managed", "--adapter-qps=1"):
        app.await_event("ScaleDownManaged", "Flyball keeps")
        # The limit allows a burst at first.
        for _ in range(2):
            app.await_built_in_sync()

        app.flyball_reads = 0
        for _ in range(4):
            app.await_built_in_sync()

    assert app.flyball_reads >= 16, app.flyball_reads
    assert not app.warnings()


@case(APPS, "long")
def a_period_that_the_limit_prevents_is_reported(app: App) -> None:
    autoscale_with_others(app.deploy(1), count=7, replicas=1)

    with app.flyball("managed", "--adapter-qps=1"):
        app.await_event("SyncsLate", "adapter-qps", patience=200)
