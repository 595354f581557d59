"""A watched size from before the controller's own write must not become a recommendation."""

import time

from cluster import Cluster, is_watch, need
from mock import failure
from trial import Controller, Verdict, main
from wire import Answer, Request


def not_ready(request: Request) -> Answer | None:
    """An API server that fills its watch cache postpones watches, but serves reads and writes of single objects."""
    return failure(429, "TooManyRequests") if is_watch(request, "deployments") else None


def check(binary: str, faulty: bool) -> Verdict:
    """The load falls from that of 8 pods to that of 2, and stays there. So one write is right."""
    with Cluster() as api:
        api.crowd()
        api.steady("web", 8)
        with Controller(binary, api, "--horizontal-pod-autoscaler-downscale-stabilization=6s"):
            need(lambda: api.conditions("web"), "the first sync")
            api.load["web"] = 200
            time.sleep(2)
            api.faults += [not_ready] if faulty else []
            api.end_watches("deployments")
            need(lambda: api.replicas("web") == 2, "the step down")
            time.sleep(3)
            api.faults.clear()
            time.sleep(6)
    return api.written("web") == [2], f"from 8 pods, with load for 2, it wrote {api.written('web')}"


if __name__ == "__main__":
    main(check)
