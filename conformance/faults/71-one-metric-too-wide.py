"""A histogram that grows beyond the limit of series must not take the other metrics of its source with it.

It has 70 buckets for each route and status, about as Micrometer's percentile histograms. Under overload the routes also answer 503.
In the control they do not.
"""

from cluster import need
from scraped import EACH_SECOND, Scraped, controller, per_pod
from trial import Verdict, main, wait


def page(in_flight: int, codes: tuple[int, ...]) -> str:
    """Eight routes."""
    bounds = [*(f"{0.001 * 1.16**step:.6f}" for step in range(69)), "+Inf"]
    lines = [
        f'took_seconds_bucket{{uri="/{uri}",status="{code}",le="{le}"}} 1'
        for uri in range(8)
        for code in codes
        for le in bounds
    ]
    return "\n".join([f"in_flight {in_flight}", *lines, ""])


def check(binary: str, faulty: bool) -> Verdict:
    """The autoscaler only uses the gauge, which triples."""
    with Scraped() as api:
        api.app("web", 2, lambda _: page(10, (200,)))
        latency = {"name": "latency", "histogram": "took_seconds", "quantile": 0.95}
        api.source("web", {"name": "in_flight", "gauge": "in_flight"}, latency, periodSeconds=1)
        api.autoscaler("web", per_pod("in_flight", "10"), maxReplicas=4)
        with controller(binary, api, EACH_SECOND):
            need(lambda: api.value("web") == 10, "the first value")
            api.pages["web"] = lambda _: page(30, (200, 503) if faulty else (200,))
            wait(lambda: api.replicas("web") > 2)
        replicas = api.replicas("web")
        return replicas > 2, f"2 pods at three times their target became {replicas}"


if __name__ == "__main__":
    main(check)
