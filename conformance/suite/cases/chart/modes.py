"""The chart's modes that have a controller, and the commands that follow the release, on any release of
Kubernetes. Flyball runs with the chart's arguments and account."""

import contextlib
import json
import signal
import subprocess
import urllib.error
from collections.abc import Iterator

from suite.case import Setup, Subjects, case
from suite.chart import CHART, LONG_LEASE, Container, Release, sync_period
from suite.cluster import Cluster
from suite.kubelet import Pod, running
from suite.metrics import Queues, serve_metrics
from suite.objects import TWINS, Object
from suite.timing import timestamp, until
from suite.workloads.plain import Workload

OLDEST = "1.31"
NEWER = ["1.32", "1.33", "1.34", "1.37"]
BUILT_IN_PERIOD = "4s"
HPAS_IN = "/apis/autoscaling/v2/namespaces/{}/horizontalpodautoscalers"
# Targets that a twin must accept or refuse as the built-in kind does.
VALUES: list[object] = [1, 0, -3, "1", "0", "-1", "+1", "0.0m", "0.0001n", ".5", "5.", "00.50Ki", "1e3", "1E-30", "1E"]
VALUES += ["0e3", "1ki", "1K", "1e", "1e1.5", "", ".", "m", "1.2.3", "1Mi1", "--1", "9" * 30]


class Trial:
    """One cluster, with the chart in one mode after the other."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.queues = Queues(cluster)
        self.minor = cluster.minor()
        self.release = Release(cluster)
        self.usage: dict[str, list[Object]] = {}
        serve_metrics(cluster, "metrics.k8s.io", "v1beta1", self.pod_metrics)
        self.built_in = cluster.start_built_in(BUILT_IN_PERIOD)

    def pod_metrics(self, path: str, _user: str) -> Object:
        items = self.usage.get(path.split("/namespaces/")[1].split("/", maxsplit=1)[0], [])
        now = timestamp()
        items = [item | {"timestamp": now, "window": "15s"} for item in items]
        return {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": items}

    def flyball(self, *words: object, text: str = "") -> str:
        return self.cluster.run("flyball", *words, text=text, code=None)

    def upgrade(self, mode: str, values: str = "") -> str:
        """What `helm upgrade --install` prints, whether it fails or not."""
        values = f"mode={mode},image.repository=flyball,{sync_period(BUILT_IN_PERIOD)}{values}"
        return self.release.helm("upgrade", CHART, "--install", "--create-namespace", "--set", values, code=None)

    def install(self, mode: str, values: str = "") -> str:
        """Installs or upgrades the chart, and returns its notes."""
        notes = self.upgrade(mode, values)
        assert "STATUS: deployed" in notes, notes
        return notes

    @contextlib.contextmanager
    def controller(self, *flags: str) -> Iterator[Container]:
        with self.release.controller(*LONG_LEASE, *flags) as container:
            yield container

        # The next mode would have to wait until the Lease expires.
        self.cluster.api("DELETE", "/apis/coordination.k8s.io/v1/namespaces/flyball/leases")

    def report(self, shadow: Container) -> Object:
        """What a shadow has compared, with its autoscalers by namespace and name."""
        page: Object = json.loads(shadow.page("/shadow"))
        return page | {f"{one['namespace']}/{one['name']}": one for one in page["autoscalers"]}

    def on_queue(self, name: str) -> Workload:
        """Two pods, which the queue of the same name keeps at their target."""
        workload = Workload(self.cluster, name)
        self.queues[name] = 20
        workload.create(workload.manifest())
        return workload

    def on_cpu(self, namespace: str, containers: list[str], cpu: str) -> str:
        """An HPA on the container `app`, and one pod for each container name. Returns the path of the HPA.

        Its target is a ReplicationController, whose controller doesn't run, so the pods stay as they are."""
        api = self.cluster.api
        home = f"/api/v1/namespaces/{namespace}"
        labels = {"app": "web"}
        self.cluster.create_namespace(namespace)

        for number, name in enumerate(containers):
            metadata = {"name": f"web-{number}", "labels": labels}
            pod = {"containers": [{"name": name, "image": "app", "resources": {"requests": {"cpu": "1"}}}]}
            Pod(self.cluster, api("POST", f"{home}/pods", {"metadata": metadata, "spec": pod})).report(running())
            sample = {"metadata": metadata, "containers": [{"name": name, "usage": {"cpu": cpu}}]}
            self.usage.setdefault(namespace, []).append(sample)

        spec = {"replicas": len(containers), "template": {"metadata": {"labels": labels}, "spec": pod}}
        api("POST", f"{home}/replicationcontrollers", {"metadata": {"name": "web"}, "spec": spec})
        api("PATCH", f"{home}/replicationcontrollers/web/status", {"status": {"replicas": len(containers)}})
        reference = {"apiVersion": "v1", "kind": "ReplicationController", "name": "web"}
        hpa = {"scaleTargetRef": reference, "maxReplicas": 20, "metrics": [cpu_metric(80)]}
        api("POST", HPAS_IN.format(namespace), {"metadata": {"name": "web"}, "spec": hpa})
        return f"{HPAS_IN.format(namespace)}/web"

    def rename_a_container(self) -> None:
        """Creates `renamed/web` once. One of its pods lacks the container of its metric."""
        if "renamed" not in self.usage:
            self.on_cpu("renamed", ["app", "app", "app", "main"], "1600m")

    def await_sync(self, path: str, condition: str = "ScalingActive") -> None:
        until(f"a sync of {path}", lambda: condition in json.dumps(self.cluster.api("GET", path)["status"]))


