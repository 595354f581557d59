"""A connection that is reset before a GET is answered must not fail the sync: the GET is sent again."""

from collections import Counter

from cluster import need
from mock import Api
from trial import Controller, Verdict, main
from wire import Request

SYNCS = 10


def check(binary: str, faulty: bool) -> Verdict:
    """Every other try to read the scale or the metrics is reset."""
    tries: Counter[str] = Counter()

    def reset(request: Request) -> None:
        if request.method == "GET" and (request.sub == "scale" or "metrics" in request.version):
            tries[request.path] += 1
            if tries[request.path] % 2:
                raise ConnectionResetError

    with Api() as api:
        api.workload("web")
        api.load["web"] = 300
        api.faults += [reset] if faulty else []
        with Controller(binary, api) as controller:
            need(lambda: controller.total("reconciliations_total") >= SYNCS, f"{SYNCS} syncs", 180)
        failed = Counter(r.body["reason"] for r in api.asked("POST", "/events") if r.body["type"] == "Warning")
        size = api.replicas("web")
    reasons = ", ".join(failed) or "no failure"
    return size == 3 and not failed, f"{size} of 3 pods after {SYNCS} syncs, {reasons}"


if __name__ == "__main__":
    main(check)
