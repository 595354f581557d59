"""A metrics API that is down must not delay the autoscalers that do not use it."""

import time

from cluster import need
from mock import Api, failure
from trial import Controller, Verdict, main, wait
from wire import Answer, Request

PERIOD_S = 2
RENEWALS_MAX = 2 * PERIOD_S + 1
"""The renewals of the Lease are the clock: they need no worker, but a busy machine delays them as it does a sync."""
FLAGS = (
    f"--horizontal-pod-autoscaler-sync-period={PERIOD_S}s",
    "--leader-elect=true",
    "--leader-elect-retry-period=1s",
    "--leader-elect-renew-deadline=4m",
    "--leader-elect-lease-duration=5m",
)


def dead(request: Request) -> Answer | None:
    """Makes the resource metrics API unavailable."""
    return failure(503, "ServiceUnavailable") if request.version == "metrics.k8s.io/v1beta1" else None


def check(binary: str, faulty: bool) -> Verdict:
    """Eight autoscalers use the API that dies; then the load of a ninth, which does not, goes up."""
    with Api() as api:
        for index in range(8):
            api.workload(f"stuck-{index}")
        api.workload("free", "external")

        with Controller(binary, api, *FLAGS):
            need(lambda: all(map(api.conditions, api.load)), "the first syncs")
            api.faults += [dead] if faulty else []
            died = time.monotonic()
            need(lambda: len(api.asked("PUT", "/leases/", died)) > PERIOD_S, "the renewals of one period")

            api.load["free"] = 300
            rose = time.monotonic()
            if wait(lambda: api.replicas("free") == 3) is None:
                return False, "another autoscaler did not scale"

    scaled = api.asked("PUT", "/free/scale")[0].at
    renewals = sum(request.at < scaled for request in api.asked("PUT", "/leases/", rose))
    return renewals <= RENEWALS_MAX, f"another autoscaler scaled after {renewals} renewals; a period has {PERIOD_S}"


if __name__ == "__main__":
    main(check)
