"""One renewal of the Lease that is never answered must not cost the leadership."""

import time

from mock import Api
from trial import Controller, Verdict, main, wait
from wire import Request

RENEW_S = 8
TIMES = (f"--leader-elect-renew-deadline={RENEW_S}s", "--leader-elect-retry-period=1s")


def check(binary: str, faulty: bool) -> Verdict:
    """The server never answers one request for the Lease, and answers all others."""
    hung: list[float] = []

    def hang_once(request: Request) -> None:
        if request.resource == "leases" and not hung:
            hung.append(request.at)
            time.sleep(600)

    with Api() as api, Controller(binary, api, "--leader-elect=true", *TIMES) as controller:
        wait(lambda: api.asked("GET", "/horizontalpodautoscalers"))
        api.faults += [hang_once] if faulty else []
        ended = wait(lambda: not controller.runs(), RENEW_S + 6)
        renewals = api.asked("PUT", "/leases/", since=time.monotonic() - 4)
    if ended is not None:
        return False, f"the leader ended {ended:.1f} s after one renewal hung"
    return bool(renewals), f"still the leader {RENEW_S + 6} s later, {len(renewals)} renewals in the last 4 s"


if __name__ == "__main__":
    main(check)
