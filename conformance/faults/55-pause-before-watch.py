"""A pause must stop a scaling action even if the watch has not reported it yet."""

import time
from collections.abc import Iterator

from cluster import HPAS, need
from mock import failure
from trial import Controller, Verdict, main
from wire import Answer, Object, Request
from workers import Workers


class StalledWatch(Workers):
    """Can stop reporting changes of HPAs."""

    is_stalled = False

    def stream(self, request: Request) -> Iterator[Object]:
        """The events of one watch."""
        for event in super().stream(request):
            if not (self.is_stalled and request.resource == HPAS):
                yield event


def refuse_protobuf(request: Request) -> Answer | None:
    """A real server would respond with protobuf, from which the controller can't read an HPA."""
    is_read = request.method == "GET" and request.resource == HPAS
    return failure(406, "NotAcceptable") if is_read and "protobuf" in request.accept else None


def check(binary: str, faulty: bool) -> Verdict:
    """A person pauses a workload that needs 3 pods, and gives it 8."""
    api = StalledWatch()
    with api:
        api.faults.append(refuse_protobuf)
        api.steady("web", 3, "external")
        api.annotate("web", paused="scale-up")

        with Controller(binary, api, "--horizontal-pod-autoscaler-downscale-stabilization=1s"):
            need(lambda: api.conditions("web"), "the first sync")
            time.sleep(3)

            api.is_stalled = faulty
            api.annotate("web", paused="all")
            api.resize("web", 8)
            time.sleep(5)

    return api.replicas("web") == 8, f"paused at 8: has {api.replicas('web')}"


if __name__ == "__main__":
    main(check)
