"""What docs/queue-workers.md advises for other workers than its example, and what the other settings cost."""

import json

from suite.case import case
from suite.neighbours.prometheus import PROMETHEUS, query_prometheus, start_prometheus
from suite.objects import FAST, FLYBALL, PREFIX, Object
from suite.timing import until
from suite.workloads.apps import APPS, App
from suite.workloads.gauges import METRIC, create_source, export, gauge, scraped, scraping_hpa
from suite.workloads.managed import WINDOW, handed_over, managed_hpa
from suite.workloads.queue_guide import PAGE, guide_file


def forty_jobs(app: App) -> dict[str, int]:
    """The jobs of each of 16 pods. Four pods with ten slots would be enough, but none is ever idle."""
    return dict(zip(sorted(app.deploy(16).ready), [4, 2, 2, 2] * 4, strict=True))


@case(APPS, "long")
def pods_with_many_jobs_scale_down_without_busy_above(app: App) -> None:
    jobs = forty_jobs(app)
    export(app, lambda pod: gauge(jobs[pod]))
    hpa = scraping_hpa(app)
    del hpa["metadata"]["annotations"][f"{PREFIX}busy-above"]

    with handed_over(app, hpa):
        app.metric = lambda: 40
        app.await_pods(4)

    assert app.replicas == [16, 4]
    assert [jobs[pod] for pod in app.ready] == [4] * 4


@case(APPS, "long")
def pods_with_many_jobs_get_a_warning_with_busy_above(app: App) -> None:
    jobs = forty_jobs(app)

    with scraped(app, lambda pod: gauge(jobs[pod]), busy_timeout="150s"):
        app.metric = lambda: 40
        app.await_event("ScaleDownHeldByBusyPods", "busy-above", patience=200)
        assert app.replicas == [16]


@case(APPS, "long", has_short_period=[False, True])
def short_batches_add_pods_only_with_a_short_period(app: App, has_short_period: bool) -> None:
    """The worst case: Flyball reads each batch, and it is done before the built-in controller's next sync."""
    annotations: Object = json.loads(guide_file(app.cluster, "scaledobject.yaml"))["metadata"]["annotations"]
    if has_short_period:
        annotations |= FAST

    with handed_over(app.deploy(1), managed_hpa(app, WINDOW, annotations)):
        for _ in range(6):
            app.next_read[FLYBALL] = lambda: 40
            app.await_built_in_sync()

    assert app.replicas == ([1, 4] if has_short_period else [1])


@case(APPS, "long", neighbours=[PROMETHEUS])
def the_query_for_celery_keeps_busy_pods(app: App) -> None:
    """The exporter is a stand-in. As the real one does, it reports 0 tasks for a worker whose heartbeats have ended."""
    pods = sorted(app.deploy(12).ready)
    app.start_jobs(pods[::2])
    silent = pods[0]

    def series(pod: str) -> str:
        labels = f'{{hostname="{pod}",namespace="{app.namespace}",pod="exporter"}}'
        is_up = pod != silent
        tasks = int(is_up and pod in app.busy)
        return f"celery_worker_up{labels} {int(is_up)}\ncelery_worker_tasks_active{labels} {tasks}\n"

    start_prometheus(app.cluster, lambda: "".join(map(series, pods)))
    until("the first scrape", lambda: query_prometheus("celery_worker_up"))

    query = next(line for line in PAGE.read_text().splitlines() if "celery_worker_tasks_active" in line)
    create_source(app, {"prometheus": "main", "metrics": [{"name": METRIC, "query": query}]})

    with handed_over(app, scraping_hpa(app)):
        app.metric = lambda: 10
        app.await_pods(6)
        app.await_built_in_sync()

    assert sorted(app.ready) == pods[::2]
