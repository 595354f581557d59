"""What can come between Flyball's choice of a pod and its removal."""

from suite.case import case
from suite.objects import DELETION_COST
from suite.workloads.apps import APPS, App
from suite.workloads.gauges import gauge, scraped
from suite.workloads.managed import SHORT_WINDOW, autoscaled


@case(APPS, "ci")
def a_pod_that_takes_a_job_after_its_mark_stays(app: App) -> None:
    """The first pod that is scraped while it has a deletion cost has just begun a job."""

    def page(pod: str) -> str:
        metadata = app.cluster.api("GET", f"/api/v1/namespaces/{app.namespace}/pods/{pod}")["metadata"]
        if not app.busy and DELETION_COST in metadata.get("annotations", {}):
            app.start_jobs([pod])
        return gauge(int(pod in app.busy))

    with scraped(app.deploy(2), page):
        app.metric = lambda: 10
        app.await_pods(1)

    assert not app.interrupted
    assert app.ready == list(app.busy), "Flyball must read the marked pod again, and then remove the other"


@case(APPS, "long")
def costs_of_another_tool_are_reported(app: App) -> None:
    """All pods have the same cost, as from their template, so any scale-down could remove the busy one."""
    app.deploy(8).start_jobs(app.ready[:1])
    app.run("kubectl", "annotate", "pods", "--all", f"{DELETION_COST}=100")

    with autoscaled(app, seconds=SHORT_WINDOW):
        app.metric = lambda: 10
        app.await_event("FailedMarkIdlePods", "cost")

    assert app.replicas == [8]
