"""Rounds must not keep down a metrics server that has too little memory for a list of all pods."""

from cluster import METRICS, Cluster, is_list_of_round
from mock import failure
from trial import Controller, Verdict, main, wait
from wire import Answer, Request

RESTART_S = 6
AUTOSCALERS = 220


def check(binary: str, faulty: bool) -> Verdict:
    """Each list ends the server, which is back after one and a half periods. Rounds start at 200 HPAs."""
    crashes: list[float] = []

    def fragile(request: Request) -> Answer | None:
        if faulty and is_list_of_round(request):
            crashes.append(request.at)

        is_down = crashes and request.at < crashes[-1] + RESTART_S
        return failure(503, "ServiceUnavailable") if is_down and request.version == METRICS else None

    with Cluster() as api:
        api.crowd(AUTOSCALERS)
        api.load |= dict.fromkeys(api.load, 200)
        api.faults.append(fragile)

        with Controller(binary, api, "--horizontal-pod-autoscaler-sync-period=4s", "--kube-api-qps=500"):
            wait(lambda: all(map(api.written, api.load)), 240)
        scaled = sum(bool(api.written(name)) for name in api.load)

    is_right = scaled == AUTOSCALERS and bool(crashes) == faulty
    return is_right, f"{scaled} of {AUTOSCALERS} scaled up; {len(crashes)} crashes"


if __name__ == "__main__":
    main(check)