def prepare(cluster: Cluster) -> Subjects[Trial]:
    trial = Trial(cluster)
    yield lambda: trial


MODES = Setup(prepare, sharing="in turn")


def cpu_metric(percent: int) -> Object:
    target = {"type": "Utilization", "averageUtilization": percent}
    return {"type": "ContainerResource", "containerResource": {"name": "cpu", "container": "app", "target": target}}


@case(MODES, "long", releases=[OLDEST, *NEWER])
def shadow(trial: Trial) -> None:
    """With the cluster's profile it agrees, also after edits. Without it, it names the release."""
    notes = trial.install("shadow")
    api = trial.cluster.api
    assert ("--profile=cluster" in notes) == (trial.minor != 37), notes

    with trial.controller() as by_default, trial.controller("--profile=cluster") as with_profile:
        trial.rename_a_container()
        edited = trial.on_cpu("edited", ["app"] * 4, "800m")
        trial.await_sync(edited)

        def await_decisions() -> None:
            enough = trial.report(with_profile)["edited/web"]["decisions"] + 2
            until("decisions of the shadow", lambda: trial.report(with_profile)["edited/web"]["decisions"] >= enough)

        edits: list[Object] = [{"metrics": [cpu_metric(percent)]} for percent in (82, 50, 30)]
        for edit in [*edits, {"maxReplicas": 6}, {"maxReplicas": 30}]:
            await_decisions()
            api("PATCH", edited, {"spec": edit})
        await_decisions()
        own = trial.report(with_profile)
        usual = trial.report(by_default)
    assert own["agreed"] == own["decisions"], own
    assert usual["edited/web"]["differences"] == [], usual
    if trial.minor in (33, 34):
        assert own["renamed/web"]["decisions"] > 5, own
        assert usual["renamed/web"]["agreed"] == 0, usual
        assert "lacks the container" in usual["renamed/web"]["differences"][0]["text"], usual
        assert (usual["settings"][0]["flag"], usual["settings"][0]["otherTo"]) == ("--profile", f"1.{trial.minor}")


@case(MODES, "ci", releases=[OLDEST])
@case(MODES, "long", releases=NEWER)
def commands(trial: Trial) -> None:
    """They ask the server for its release, and advise nothing that it lacks."""
    api = trial.cluster.api
    has_tolerance = trial.minor >= 35
    band = trial.on_cpu("band", ["app"] * 4, "860m")
    trial.await_sync(band)
    until("an explanation without an edit", lambda: "last changed" not in trial.flyball("explain", "web", "-n=band"))

    bundle = trial.flyball("bundle", "web", "-n=band", "--redact")
    for text in (trial.flyball("explain", "web", "-n=band"), trial.flyball("explain", "-f-", text=bundle)):
        assert "stays at 4" in text and ("scaleUp.tolerance" in text) == has_tolerance, text
    assert ("assist.way=write" in trial.flyball("doctor", "-n=band", "--profile=cluster")) == (trial.minor < 37)

    stored = api("PATCH", band + "?dryRun=All", {"spec": {"behavior": {"scaleUp": {"tolerance": "0.02"}}}})
    assert ("tolerance" in json.dumps(stored["spec"])) == has_tolerance
    if trial.minor in (33, 34):
        trial.rename_a_container()
        trial.await_sync(f"{HPAS_IN.format('renamed')}/web")
        upgrade = json.loads(trial.flyball("explain", "-A", "--upgrade-to=1.37", "-o=json"))
        assert [(one["autoscaler"], one["after"]) for one in upgrade["different"]] == [
            ("renamed/web", {"result": "fails"})
        ], upgrade

    # Until the next sync, the status belongs to the old spec.
    with paused(trial.built_in):
        api("PATCH", band, {"spec": {"metrics": [cpu_metric(40)]}})
        answer = json.loads(trial.flyball("explain", "web", "-n=band", "-o=json"))[0]
    assert answer["lastSync"] == {"from": 4, "to": 4, "causes": [], "possible": []}, answer
    assert answer["nextSync"]["atMost"] == 8, answer


