"""`doctor` must not blame another adapter for a metric that a twin gets from a MetricSource. The manual lets that adapter keep running.

In the control the cluster has no custom.metrics.k8s.io.
"""

from cluster import HPAS, NATIVE, TWIN, command, need
from mock import failure
from scraped import EACH_SECOND, PLURAL, Scraped, controller, per_pod
from trial import Verdict, main
from wire import Answer, Request

CUSTOM = "custom.metrics.k8s.io/v1beta2"


def other_adapter(request: Request) -> Answer | None:
    """It has other metrics."""
    return failure(404, "NotFound") if request.version.startswith("custom.metrics") else None


def check(binary: str, faulty: bool) -> Verdict:
    """The twin works, and the source has no problem."""
    with Scraped() as api:
        if faulty:
            api.kinds[CUSTOM] = {"pods/other": {"kind": "MetricValueList"}}

        def named_list(request: Request) -> Answer | None:
            """The commands only read lists that say their kind."""
            if request.resource not in ("pods", PLURAL) or request.name or "watch" in request.query:
                return None
            kind = api.kinds[request.version][request.resource]["kind"]
            return 200, api.answer(request)[1] | {"apiVersion": request.version, "kind": f"{kind}List"}

        api.faults += [other_adapter, named_list]
        api.app("web", 2, lambda _: "busy 10\n")
        api.load["web"] = 200
        api.source("web", {"name": "busy", "gauge": "busy"})
        api.autoscaler("web", per_pod("busy", "10"))
        api.put(TWIN, HPAS, "web", {"spec": api.delete(NATIVE, HPAS, "web")["spec"]})
        with controller(binary, api, "--kinds=twin", EACH_SECOND):
            need(lambda: api.hpa(TWIN, "web").get("status", {}).get("currentMetrics", [{}])[0].get("type"), "a value")
            need(lambda: "Ready=True" in api.told("web"), "a status")
            said = command(binary, api, "doctor").stdout
    need(lambda: "MetricSource reported no problem" in said, f"a report on the source in {said}", 1)
    blames = [line.strip(" -") for line in said.partition("Checked")[0].splitlines() if "custom.metrics" in line]
    return not blames, f"problems with custom.metrics.k8s.io: {blames[0] if blames else 'none'}"


if __name__ == "__main__":
    main(check)
