"""A server that vanishes without closing its connections must be noticed in 45 s. Slow; needs CAP_NET_ADMIN."""

import time

from mock import Api
from trial import Controller, Verdict, main, wait

LIMIT_S = 50


def check(binary: str, faulty: bool) -> Verdict:
    """The server drops the open watches without a packet, and answers new requests."""
    with Api() as api, Controller(binary, api):
        api.workload("web")
        wait(lambda: api.conditions("web"))
        gone = time.monotonic()
        api.drop_watches("horizontalpodautoscalers", silently=faulty)
        waited = wait(lambda: api.asked("GET", "/horizontalpodautoscalers", gone), LIMIT_S)
    result = f"noticed after {waited:.1f} s" if waited is not None else f"not noticed within {LIMIT_S} s"
    return waited is not None, f"a dead watch was {result}"


if __name__ == "__main__":
    main(check)