@contextlib.contextmanager
def paused(process: subprocess.Popen[bytes]) -> Iterator[None]:
    process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        process.send_signal(signal.SIGCONT)


@case(MODES, "long", releases=[OLDEST, *NEWER])
def assist(trial: Trial) -> None:
    """It wakes where that works. Elsewhere the chart says what to use, and that works."""
    can_wake = trial.minor >= 37
    if can_wake:
        trial.install("assist")
    else:
        refusal = trial.upgrade("assist")
        assert "Error" in refusal and "assist.way=write" in refusal, refusal
        notes = trial.install("assist", ",assist.way=write")
        # An earlier case may have left another mode.
        assert "WARNING" not in notes.replace("WARNING: the mode has changed", ""), notes

    workload = trial.on_queue("assisted")
    trial.await_sync(workload.path)
    # From here on, only Flyball can be in time.
    trial.built_in.kill()

    trial.built_in = trial.cluster.start_built_in("10m")
    with trial.controller("--horizontal-pod-autoscaler-sync-period=10m"):
        trial.queues.await_reads("assisted")
        trial.queues["assisted"] = 40
        workload.await_size(4)
        workload.await_event("Assisted", "")


@case(MODES, "ci", releases=[OLDEST])
@case(MODES, "long", releases=NEWER)
def twin(trial: Trial) -> None:
    """Its definition refuses what the built-in kind refuses, and has a tolerance in every release."""
    trial.install("twin")
    workload = trial.on_queue("twin")
    api = trial.cluster.api
    until("the definition of the twin", lambda: api("GET", TWINS))

    def accepts(path: str, version: str, value: object) -> bool:
        manifest = workload.manifest({"type": "AverageValue", "averageValue": value})
        try:
            api("POST", f"{path}?dryRun=All", manifest | {"apiVersion": version, "metadata": {"name": "tried"}})
        except urllib.error.HTTPError:
            return False
        return True

    of_twin = [value for value in VALUES if accepts(TWINS, "autoscaling.flyball.dev/v2", value)]
    assert of_twin == [value for value in VALUES if accepts(HPAS_IN.format("default"), "autoscaling/v2", value)], (
        of_twin
    )
    assert 5 < len(of_twin) < len(VALUES) - 5
    with trial.controller("--profile=cluster", "--feature-gates=HPAConfigurableTolerance=false"):
        adopted = trial.flyball("adopt", "hpa/twin")
        assert "error" not in adopted, adopted
        api("PATCH", f"{TWINS}/twin", {"spec": {"behavior": {"scaleUp": {"tolerance": "0.02"}}}})
        trial.queues["twin"] = 21
        workload.await_size(3)

    refusal = trial.upgrade("shadow")
    assert "flyball adopt --to native --all --namespace default" in refusal, refusal
    api("DELETE", f"{TWINS}/twin")

    # Assist mode follows the cluster's release by itself.
    assert "--profile" not in trial.install("assist", ",assist.way=write")


@case(MODES, "ci", releases=[OLDEST])
@case(MODES, "long", releases=NEWER)
def replace(trial: Trial) -> None:
    """It scales, and syncs a changed spec at once, with or without a generation."""
    trial.built_in.kill()
    trial.install("replace")

    with trial.controller("--horizontal-pod-autoscaler-sync-period=10m"):
        workload = Workload(trial.cluster, "replaced")
        trial.queues["replaced"] = 40
        workload.create(workload.manifest() | {"metadata": {"name": "replaced"}})
        workload.await_size(4)
        trial.await_sync(workload.path)
        trial.cluster.api("PATCH", workload.path, {"spec": {"minReplicas": 7}})
        workload.await_size(7)
