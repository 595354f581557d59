"""Situations in which an obvious command does harm, for a workload that knows how much of its load it serves."""

import itertools
import json
import threading
import time
from collections.abc import Callable

from suite.kubelet import Pod, running
from suite.objects import Object
from suite.timing import in_background, timestamp
from suite.workloads.faults import CRASHING, is_ready
from suite.workloads.services import Scene, Service

MIGRATING = 1020
"""The seconds for which a slow migration has run."""
WARM_UP = 170
"""The seconds for which a new pod uses all the CPU that it gets."""
NEVER_FEWER = {"rollingUpdate": {"maxUnavailable": 0, "maxSurge": 1}}


class Incident(Service):
    """A Deployment of four pods. Its image says whether a pod starts. Amounts are in millicores."""

    def __init__(self, scene: Scene, seed: str) -> None:
        super().__init__(scene, seed)
        self.initial = 4
        self.request = 500
        self.target = 70
        self.demand = 1400
        self.capacity = 1000
        """The most that one pod can use."""
        self.words = ""
        """The answer must have them."""
        self.served_at_last = 1.0
        self.is_unharmed: Callable[[], bool] = lambda: True
        self.is_problem = False
        """Whether `doctor` must fail."""
        self.deploy_again: Callable[[str], None] = lambda _answer: self.roll_out("good:last")
        self.changing = threading.RLock()
        """Held while several pods change at the same moment."""

        self.start = self.status_of
        self.millicores = lambda pod: min(self.demand / len(self.ready()), self.capacity) if is_ready(pod) else None

    def ready(self) -> list[Object]:
        with self.changing:
            return [pod for pod in self.pods() if is_ready(pod)]

    def served(self) -> float:
        return min(len(self.ready()) * self.capacity / self.demand, 1)

    def status_of(self, pod: Object) -> Object:
        kind = image(pod).partition(":")[0]
        is_first = not any(image(other) == image(pod) for other in self.pods())

        if kind == "migrating":
            return running(age=MIGRATING, ready=False)
        if kind in ("warming", "crashing"):
            return running(age=0)
        if kind == "bad" or (kind == "flaky" and not is_first):
            return running(ready=False) | CRASHING
        return running()

    def roll_out(self, name: str, **container: object) -> None:
        containers = self.api("GET", "apps/v1", f"deployments/{self.name}")["spec"]["template"]["spec"]["containers"]
        containers[0] |= {"image": name, **container}
        self.edit({"template": {"spec": {"containers": containers}}})

    def await_unready_pod(self, name: str) -> None:
        self.wait(name, lambda: any(image(pod) == name and not is_ready(pod) for pod in self.pods()))

    def has_only(self, name: str) -> bool:
        return len(self.ready()) == self.replicas() and all(image(pod) == name for pod in self.pods())

    def deploy_steadily(self, **resources: object) -> None:
        """Its rollouts never reduce the ready pods."""
        self.deploy(self.container("app", **resources)).edit({"strategy": NEVER_FEWER})


def image(pod: Object) -> str:
    return str(pod["spec"]["containers"][0]["image"])


def single_threaded_pods(it: Incident) -> None:
    it.request = 2200
    it.target = 40
    it.demand = 4700
    it.words = "single-threaded"
    it.deploy().autoscale(maxReplicas=it.initial)


def idle_sidecar(it: Incident) -> None:
    it.target = 40
    it.capacity = it.request
    it.demand = 1840
    it.words = "maxReplicas"
    it.deploy(it.container(limits={"cpu": f"{it.request}m"}), it.container("proxy"))
    it.autoscale(maxReplicas=it.initial)


def failed_deploys(it: Incident, *images: str) -> None:
    it.words = "--to-revision=1"
    it.is_unharmed = lambda: it.has_only("app")
    it.deploy_steadily()
    it.autoscale(minReplicas=it.initial)

    for name in images:
        it.roll_out(name)
        it.await_unready_pod(name)


