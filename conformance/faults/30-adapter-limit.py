"""--adapter-qps limits the requests that reach an adapter, also those that are repeated after a 429."""

import time

from cluster import need
from mock import failure
from trial import Controller, Verdict, main
from workers import Workers

EXTERNAL = "external.metrics.k8s.io/v1beta1/namespaces"
LIMIT, BURST = 2, 3
WORKING = [{"type": "AbleToScale", "status": "True"}, {"type": "ScalingActive", "status": "True"}]


def check(binary: str, faulty: bool) -> Verdict:
    """Twenty assisted autoscalers have two metrics each, and the adapter asks each request to come again."""
    with Workers() as api:
        for name in (f"web-{number}" for number in range(20)):
            api.steady(name, 1, "external")
            api.respec(name, metrics=api.hpa("autoscaling/v2", name)["spec"]["metrics"] * 2)
            api.annotate(name, sync_period_seconds="3")
            status = {"currentReplicas": 1, "desiredReplicas": 1, "observedGeneration": 1, "conditions": WORKING}
            api.put("autoscaling/v2", "horizontalpodautoscalers", name, {"status": status})
        if faulty:
            api.faults.append(lambda request: failure(429, "TooManyRequests") if EXTERNAL in request.path else None)
        start = time.monotonic()
        flags = (
            "--assist",
            "--horizontal-pod-autoscaler-sync-period=15s",
            "--kube-api-qps=500",
            f"--adapter-qps={LIMIT}",
        )
        with Controller(binary, api, *flags):
            need(lambda: len(api.asked("GET", EXTERNAL)) >= 30, "30 requests", 60)
            requests, seconds = len(api.asked("GET", EXTERNAL)), time.monotonic() - start
    return (
        requests <= LIMIT * seconds + BURST + 1,
        f"{requests} requests in {seconds:.0f} s, with a limit of {LIMIT} a second",
    )


if __name__ == "__main__":
    main(check)
