"""`helm upgrade` from the last release, `helm rollback` to it, and an upgrade with `--reuse-values`, in one mode of the
chart, while the load moves."""

import contextlib
import itertools
import json
import time
import urllib.error

from suite.case import Setup, case
from suite.chart import CHART, LONG_LEASE, RELEASED_TAG, Release, prepare_release
from suite.cluster import Cluster
from suite.neighbours.last_release import LAST_RELEASE
from suite.objects import HPAS, PERIOD, PODS, PREFIX, SOURCES, TWINS, Object
from suite.timing import until
from suite.workloads.apps import App, Stage
from suite.workloads.fleet import Fleet
from suite.workloads.managed import SHORT_WINDOW, managed_hpa

BUILT_IN_SECONDS = 10
VALUES = "podMetrics.enabled=true,podMetrics.hostNetwork=true,history.enabled=true,idlePodsFirst.enabled=true"
VALUES += f",extraArgs={{--horizontal-pod-autoscaler-sync-period={BUILT_IN_SECONDS}s}}"
ONE_POD_IN_HALF_AN_HOUR = {
    "stabilizationWindowSeconds": 0,
    "policies": [{"type": "Pods", "value": 1, "periodSeconds": 1800}],
}
QUEUES = ("queue-0", "queue-1", "queue-2")
ROLLBACK = ("rollback", "1")
MARKS = ("6003", "flyball-assist", "LentToFlyball", "deletion-cost")


def steps(values: str) -> list[tuple[str, ...]]:
    """The Helm commands that follow the install of the last release."""
    return [
        ("upgrade", str(CHART), f"--set=image.repository=flyball,{values},image.tag=new"),
        ROLLBACK,
        ("upgrade", str(CHART), "--reuse-values", "--set=image.tag=new"),
        ROLLBACK,
    ]


def populate(fleet: Fleet, mode: str) -> None:
    """Every mode gets all kinds of objects. A workload that no controller of this mode can scale keeps its two pods."""
    own = TWINS if mode == "twin" else HPAS
    acts = mode in ("twin", "replace")
    for number in range(3):
        fleet.add(f"queue-{number}", "queue", own)
        fleet.add(f"cpu-{number}", "cpu", own, {f"{PREFIX}scale-down-order": "least-loaded"})
        fleet.add(f"source-{number}", "source", own).fixed = None if acts else 2

    fleet.add("other-kind", "queue", HPAS if mode == "twin" else TWINS).fixed = None if mode == "twin" else 2
    # In assist mode, an HPA that Argo CD tracks gets another mark.
    tracking = {"argocd.argoproj.io/tracking-id": "shop:autoscaling/HorizontalPodAutoscaler:default/tracked"}
    fleet.add("tracked", "queue", own, tracking)
    if acts:
        paused = fleet.add("paused", "queue", own, {f"{PREFIX}paused": "all"})
        fleet.set_load(paused, 6)
        paused.fixed = 2

    # Without the stored history, each new leader would remove another pod.
    slow = fleet.add("slow", "queue", own, behavior={"scaleDown": ONE_POD_IN_HALF_AN_HOUR})
    fleet.cluster.tool("kubectl", "scale", "deployment/slow", "--replicas=6")
    fleet.await_replicas(slow, 5)
    slow.fixed = 5


def listed(cluster: Cluster, path: str) -> list[Object]:
    """After a change of its CRD, the server responds to the first lists of a resource with 429."""
    lists: list[list[Object]] = []

    def is_read() -> bool:
        with contextlib.suppress(urllib.error.HTTPError):
            lists.append(cluster.api("GET", path)["items"])
        return bool(lists)

    until(f"a list of {path}", is_read)
    return lists[0]


def objects(cluster: Cluster) -> Object:
    """What users have written, and the ConfigMaps of the history."""
    paths = (HPAS, TWINS, SOURCES, "/api/v1/namespaces/flyball/configmaps")
    items = [item for path in paths for item in listed(cluster, path)]
    return {item["metadata"]["uid"]: (item["metadata"]["name"], item.get("spec")) for item in items}


def marked(cluster: Cluster) -> list[str]:
    """The names of the HPAs and pods with something that Flyball should only add for a short time."""

    def is_marked(item: Object) -> bool:
        metadata = item["metadata"]
        managers = [entry["manager"] for entry in metadata["managedFields"]]
        text = json.dumps([item["spec"].get(part) for part in ("metrics", "behavior")])
        return any(mark in text + json.dumps([metadata.get("annotations"), managers]) for mark in MARKS)

    items = cluster.api("GET", HPAS)["items"] + cluster.api("GET", PODS)["items"]
    return [item["metadata"]["name"] for item in items if is_marked(item)]


