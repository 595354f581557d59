"""`busy-above` and the pause with the real API server, Deployment controller and ReplicaSet controller, under the
chart's RBAC and admission policy. Only the first pods of a workload become ready."""

from collections.abc import Callable
from functools import partial

from suite.case import Setup, Subjects, case
from suite.chart import Release, sync_period
from suite.cluster import Cluster
from suite.kubelet import Pod, running
from suite.metrics import Queues
from suite.objects import PODS, PREFIX, Object
from suite.timing import until
from suite.workloads.jobs import Jobs
from suite.workloads.plain import Workload

ORDER = {f"{PREFIX}scale-down-order": "least-loaded", f"{PREFIX}scale-down-metric": "jobs"}
WAITS = ORDER | {f"{PREFIX}busy-above": "0"}


class Workers(Workload):
    """A Deployment whose pods are ready, and whose queue is empty."""

    def __init__(self, cluster: Cluster, metrics: tuple[Queues, Jobs], name: str, replicas: int) -> None:
        super().__init__(cluster, name)
        self.queues, self.jobs = metrics
        self.queues[name] = 0
        self.set_replicas(replicas)
        until(f"the pods of {name}", lambda: len(self.pods()) == replicas)
        self.ready = sorted(self.pods())
        for pod in self.pods().values():
            Pod(cluster, pod).report(running())

    def set_replicas(self, replicas: int) -> None:
        self.cluster.api("PATCH", f"{self.deployment}/{self.name}/scale", {"spec": {"replicas": replicas}})

    def pods(self) -> dict[str, Object]:
        items = self.cluster.api("GET", f"{PODS}?labelSelector=app={self.name}")["items"]
        return {pod["metadata"]["name"]: pod for pod in items}

    def autoscale(self, annotations: dict[str, str], busy_pods: int) -> set[str]:
        """Creates the HPA. Returns the busy pods: those that the ReplicaSet would remove first without marks."""
        pods = self.pods()
        self.ready = [pod for pod in self.ready if pod in pods]
        busy = set(self.ready[len(self.ready) - busy_pods :])
        self.jobs[self.name] = {pod: int(pod in busy) for pod in self.ready}
        # The ReplicaSet removes the pod that has been ready for the shortest time.
        for pod in busy:
            Pod(self.cluster, pods[pod]).report(running(age=0))

        manifest = self.manifest(maxReplicas=400, behavior={"scaleDown": {"stabilizationWindowSeconds": 0}})
        self.create(manifest | {"metadata": {"name": self.name, "annotations": annotations}})
        return busy

    def await_syncs(self, count: int) -> None:
        self.queues.await_reads(self.name, count)


def prepare(cluster: Cluster) -> Subjects[Callable[[str, int], Workers]]:
    metrics = (Queues(cluster), Jobs(cluster))
    release = Release(cluster).install(f"mode=replace,idlePodsFirst.enabled=true,{sync_period('2s')}")
    release.start(only="default")
    yield lambda: partial(Workers, cluster, metrics)


REPLACING = Setup(prepare, release="1.37", cpu="all")


@case(REPLACING, "long")
def a_pause_and_replicas_that_a_user_sets_during_the_marking_stay(new: Callable[[str, int], Workers]) -> None:
    workers = new("paused", 80)
    workers.autoscale(ORDER, 0)
    until("a mark", lambda: any("annotations" in pod["metadata"] for pod in workers.pods().values()))
    workers.cluster.api("PATCH", workers.path, {"metadata": {"annotations": {f"{PREFIX}paused": "all"}}})
    assert workers.size() == 80, "the marking was over before the pause"
    workers.set_replicas(90)
    workers.await_syncs(4)
    assert workers.size() == 90, workers.size()


@case(REPLACING, "long")
def a_stalled_rollout_loses_idle_pods_and_no_busy_one(new: Callable[[str, int], Workers]) -> None:
    workers = new("rollout", 16)
    change = {"spec": {"template": {"metadata": {"annotations": {"version": "2"}}}}}
    workers.cluster.api("PATCH", f"{workers.deployment}/rollout", change)

    def old_pods() -> int:
        return len(workers.pods().keys() & set(workers.ready))

    until("the rollout to stall", lambda: (old_pods(), len(workers.pods())) == (12, 20))
    busy = workers.autoscale(WAITS, 3)
    until("idle pods to go", lambda: old_pods() <= 4)
    workers.await_syncs(5)
    assert busy <= workers.pods().keys(), f"{len(busy - workers.pods().keys())} of 3 busy pods were removed"


@case(REPLACING, "long")
def of_400_workers_no_busy_one_goes(new: Callable[[str, int], Workers]) -> None:
    workers = new("many", 400)
    busy = workers.autoscale(WAITS, 40)
    until("half of the pods to go", lambda: len(workers.pods()) <= 200)
    until("the idle pods to go", lambda: len(workers.pods()) <= 40)
    assert busy == workers.pods().keys(), f"{len(busy - workers.pods().keys())} of 40 busy pods were removed"
