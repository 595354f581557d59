"""After a watch of Deployments was refused, its last sizes must not be used, and it has to be tried again."""

import time
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, is_watch, need
from mock import failure
from trial import Controller, Verdict, main, wait

AGAIN_S = 45
REFUSALS = {403: "Forbidden", 404: "NotFound"}
"""From an API server that has not read all roles yet, and from a proxy that has no route yet."""


def refused(binary: str, faulty: bool, code: int) -> Verdict:
    """Watches are refused for a second. Later a workload is woken from 0 to 1, as KEDA does it, with load for 4."""
    with Cluster() as api:
        api.crowd()
        api.steady("web", 0, "external")
        with Controller(binary, api):
            need(lambda: api.conditions("web"), "the first sync")
            time.sleep(2)
            if faulty:
                api.faults.append(lambda r: failure(code, REFUSALS[code]) if is_watch(r, "deployments") else None)
            api.end_watches("deployments")
            time.sleep(1)
            api.faults.clear()
            api.load["web"] = 400
            api.resize("web", 1)
            wait(lambda: api.replicas("web") == 4, 25)
            is_shared = wait(lambda: not api.asked("GET", "/app-000/scale", time.monotonic() - 4), AGAIN_S) is not None
    if api.replicas("web") != 4:
        return False, f"{code}: 1 pod instead of 4, {api.conditions('web')['ScalingActive']['reason']}"
    return is_shared, f"{code}: {'watched again' if is_shared else f'each scale still read alone after {AGAIN_S} s'}"


def check(binary: str, faulty: bool) -> Verdict:
    """Both refusals at the same time, each with a server of its own."""
    with ThreadPoolExecutor() as pool:
        verdicts = list(pool.map(lambda code: refused(binary, faulty, code), REFUSALS))
    return all(right for right, _ in verdicts), "; ".join(figure for _, figure in verdicts)


if __name__ == "__main__":
    main(check)
