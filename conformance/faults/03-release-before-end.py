"""A leader that is stopped must write nothing more after it has released its Lease."""

import signal
import threading
import time

from mock import Api
from trial import PATIENCE_S, Controller, Verdict, main, wait
from wire import Request

SLOW_S = 3


def check(binary: str, faulty: bool) -> Verdict:
    """Sends SIGTERM while a sync waits for its metrics, which ask for a larger workload."""
    in_hand = threading.Event()

    def slow(request: Request) -> None:
        if request.version == "metrics.k8s.io/v1beta1" and api.load["web"] > 100:
            in_hand.set()
            time.sleep(SLOW_S if faulty else 0)

    with Api() as api:
        api.workload("web")
        with Controller(binary, api, "--leader-elect=true") as controller:
            wait(lambda: api.conditions("web"))
            api.faults.append(slow)
            api.load["web"] = 300
            if not in_hand.wait(PATIENCE_S):
                raise RuntimeError(f"no sync began: {controller.log()}")
            wait(lambda: faulty or api.replicas("web") == 3)
            controller.process.send_signal(signal.SIGTERM)
            controller.process.wait(30)
        releases = [r.at for r in api.asked("PUT", "/leases/") if not r.body["spec"].get("holderIdentity")]
        writes = [r.at for r in api.asked("PUT", "/scale")]
    if not releases:
        return True, "the lease is left to run out"
    late = max(writes, default=0) - releases[0]
    return late < 0, f"the last scale was written {abs(late):.1f} s {'after' if late > 0 else 'before'} the release"


if __name__ == "__main__":
    main(check)