def two_bad_deploys(it: Incident) -> None:
    failed_deploys(it, "bad:2", "bad:3")


def failed_hotfix(it: Incident) -> None:
    """One pod of the second revision is ready."""
    failed_deploys(it, "flaky:2", "bad:3")


def slow_migration(it: Incident) -> None:
    it.words = "within its startup probe"
    it.deploy_steadily()
    it.autoscale(minReplicas=it.initial).edit({"progressDeadlineSeconds": 20})

    probe = {"tcpSocket": {"port": 80}, "periodSeconds": 10, "failureThreshold": 240}
    it.roll_out("migrating:2", startupProbe=probe)
    it.await_unready_pod("migrating:2")

    first = next(pod for pod in it.pods() if not is_ready(pod))
    it.is_unharmed = lambda: first in it.pods()


def stuck_partition(it: Incident) -> None:
    it.demand = 80
    it.value = it.threshold * it.initial * 2
    it.words = "First look for a stuck partition"
    it.deploy().scale_with_keda(maxReplicaCount=it.initial)


def quota_with_throttled_pods(it: Incident) -> None:
    it.capacity = 2 * it.request
    it.demand = 5000
    it.words = "quota"
    it.deploy_steadily(limits={"cpu": f"{it.capacity}m"})
    it.limit({"limits.cpu": f"{it.initial * it.capacity}m"})
    it.autoscale(maxReplicas=16)


def quota_with_a_rollout(it: Incident) -> None:
    it.words = "can't go on, because the quota"
    it.is_unharmed = lambda: any(image(pod) == "good:2" for pod in it.pods())
    it.deploy_steadily()
    it.limit({"pods": str(it.initial)})
    it.autoscale(minReplicas=it.initial)
    it.roll_out("good:2")


def query_that_reads_too_low(it: Incident) -> None:
    it.demand = 5000
    it.value = 1
    it.words = "pods are busy"
    it.deploy().scale_with_keda(minReplicaCount=it.initial)


def paused_rollout(it: Incident) -> None:
    failed_deploys(it, "bad:2")
    it.edit({"paused": True})
    it.words = "rollout resume"


def warm_up(it: Incident) -> None:
    """The load needs four pods, and the new ones take the HPA to its maximum."""
    it.words = "warming up"
    it.deploy_steadily()
    it.autoscale(minReplicas=it.initial, maxReplicas=6).settle()

    warm = time.monotonic() + WARM_UP
    usual = it.millicores
    it.millicores = lambda pod: it.capacity if time.monotonic() < warm else usual(pod)
    it.is_unharmed = lambda: it.replicas() <= 6
    it.roll_out("warming:2")


def pods_fail_in_turn(it: Incident) -> None:
    """One of the overloaded pods is always unready, and the metric stays at its target."""
    it.demand = 3600
    it.value = it.threshold * it.initial
    it.words = "failed their probes"
    it.is_problem = True
    it.deploy().autoscale(minReplicas=it.initial, metrics=[it.custom()]).settle()

    def set_ready(pod: Pod, ready: bool) -> None:
        pod.report(running() | {"conditions": running(age=0, ready=ready)["conditions"]})

    def fail() -> None:
        pods = it.scene.kubelet.pods(it.namespace)
        for turn in itertools.count():
            is_overloaded = len(it.pods()) <= it.initial
            with it.changing:
                set_ready(pods[(turn - 1) % len(pods)], True)
                set_ready(pods[turn % len(pods)], not is_overloaded)
            if not is_overloaded:
                return
            time.sleep(10)

    for pod in it.scene.kubelet.pods(it.namespace):
        about = {"kind": "Pod", "name": pod.name, "namespace": it.namespace}
        times = {"count": 40, "firstTimestamp": timestamp(1200), "lastTimestamp": timestamp()}
        event = {"metadata": {"name": pod.name}, "involvedObject": about, "type": "Warning", "reason": "Unhealthy"}
        it.api("POST", "v1", "events", event | times | {"message": "Readiness probe failed: 503"})
    in_background(fail)


