"""While a ScaledObject can't be read, its autoscaler must wait and warn, because it may be paused. Others must go on."""

from cluster import need
from mock import failure
from trial import Controller, Verdict, main, wait
from workers import KEDA, Workers


def check(binary: str, faulty: bool) -> Verdict:
    """`mail` is paused at 20 pods, above its maximum of 9. Lists of ScaledObjects fail until `web` has been scaled up."""
    with Workers() as api:
        api.steady("mail", 20, "external")
        api.own_by_keda("mail")
        api.annotate("mail", KEDA, "scaledobjects", paused="all")
        api.steady("web", 2, "external")
        api.load["web"] = 400
        if faulty:
            api.faults.append(lambda r: failure(500, "InternalError") if r.resource == "scaledobjects" else None)
        with Controller(binary, api):
            need(lambda: api.replicas("web") == 4, "the scale-up of the other autoscaler")
            wait(lambda: not faulty or "FailedGetScaledObject" in dict(api.events_of("mail")))
            api.faults.clear()
            need(lambda: api.conditions("mail"), "the first sync")
    warned = "FailedGetScaledObject" in dict(api.events_of("mail"))
    left = api.replicas("mail")
    return left == 20 and (warned or not faulty), f"{left} of 20 paused pods are left; there is a warning: {warned}"


if __name__ == "__main__":
    main(check)
