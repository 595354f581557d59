"""A sidecar that cannot reach its application answers 200 without the application's series. That is no idle pod.

Istio's merged endpoint and the exporter of nginx do so. The control answers 503 instead.
"""

from cluster import need
from scraped import QUICK, Scraped, controller, per_pod
from trial import Verdict, main, wait

SIDECAR = "sidecar_scrapes_total 7\n"


def check(binary: str, faulty: bool) -> Verdict:
    """Six pods are at their target. Then the application is too busy to answer its sidecar."""
    with Scraped() as api:
        api.app("web", 6, lambda _: SIDECAR + 'in_flight{route="/"} 10\n')
        api.source("web", {"name": "in_flight", "gauge": "in_flight", "absentAsZero": True}, periodSeconds=1)
        api.autoscaler("web", per_pod("in_flight", "10"))
        with controller(binary, api, *QUICK):
            need(lambda: api.value("web") == 10, "the first value")
            api.pages["web"] = lambda _: SIDECAR if faulty else 503
            wait(lambda: api.replicas("web") != 6, 10)
            wait(lambda: api.problems("web"))
        replicas = api.replicas("web")
        return replicas == 6 and bool(api.problems("web")), f"6 busy pods became {replicas}; {api.told('web')}"


if __name__ == "__main__":
    main(check)
