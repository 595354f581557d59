"""A target of the type Value multiplies the replicas at each sync, so it must not get a value that was kept after a failure.

In the control nothing fails, which shows that the first scale-up was enough.
"""

from cluster import need
from scraped import Scraped, controller, serve, total, vector
from trial import Verdict, main, wait


def check(binary: str, faulty: bool) -> Verdict:
    """Four pods are right. After the scale-up, Prometheus is down for one workload, and the exporter for the other."""
    with Scraped() as api:

        def wait_seconds(name: str) -> float | None:
            pods = api.replicas(name)
            return None if faulty and pods > 2 else 40 / pods

        def query(_: str) -> str | int:
            seconds = wait_seconds("queried")
            return vector(({}, str(seconds))) if seconds else 503

        def scrape(_: int) -> str | int:
            seconds = wait_seconds("scraped")
            return f"wait_seconds {seconds}\n" if seconds else 503

        for name in ("queried", "scraped"):
            api.app(name, 2, lambda _: 404)
        api.app("exporter", 1, scrape)
        api.source("exporter", {"name": "wait", "gauge": "wait_seconds"}, periodSeconds=1)
        api.source("queried", {"name": "wait", "query": "max(wait_seconds)"}, periodSeconds=1, prometheus="main")
        api.autoscaler("queried", total("queried", "wait", value="10"))
        api.autoscaler("scraped", total("exporter", "wait", value="10"))

        server = f"--pod-metrics-prometheus=main=http://127.0.0.1:{serve(query)}"
        with controller(binary, api, server):
            need(lambda: api.written("queried") and api.written("scraped"), "the first scale-ups", 60)
            wait(lambda: False, 10)

        written = [api.written(name) for name in ("queried", "scraped")]
        return written == [[4], [4]], f"4 pods are right; the replicas went from 2 to {written}"


if __name__ == "__main__":
    main(check)
