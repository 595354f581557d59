"""Both ways of --assist with the built-in controller of an older Kubernetes, which does not sync after a change of the
spec. Flyball runs with the chart's RBAC for `write`."""

from suite.case import Setup, Subjects, case
from suite.chart import Release
from suite.cluster import Cluster
from suite.objects import two_pods_a_minute
from suite.timing import until
from suite.workloads.assisted import Assist
from suite.workloads.plain import Workload


def prepare(cluster: Cluster) -> Subjects[Assist]:
    assert cluster.minor() < 37, "these cases need a release of Kubernetes that can't be woken"

    # Longer than Flyball needs for its first read and a write. There is no first sync before it has passed.
    assist = Assist(cluster, built_in_period="10s", way="write")
    yield lambda: assist


WRITING = Setup(prepare, release="1.31")


@case(WRITING, "ci")
def a_jump_gets_its_pods_and_the_autoscaler_is_not_changed(assist: Assist) -> None:
    workload = Workload(assist.cluster, "step")
    assist.queues["step"] = 20
    created = workload.create(workload.manifest(behavior={}))
    assist.queues.await_reads("step")

    def grows() -> bool:
        """On a slow machine the built-in controller can be first; then there is another jump."""
        size = workload.size() + 1
        assist.queues["step"] = 10 * size
        workload.await_size(size)
        assist.queues.await_reads("step")
        return assist.flyball.assist_total('attempts_total{result="scaled"}') > 0

    until("a write", grows)
    workload.await_event("Assisted", "Flyball has set the replica count")
    hpa = workload.hpa()
    assert hpa["spec"] == created["spec"]
    assert {entry["manager"] for entry in hpa["metadata"]["managedFields"]} == {"creator", "kube-controller-manager"}


@case(WRITING, "ci")
def a_stricter_policy_is_left_out(assist: Assist) -> None:
    workload = Workload(assist.cluster, "policy")
    assist.queues["policy"] = 200
    workload.create(workload.manifest(behavior=two_pods_a_minute()))
    workload.await_event("AssistLimited", "leaves this autoscaler out")
    workload.await_size(4)
    assert {user for name, user in assist.queues.reads if name == "policy"} == {"system:kube-controller-manager"}


@case(WRITING, "ci")
def waking_is_not_tried(assist: Assist) -> None:
    assist.cluster.api("POST", "/api/v1/namespaces", {"metadata": {"name": "woken"}})
    workload = Workload(assist.cluster, "woken", "woken")
    assist.queues["woken"] = 20
    workload.create(workload.manifest())
    # The chart refuses this way here, unless Flyball has something else to do.
    release = Release(assist.cluster, "flyball-wake").install(
        "mode=assist,idlePodsFirst.enabled=true,crds.install=false"
    )
    flyball = release.start(only="woken")
    workload.await_event("AssistLimited", "set the chart value assist.manageScaleDown=true")
    assert flyball.assist_total('autoscalers{state="left_out"}') == 1
