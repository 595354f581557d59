"""A replica that may not touch its Lease scales nothing; a probe, or a metric and a message, must say so."""

from mock import Api, failure
from trial import Controller, Verdict, main, wait
from wire import Answer, Request


def forbidden(request: Request) -> Answer | None:
    """Refuses every request for a Lease."""
    return failure(403, "Forbidden") if request.resource == "leases" else None


def check(binary: str, faulty: bool) -> Verdict:
    """Reads the probe, the metrics and the log."""
    with Api() as api:
        api.faults += [forbidden] if faulty else []
        with Controller(binary, api, "--leader-elect=true") as controller:
            wait(lambda: len(api.asked("GET", "/leases/")) > 1)
            ready = controller.admin("/readyz")[0] == 200
            metric = "leader_election_master_status" in controller.admin("/metrics")[1]
            message = "lease" in controller.log() and "Forbidden" in controller.log()
    if not faulty:
        return ready, f"/readyz says {'ok' if ready else 'not ready'}"
    probe = f"/readyz says {'ok' if ready else 'not ready'}, {'a' if message else 'no'} message"
    return not ready or (metric and message), f"{probe}, {'a' if metric else 'no'} metric of the election"


if __name__ == "__main__":
    main(check)
