"""The chart's mode `replace` always sets --take-over. A built-in controller that still acts has to be noticed."""

import time

from cluster import HPAS, NATIVE, Cluster, need
from mock import now
from trial import Controller, Verdict, main, wait

OTHER = "kube-controller-manager"
ROUNDS = 3


def other_acts(api: Cluster, age_s: int = 0) -> None:
    """The built-in controller, with other flags, wants 5 pods and writes its status."""
    entry = {"manager": OTHER, "operation": "Update", "subresource": "status", "time": now(-age_s)}
    status = {"currentReplicas": api.replicas("web"), "desiredReplicas": 5, "lastScaleTime": now(-age_s)}
    api.put(NATIVE, HPAS, "web", {"metadata": {"managedFields": [entry]}, "status": status})
    api.resize("web", 5)


def check(binary: str, faulty: bool) -> Verdict:
    """Flyball must take over, stand back when the other one writes again, and name it in an event."""
    with Cluster() as api:
        api.steady("web", 3)
        other_acts(api, 600)

        def is_named() -> bool:
            return any(OTHER in request.body["message"] for request in api.asked("POST", "events"))

        with Controller(binary, api, "--take-over", "--horizontal-pod-autoscaler-downscale-stabilization=1s"):
            need(lambda: api.replicas("web") == 3, "the take-over")
            # The time of a write has only whole seconds, and must be after the start.
            time.sleep(1)
            if not faulty:
                return not is_named(), "took over"
            other_acts(api)
            is_reported = wait(is_named) is not None
            since = time.monotonic()
            for _ in range(ROUNDS):
                other_acts(api)
                time.sleep(2)
    writes = len(api.written("web", since))
    report = "reported it" if is_reported else "did not report it"
    return is_reported and writes == 0, f"undid {writes} of {ROUNDS} writes of {OTHER}, and {report}"


if __name__ == "__main__":
    main(check)
