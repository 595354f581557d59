"""Two replicas with the same host name, each with process id 1 in its container, must not both lead."""

import time

from mock import Api
from trial import Controller, Verdict, main, wait

CONTAINER = ("unshare", "--user", "--map-root-user", "--pid", "--fork", "--kill-child")


def check(binary: str, faulty: bool) -> Verdict:
    """Only a leader lists autoscalers, so the second replica must not."""
    container = CONTAINER if faulty else ()
    with Api() as api, Controller(binary, api, "--leader-elect=true", under=container) as first:
        # Its last request for autoscalers is the watch.
        if wait(lambda: "horizontalpodautoscalers" in list(api.watches.values())) is None:
            raise RuntimeError(f"the first replica does not lead: {first.log()}")
        second_from = time.monotonic()
        with Controller(binary, api, "--leader-elect=true", under=container):
            waited = wait(lambda: api.asked("GET", "/horizontalpodautoscalers", second_from), 8)
        holder = api.get("leases", "flyball-controller")["spec"]["holderIdentity"]
    if waited is None:
        return True, f"the second replica waits; {holder} leads"
    return False, f"the second replica led, too, after {waited:.1f} s; both are {holder}"


if __name__ == "__main__":
    main(check)
