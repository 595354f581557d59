"""Samples with their own timestamps give the true rate, also if they are older than the window.

An exporter may give the time of its last collection, and the clocks of nodes differ. In the control the timestamps are current.
"""

import time
from functools import partial

from cluster import need
from scraped import EACH_SECOND, Scraped, controller, per_pod
from trial import Verdict, main, wait

AGES_S = {"recent": 2, "old": 10, "ahead": -10}


def page(age_s: int, _: int) -> str:
    """50 requests a second, which is the target."""
    at = time.time() - age_s
    return f"http_requests_total {50 * at:.1f} {1000 * at:.0f}\n"


def check(binary: str, faulty: bool) -> Verdict:
    """The window is 3 s."""
    with Scraped() as api:
        for name, age_s in AGES_S.items():
            api.app(name, 2, partial(page, age_s if faulty else 0))
            api.source(name, {"name": "rps", "rate": "http_requests_total", "windowSeconds": 3}, periodSeconds=1)
            api.autoscaler(name, per_pod("rps", "50"))
        with controller(binary, api, EACH_SECOND):
            need(lambda: api.value("ahead"), "the first value")
            time.sleep(4)
            wait(lambda: all(api.value(name) for name in AGES_S))
        seen = {name: api.value(name) for name in AGES_S}
        return all(49 < (value or 0) < 51 for value in seen.values()), f"the true rate is 50; the values are {seen}"


if __name__ == "__main__":
    main(check)
