"""With absentAsZero, a selector that cannot match must not scale down, and a service that is really idle must.

`job` is a label that only Prometheus adds. Istio's merged port has no series of a pod without the annotations prometheus.io/*. The
controller starts after the pods, so it knows nothing about their past. In the control the busy pods have correct sources.
"""

import time
from functools import partial

from scraped import QUICK, Scraped, controller, per_pod
from trial import Verdict, main, wait

BUSY = {"job": 'requests_total{job="web"}', "typo": "request_total", "ending": "requests"}
IDLE = {
    "declared": "# HELP requests_total Requests.\n# TYPE requests_total counter\n",
    "probed": 'requests_total{handler="/healthz"} 7\n',
    "initialized": 'requests_total{handler="/"} 0\n',
}


def page(name: str, _: int) -> str:
    """A busy pod has 50 requests a second, which is its target."""
    return IDLE.get(name) or f'# TYPE requests counter\nrequests_total{{handler="/"}} {50 * time.time():.0f}\n'


def check(binary: str, faulty: bool) -> Verdict:
    """Each workload has three pods."""
    selectors = dict.fromkeys(BUSY | IDLE, 'requests_total{handler="/"}') | (BUSY if faulty else {})
    with Scraped() as api:
        for name, selector in selectors.items():
            api.app(name, 3, partial(page, name))
            api.source(name, {"name": "rps", "rate": selector, "absentAsZero": True}, periodSeconds=1)
            api.autoscaler(name, per_pod("rps", "50"))
        with controller(binary, api, *QUICK):
            wait(lambda: all(api.replicas(name) == 1 for name in IDLE))
            wait(lambda: any(api.replicas(name) < 3 for name in BUSY), 3)
        replicas = {name: api.replicas(name) for name in selectors}
        is_named = not faulty or all(api.problems(name) == ["NoSeries"] for name in BUSY)
        return is_named and all(
            replicas[name] >= 3 if name in BUSY else replicas[name] == 1 for name in selectors
        ), f"pods: {replicas}"


if __name__ == "__main__":
    main(check)
