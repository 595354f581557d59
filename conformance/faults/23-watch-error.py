"""A watch that ends with an error other than 410 needs a new list, too."""

import time

from cluster import HPAS, Cluster, need
from mock import failure
from trial import Controller, Verdict, main, wait
from wire import Object, Request

LIMIT_S = 40
CAUSE = {"reason": "ResourceVersionTooLarge", "message": "Too large resource version"}


def check(binary: str, faulty: bool) -> Verdict:
    """The server cannot continue from the version that the controller has. Then an autoscaler is created."""
    with Cluster() as api:
        api.steady("old")
        with Controller(binary, api) as controller:
            need(lambda: api.conditions("old"), "the first sync")
            time.sleep(2)
            since = time.monotonic()

            def lists() -> int:
                return sum("watch" not in request.query for request in api.asked("GET", HPAS, since))

            def too_large(request: Request) -> Object | None:
                is_hit = faulty and request.resource == HPAS and not lists()
                return failure(504, "Timeout")[1] | {"details": {"causes": [CAUSE]}} if is_hit else None

            api.watch_error = too_large
            api.end_watches(HPAS)
            api.load["web"] = 300
            api.workload("web")
            waited = wait(lambda: api.replicas("web") == 3, LIMIT_S)
            ready = controller.admin("/readyz")[0]
    result = f"scaled after {waited:.1f} s" if waited is not None else f"was not seen in {LIMIT_S} s"
    return waited is not None, f"a new autoscaler {result}; {lists()} new lists, /readyz {ready}"


if __name__ == "__main__":
    main(check)