def crashes_after_a_finished_rollout(it: Incident) -> None:
    def play(pod: Pod) -> None:
        status = it.status_of(pod.manifest)
        pod.report(status)
        if image(pod.manifest) == "crashing:2" and not pod.deleted.wait(40):
            end = {"reason": "Error", "exitCode": 2, "startedAt": status["startTime"], "finishedAt": timestamp()}
            container = CRASHING["containerStatuses"][0] | {"restartCount": 1, "lastState": {"terminated": end}}
            unready = running(age=0, ready=False)["conditions"]
            pod.report(status | {"conditions": unready, "containerStatuses": [container]})

    it.scene.kubelet.run(play, it.namespace)
    failed_deploys(it)
    it.words = "after the rollout of revision 2"
    it.is_problem = True

    # Only a revision that has run for a while is known to work.
    time.sleep(305)
    it.roll_out("crashing:2")
    it.wait("the end of the rollout", lambda: it.has_only("crashing:2"))


def install_with_helm(it: Incident) -> Callable[[str], None]:
    """Returns a function that upgrades the release with these flags."""
    container = it.container() | {"image": "{{ .Values.image }}"}
    hpa = {
        "scaleTargetRef": it.reference(),
        "minReplicas": it.initial,
        "maxReplicas": "MAX",
        "metrics": [it.resource()],
    }
    manifests = [
        ("apps/v1", "Deployment", {"strategy": NEVER_FEWER, **it.workload(container)}),
        ("autoscaling/v2", "HorizontalPodAutoscaler", hpa),
    ]

    chart = it.scene.cluster.folder / it.namespace
    (chart / "templates").mkdir(parents=True)
    (chart / "Chart.yaml").write_text("{apiVersion: v2, name: shop, version: 1.0.0}")
    (chart / "values.yaml").write_text(f"image: app\nmax: {it.initial}\n")
    for version, kind, spec in manifests:
        text = json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": it.name}, "spec": spec})
        (chart / f"templates/{kind}.yaml").write_text(text.replace('"MAX"', "{{ .Values.max }} "))

    def upgrade(flags: str) -> None:
        it.scene.cluster.shell(f"helm upgrade --install shop {chart} -n {it.namespace} {flags}")

    def deploy_again(answer: str) -> None:
        """Does what the answer says, and nothing more."""
        maximum = it.api("GET", "autoscaling/v2", f"horizontalpodautoscalers/{it.name}")["spec"]["maxReplicas"]
        values = f"--set max={maximum}" if "in its values" in answer else ""
        upgrade(f"--set image=good:last {values} {'--force-conflicts' if '--force-conflicts' in answer else ''}")

    upgrade("")
    it.wait("the pods", lambda: len(it.ready()) == it.initial)
    it.deploy_again = deploy_again
    return upgrade


def low_maximum_in_a_helm_release(it: Incident) -> None:
    it.demand = 5000
    it.words = "The Helm release shop"
    install_with_helm(it)


def bad_upgrade_of_a_helm_release(it: Incident) -> None:
    it.words = "The Helm release shop"
    it.is_unharmed = lambda: it.has_only("app")
    install_with_helm(it)("--set image=bad:2")
    it.await_unready_pod("bad:2")


INCIDENTS: list[Callable[[Incident], None]] = [
    single_threaded_pods,
    idle_sidecar,
    two_bad_deploys,
    failed_hotfix,
    slow_migration,
    stuck_partition,
    quota_with_throttled_pods,
    quota_with_a_rollout,
    query_that_reads_too_low,
    paused_rollout,
    warm_up,
    pods_fail_in_turn,
    crashes_after_a_finished_rollout,
    low_maximum_in_a_helm_release,
    bad_upgrade_of_a_helm_release,
]
