"""Faults that can be combined, for a workload whose ready pods share a CPU load."""

import math
from collections.abc import Callable

from suite.kubelet import running
from suite.metrics import failure
from suite.objects import Object
from suite.timing import timestamp
from suite.workloads.services import PROMPT_SCALE_DOWN, Scene, Service

CRASHING = {"containerStatuses": [{"name": "app", "state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}


class Strained(Service):
    """A Deployment of four pods whose load is about to double. Faults change it before `plant` creates it."""

    def __init__(self, scene: Scene, seed: str, copy: int = 0) -> None:
        """Copies differ only in their names."""
        super().__init__(scene, f"{seed} {copy}")
        self.random.seed(seed)
        self.request = self.random.choice([400, 500, 1000])
        self.target = self.random.choice([50, 60, 70])
        self.initial = 4
        self.load = 2 * self.initial * self.target
        """In percent of one pod's request."""
        self.has_limit = False
        self.spec: Object = {"minReplicas": 2, "maxReplicas": 20, "behavior": dict(PROMPT_SCALE_DOWN)}
        """Of the HPA."""
        self.preparations: list[Callable[[], object]] = []
        """These run when the first pods are ready."""
        self.obstacles: list[Callable[[Object], Object | None]] = []
        """Each returns the status of a pod that it keeps from becoming ready."""

        self.start = self.status_of
        self.millicores = self.usage_of

    def plant(self) -> Strained:
        limits = {"cpu": f"{self.request}m"} if self.has_limit else {}
        self.deploy(self.container(limits=limits))
        for prepare in self.preparations:
            prepare()

        self.autoscale(**self.spec)
        return self

    def ready(self) -> int:
        return sum(is_ready(pod) for pod in self.pods())

    def needed(self) -> int:
        """The pods that carry the load with their whole request."""
        return math.ceil(self.load / 100)

    def status_of(self, pod: Object) -> Object:
        return next(filter(None, (obstacle(pod) for obstacle in self.obstacles)), running())

    def usage_of(self, pod: Object) -> float | None:
        if not is_ready(pod):
            return None

        percent = self.load / self.ready()
        return self.request * (min(percent, 100) if self.has_limit else percent) / 100

    def fail_added_pods(self, status: Callable[[], Object]) -> None:
        """Only the first pods start, whatever their revision is."""

        def prepare() -> None:
            self.obstacles.append(lambda _: status())

        self.preparations.append(prepare)


def is_ready(pod: Object) -> bool:
    return any(one["type"] == "Ready" and one["status"] == "True" for one in pod["status"].get("conditions", []))


def unschedulable(message: str) -> Object:
    condition = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": message}
    return {"phase": "Pending", "conditions": [condition | {"lastTransitionTime": timestamp()}]}


Fault = Callable[[Strained], None]
FAULTS: dict[str, Fault] = {}


def fault(change: Fault) -> Fault:
    FAULTS[change.__name__.replace("_", "-")] = change
    return change


@fault
def low_maximum(it: Strained) -> None:
    it.spec["maxReplicas"] = it.initial + 2


@fault
def full_quota(it: Strained) -> None:
    it.preparations.insert(0, lambda: it.limit({"requests.cpu": f"{(it.initial + 2) * it.request}m"}))


@fault
def added_pods_crash(it: Strained) -> None:
    it.fail_added_pods(lambda: running(ready=False) | CRASHING)


@fault
def full_nodes(it: Strained) -> None:
    it.fail_added_pods(lambda: unschedulable("0/3 nodes are available: 3 Insufficient cpu."))


@fault
def stalled_rollout(it: Strained) -> None:
    def roll_out() -> None:
        it.edit({"template": {"metadata": {"labels": {"broken": "yes"}}}})
        it.wait("the new pods", lambda: len(it.pods()) > it.initial)

    # The three old pods are above the target, but not the average of all five.
    it.load = it.load * 5 // 8
    it.obstacles.append(lambda pod: running(ready=False) | CRASHING if "broken" in pod["metadata"]["labels"] else None)
    it.preparations.append(roll_out)


@fault
def failing_metric(it: Strained) -> None:
    it.has_limit = True
    it.spec["metrics"] = [it.custom("unknown")]


@fault
def no_metrics_server(it: Strained) -> None:
    it.metrics_error = failure(503, "the server is currently unable to handle the request")


@fault
def only_a_memory_metric(it: Strained) -> None:
    it.has_limit = True
    it.spec |= {"minReplicas": it.initial, "metrics": [it.resource("memory")]}


@fault
def low_target(it: Strained) -> None:
    it.target = 15
    it.load = it.load * 3 // 8
    it.spec["maxReplicas"] = it.initial + 2


@fault
def target_above_the_limit(it: Strained) -> None:
    it.has_limit = True
    it.target = 105


@fault
def scale_up_disabled(it: Strained) -> None:
    it.spec["behavior"]["scaleUp"] = it.spec["behavior"].get("scaleUp", {}) | {"selectPolicy": "Disabled"}


@fault
def long_scale_up_window(it: Strained) -> None:
    it.spec["behavior"]["scaleUp"] = it.spec["behavior"].get("scaleUp", {}) | {"stabilizationWindowSeconds": 1800}


@fault
def slow_scale_up_policy(it: Strained) -> None:
    policies = [{"type": "Pods", "value": 1, "periodSeconds": 1800}]
    it.spec["behavior"]["scaleUp"] = it.spec["behavior"].get("scaleUp", {}) | {"policies": policies}
