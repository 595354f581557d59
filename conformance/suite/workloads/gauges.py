"""Lets the pods of an `App` export their running jobs, and a MetricSource scrape them."""

import contextlib
from collections.abc import Callable

from suite.cluster import Quiet, Server
from suite.objects import FAST, Object, options
from suite.workloads.apps import App
from suite.workloads.managed import SHORT_WINDOW, handed_over, managed_hpa

METRIC = "scraped_jobs"
"""The stand-in for the custom metrics API does not have this one."""
NO_SERIES = "# TYPE jobs_running gauge\n"

Page = Callable[[str], str | None]
"""The response of the pod with this name. With None, it accepts the connection and does not respond."""


def gauge(jobs: int) -> str:
    return f"{NO_SERIES}jobs_running {jobs}\n"


def create_source(app: App, spec: Object) -> None:
    head = {"apiVersion": "metrics.flyball.dev/v1", "kind": "MetricSource", "metadata": {"name": app.name}}
    sources = f"/apis/metrics.flyball.dev/v1/namespaces/{app.namespace}/metricsources"
    app.cluster.api("POST", sources, head | {"spec": spec})


def export(app: App, page: Page) -> None:
    class Exporter(Quiet):
        def do_GET(self) -> None:
            names = {pod.address: pod.name for pod in app.stage.kubelet.pods(app.namespace)}
            body = page(names[self.connection.getsockname()[0]])
            if body is None:
                self.rfile.read()
                return

            self.send_response(200)
            self.send_header("Content-Type", "text/plain")
            self.end_headers()
            self.wfile.write(body.encode())

    # One server has the addresses of all pods. The cluster's network has only loopback.
    port = app.cluster.serve(Server(("", 0), Exporter))
    pods = {"selector": {"matchLabels": {"app": app.name}}, "port": port}
    create_source(app, {"pods": pods, "metrics": [{"name": METRIC, "gauge": "jobs_running"}]})


def scraping_hpa(app: App, **more: str) -> Object:
    """An HPA that keeps the pods whose gauge is above 0, and has these further options."""
    return managed_hpa(app, SHORT_WINDOW, FAST | options(scale_down_metric=METRIC, **more)["annotations"])


def scraped(app: App, page: Page, **more: str) -> contextlib.AbstractContextManager[None]:
    """Exports the pages, creates `scraping_hpa`, and runs the controller."""
    export(app, page)
    return handed_over(app, scraping_hpa(app, **more))
