"""A query that only finds nothing because Flyball has added the namespace must not be a healthy source with the value zero.

The series is from an exporter in another namespace, as those of an ingress controller or a broker are, and the query ends with the usual
`or vector(0)`. In the control the namespace is unconfined.
"""

import re
from urllib.parse import parse_qs, urlsplit

from scraped import QUICK, Scraped, controller, serve, total, vector
from trial import Verdict, main, wait


def check(binary: str, faulty: bool) -> Verdict:
    """60 jobs wait for `worker`, and the target is 10 for each of its six pods. The series of `idle` ended an hour ago."""
    unconfined: list[str] = []

    def prometheus(path: str) -> str:
        query = parse_qs(urlsplit(path).query)["query"][0]
        is_confined = re.search(r'namespace\s*=\s*"default"', query)
        unconfined.extend([] if is_confined else [query])
        if "queue_length" in query and not is_confined:
            return vector(({}, "60"))
        if "own_jobs" in query and "_over_time" in query:
            return vector(({}, "1"))
        return vector(({}, "0")) if "vector" in query else vector()

    flags = [f"--pod-metrics-prometheus=main=http://127.0.0.1:{serve(prometheus)}", *QUICK]
    flags += [] if faulty else ["--pod-metrics-unconfined=default"]
    with Scraped() as api:
        for name, series in (("worker", "queue_length"), ("idle", "own_jobs")):
            api.app(name, 6, lambda _: 404)
            api.source(
                name, {"name": "waiting", "query": f"sum({series}) or vector(0)"}, prometheus="main", periodSeconds=1
            )
            api.autoscaler(name, total(name, "waiting", averageValue="10"))
        with controller(binary, api, *flags):
            wait(lambda: api.replicas("idle") == 1)
            wait(lambda: api.replicas("worker") < 6, 3)
        busy, idle = api.replicas("worker"), api.replicas("idle")
        is_right = (busy, idle) == (6, 1) and (
            not faulty or (api.problems("worker") == ["NoSeries"] and not unconfined)
        )
        return is_right, f"6 pods with 60 waiting jobs became {busy}, 6 idle ones {idle}; {api.told('worker')}"


if __name__ == "__main__":
    main(check)