def await_work(fleet: Fleet, release: Release, mode: str) -> None:
    """Waits until the running version has synced, and every scaling action that was then due has happened."""

    def syncs() -> float:
        return release.leader().total("horizontal_pod_autoscaler_controller_reconciliations_total")

    if mode == "shadow":
        # It reads each queue only once.
        enough = syncs() + len(QUEUES)
        until("syncs of the shadow", lambda: syncs() >= enough)
    else:
        for name in QUEUES:
            fleet.queues.await_reads(name)

    fleet.await_scaling(*fleet.members.values())


def longest_delay(fleet: Fleet, user: str, since: float) -> float:
    """The most seconds by which a read of a queue came later than one period after the last."""
    delays = []
    for name in QUEUES:
        reads = zip(fleet.queues.reads, fleet.queues.read_times, strict=False)
        times = [since, *(at for read, at in reads if read == (name, user) and at > since), time.time()]
        delays += [later - earlier - PERIOD for earlier, later in itertools.pairwise(times)]
    return max(delays)


@case(
    Setup(release="1.37", sharing="never"),
    "long",
    neighbours=[LAST_RELEASE],
    mode=["shadow", "assist", "twin", "replace"],
)
def upgrade_and_go_back(cluster: Cluster, mode: str) -> None:
    """The Lease outlasts the wait for syncs, so each leader has to release it to one of the other version."""
    fleet = Fleet(cluster, load_seconds=40)
    release = Release(cluster)
    fleet.kubelet.run(release.run_hook, release.namespace)
    if mode != "replace":
        cluster.start_built_in(f"{BUILT_IN_SECONDS}s")

    values = f"mode={mode},{VALUES}"
    release.install(f"{values},image.tag={RELEASED_TAG}", chart=cluster.programs["released-chart"])
    release.roll_out(*LONG_LEASE)
    populate(fleet, mode)

    before = objects(cluster)
    began = time.time()
    fleet.move()
    for words in steps(values):
        await_work(fleet, release, mode)
        # The replicas are replaced in the middle of a scale-up.
        fleet.scale_up(fleet.members["tracked"])
        release.helm(*words)
        release.roll_out(*LONG_LEASE)
        fleet.check()

    await_work(fleet, release, mode)
    until("more than 20 scaling actions", lambda: fleet.scalings > 20)
    fleet.settle()

    # For docs/benchmarks.md. The delay depends on the machine.
    if mode != "shadow":
        delay = longest_delay(fleet, release.user, began)
        print(f"{mode}: {fleet.scalings} scaling actions; the latest sync was {delay:.1f} s late")

    until(f"no marks; there were {marked(cluster)}", lambda: not marked(cluster))

    after = objects(cluster)
    assert after == before, [(one, after.get(uid)) for uid, one in before.items() if after.get(uid) != one]
    assert not release.refusals(), release.refusals()[:3]


@case(Setup(prepare_release), "long", neighbours=[LAST_RELEASE])
def metrics_are_served_after_each_step(release: Release) -> None:
    cluster = release.cluster
    values = "mode=metrics,replicaCount=1"
    release.install(f"{values},image.tag={RELEASED_TAG}", "--wait", chart=cluster.programs["released-chart"])

    for words in steps(values):
        release.helm(*words, "--wait")
        until("the served API", lambda: cluster.api("GET", "/apis/custom.metrics.k8s.io/v1beta2"))

    assert len(release.controllers()) == 1 + len(steps(values))


@case(Setup(sharing="never"), "long", neighbours=[LAST_RELEASE])
def busy_workers_stay_in_each_step(cluster: Cluster) -> None:
    """Managed scale-down before 1.37. After each step, one job ends, and exactly its pod goes."""
    app = App(Stage(cluster)).deploy(6)
    app.start_jobs(app.ready)
    app.metric = lambda: 10
    cluster.api("POST", app.autoscalers(), managed_hpa(app, SHORT_WINDOW))

    release = Release(cluster, "flyball-workers")
    app.stage.kubelet.run(release.run_hook, release.namespace)
    values = "crds.install=false,mode=assist,assist.manageScaleDown=true"
    release.install(f"{values},image.tag={RELEASED_TAG}", chart=cluster.programs["released-chart"])
    release.roll_out(*LONG_LEASE)

    for words in steps(values):
        release.helm(*words)
        release.roll_out(*LONG_LEASE)

        app.busy.pop(min(app.busy))
        app.await_pods(len(app.busy))
        assert set(app.ready) == set(app.busy)

    assert not app.interrupted and len(app.ready) == 2
    assert not release.refusals(), release.refusals()[:3]
