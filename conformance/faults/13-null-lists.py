"""Metrics adapters in Go write an empty list as null, and the controller must read it as an empty list."""

from mock import Api
from trial import Controller, Verdict, main, wait
from wire import Answer, Request


def check(binary: str, faulty: bool) -> Verdict:
    """`empty` has no metrics; `half` has the metrics of two pods, one of them without containers."""
    nothing: list[None] | None = None if faulty else []
    with Api() as api:

        def null(request: Request) -> Answer | None:
            if request.version != "metrics.k8s.io/v1beta1":
                return None
            if request.query["labelSelector"] == "app=empty":
                return 200, {"items": nothing}
            code, answer = api.answer(request)
            young = {"metadata": {"name": "young"}, "timestamp": None, "window": "0s", "containers": nothing}
            return code, {"items": [*answer["items"], young]}

        api.faults.append(null)
        api.workload("empty")
        api.workload("half")
        api.load["half"] = 300
        with Controller(binary, api):
            waited = wait(lambda: api.replicas("half") == 3 and "ScalingActive" in api.conditions("empty"))
        message = api.conditions("empty").get("ScalingActive", {}).get("message", "no condition")
    right = waited is not None and "no metrics returned" in message
    scaled = "scaled" if waited is not None else "did not scale"
    return right, f"with `containers: null` it {scaled}; `items: null` is reported as ...{message[-60:]!r}"


if __name__ == "__main__":
    main(check)
