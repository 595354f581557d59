"""Workloads whose pods start, take jobs and report metrics. Only the kubelet and the metrics APIs are stand-ins."""

import contextlib
import itertools
import time
import urllib.parse
from collections.abc import Callable, Iterable
from typing import Literal

from suite.case import Setup, Subjects
from suite.chart import Container, Release
from suite.cluster import ROOT, Cluster
from suite.kubelet import Kubelet, Pod, running
from suite.metrics import failure, serve_metrics
from suite.neighbours.prometheus import PROMETHEUS_URL
from suite.objects import BUILT_IN, EXTERNAL, NATIVE, Object, options
from suite.timing import in_background, timestamp, until

Mode = Literal["managed", "assist", "write", "twin", "idle-pods-first", "shadow"]


class Stage:
    """The built-in controller with its defaults, the metrics APIs, and a release of the chart for each mode."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.apps: dict[tuple[str, str], App] = {}
        self.numbers = itertools.count()
        self.minor = cluster.minor()
        self.kubelet = Kubelet(cluster)

        serve_metrics(cluster, EXTERNAL, "v1beta1", self.external_metric)
        serve_metrics(cluster, "metrics.k8s.io", "v1beta1", self.cpu_metrics)
        serve_metrics(cluster, "custom.metrics.k8s.io", "v1beta2", self.job_metrics)
        cluster.apply_definitions(ROOT / "deploy/crds")
        cluster.define("keda.sh", "ScaledObject")
        cluster.start_built_in("15s")

        self.releases = self.install_releases()
        in_background(self.watch_deployments)
        in_background(self.watch_events)

    def install_releases(self) -> dict[Mode, Release]:
        def install(name: str, values: str) -> Release:
            return Release(self.cluster, name).install(f"crds.install=false,{values}")

        # The pods have loopback addresses.
        sources = f"podMetrics.enabled=true,podMetrics.hostNetwork=true,podMetrics.prometheus.main={PROMETHEUS_URL}"

        writing = install("flyball-write", "mode=assist,assist.way=write")
        return {
            "managed": install("flyball", f"mode=assist,assist.manageScaleDown=true,{sources}"),
            "assist": install("flyball-wake", "mode=assist") if self.minor >= 37 else writing,
            "write": writing,
            "twin": install("flyball-twin", "mode=twin"),
            "idle-pods-first": install("flyball-idle", "mode=twin,idlePodsFirst.enabled=true"),
            "shadow": install("flyball-shadow", "mode=shadow"),
        }

    def watch_deployments(self) -> None:
        for event in self.cluster.watch("/apis/apps/v1/deployments"):
            metadata = event["object"]["metadata"]
            if app := self.apps.get((metadata["namespace"], metadata["name"])):
                app.saw_target(event["object"])

    def watch_events(self) -> None:
        for change in self.cluster.watch("/api/v1/events"):
            subject = change["object"]["involvedObject"]
            if app := self.apps.get((subject.get("namespace"), subject.get("name"))):
                app.events.append(change["object"])

    def new_namespace(self) -> str:
        name = f"case-{next(self.numbers)}"
        self.cluster.create_namespace(name)
        return name

    def app_of(self, path: str) -> App:
        """The app that a request selects. An external metric has the name of its app."""
        url = urllib.parse.urlparse(path)
        namespace, name = url.path.split("/")[5:7]
        selector = urllib.parse.parse_qs(url.query).get("labelSelector", [name])[0]
        return self.apps[namespace, selector.removeprefix("app=")]

    def external_metric(self, path: str, user: str) -> Object:
        app = self.app_of(path)
        value = app.next_read.pop(user, app.metric)()
        if value is None:
            return failure(500, "i/o timeout")

        if user == BUILT_IN:
            app.built_in_reads.append(value)
        else:
            app.flyball_reads += 1

        item = {"metricName": app.name, "metricLabels": {}, "timestamp": timestamp(), "value": str(value)}
        return {"kind": "ExternalMetricValueList", "apiVersion": f"{EXTERNAL}/v1beta1", "items": [item]}

    def cpu_metrics(self, path: str, _user: str) -> Object:
        app = self.app_of(path)
        items = [
            {
                "metadata": {"name": pod, "namespace": app.namespace, "labels": {"app": app.name}},
                "timestamp": timestamp(),
                "window": "15s",
                "containers": [{"name": "app", "usage": {"cpu": f"{app.millicores(pod)}m"}}],
            }
            for pod in app.ready
        ]
        return {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": items}

    def job_metrics(self, path: str, _user: str) -> Object:
        if "/jobs?" not in path:
            return failure(404, "the server could not find the metric for pods")

        app = self.app_of(path)
        items = [
            {
                "describedObject": {"kind": "Pod", "name": pod, "namespace": app.namespace},
                "metric": {"name": "jobs"},
                "timestamp": timestamp(),
                "value": str(int(pod in app.busy)),
            }
            for pod in app.ready
        ]
        return {"kind": "MetricValueList", "apiVersion": "custom.metrics.k8s.io/v1beta2", "items": items}


class App:
    """A Deployment whose pods are ready after `start_seconds`, unless their image is `broken`."""

    def __init__(self, stage: Stage, name: str = "mail", namespace: str = "") -> None:
        self.stage = stage
        self.cluster = stage.cluster
        self.name = name
        self.namespace = namespace or stage.new_namespace()
        self.start_seconds = 0
        self.metric: Callable[[], int | None] = lambda: 0
        """The external metric, whose target is 10. It fails if this returns None."""
        self.next_read: dict[str, Callable[[], int | None]] = {}
        """What takes the place of `metric` in the next read of a user."""
        self.millicores: Callable[[str], int] = lambda _: 500

        self.ready_pods: dict[str, Pod] = {}
        self.busy: dict[str, float] = {}
        """The pods that have a job, and when it began."""
        self.interrupted = 0
        """The number of jobs whose pod was removed."""
        self.replicas: list[int] = []
        """Each replica count so far."""
        self.built_in_reads: list[int] = []
        self.flyball_reads = 0
        self.events: list[Object] = []
        """Each version of each event so far."""

        stage.apps[self.namespace, name] = self
        stage.kubelet.run(self.run_pod, self.namespace, name)

    def summary(self) -> str:
        return f"replicas {self.replicas}, {self.interrupted} interrupted jobs, warnings {self.warnings()}"

    def manifest(self, replicas: int, **spec: object) -> Object:
        labels = {"app": self.name}
        container = {"name": "app", "image": "app", "resources": {"requests": {"cpu": "1"}}}
        pod = {"containers": [container], "terminationGracePeriodSeconds": 0}
        template = {"metadata": {"labels": labels}, "spec": pod}
        return {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": self.name, "labels": labels},
            "spec": {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template, **spec},
        }

    def deploy(self, replicas: int, **spec: object) -> App:
        """Returns when the pods are ready. The metric is at its target."""
        self.metric = lambda: 10 * replicas
        deployments = f"/apis/apps/v1/namespaces/{self.namespace}/deployments"
        self.cluster.api("POST", deployments, self.manifest(replicas, **spec))
        self.await_pods(replicas)
        return self

    def saw_target(self, target: Object) -> None:
        if self.replicas[-1:] != [target["spec"]["replicas"]]:
            self.replicas.append(target["spec"]["replicas"])

    @property
    def ready(self) -> list[str]:
        return list(self.ready_pods)

    def run_pod(self, pod: Pod) -> None:
        if pod.deleted.wait(self.start_seconds):
            return

        works = pod.manifest["spec"]["containers"][0]["image"] != "broken"
        pod.report(running(age=0 if self.start_seconds else 3600, ready=works) | {"podIP": pod.address})
        if not works:
            return

        self.ready_pods[pod.name] = pod
        pod.deleted.wait()
        del self.ready_pods[pod.name]
        if self.busy.pop(pod.name, None) is not None:
            self.interrupted += 1

    def external(self, target: Object | None = None) -> Object:
        target = target or {"type": "AverageValue", "averageValue": "10"}
        return {"type": "External", "external": {"metric": {"name": self.name}, "target": target}}

    def autoscalers(self, version: str = NATIVE) -> str:
        return f"/apis/{version}/namespaces/{self.namespace}/horizontalpodautoscalers"

    def autoscaler(self, version: str = NATIVE, metadata: Object | None = None, **spec: object) -> Object:
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": self.name}
        return {
            "apiVersion": version,
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": self.name, **(metadata or {})},
            "spec": {"scaleTargetRef": target, "maxReplicas": 100, "metrics": [self.external()], **spec},
        }

    def autoscale(self, version: str = NATIVE, metadata: Object | None = None, **spec: object) -> None:
        self.cluster.api("POST", self.autoscalers(version), self.autoscaler(version, metadata, **spec))

    def patch_hpa(self, patch: Object) -> None:
        self.cluster.api("PATCH", f"{self.autoscalers()}/{self.name}", patch)

    def warnings(self) -> list[str]:
        events = f"/api/v1/namespaces/{self.namespace}/events?fieldSelector=involvedObject.name={self.name}"
        return sorted({one["reason"] for one in self.cluster.api("GET", events)["items"] if one["type"] == "Warning"})

    def messages(self, reason: str) -> str:
        """All that the events with this reason have said so far."""
        return "\n".join(event["message"] for event in self.events if event["reason"] == reason)

    def await_event(self, reason: str, text: str = "", patience: int = 150) -> None:
        def has_come() -> bool:
            return any(event["reason"] == reason and text in event["message"] for event in self.events)

        until(f"the event {reason} with {text!r} in {self.namespace}", has_come, patience)

    def await_pods(self, count: int, patience: int = 150) -> None:
        """Waits for the replica count, too, because the pods may still match an earlier count."""

        def has_settled() -> bool:
            return self.replicas[-1:] == [count] and len(self.ready) == count

        until(f"{count} ready pods in {self.namespace}", has_settled, patience)

    def seconds_until_scaled(self) -> float:
        """A busy machine makes this longer, so assert only a lower limit."""
        began = time.monotonic()
        before = len(self.replicas)

        until(f"a scale in {self.namespace}", lambda: len(self.replicas) > before, patience=150)
        return time.monotonic() - began

    def await_built_in_sync(self) -> None:
        before = len(self.built_in_reads)
        until("a sync of the built-in controller", lambda: len(self.built_in_reads) > before)

    def start_jobs(self, pods: Iterable[str]) -> None:
        self.busy.update(dict.fromkeys(pods, time.monotonic()))

    def work_off(self, jobs: int, seconds: int, patience: int) -> int:
        """Gives jobs to the pods, and returns how many are unfinished in the end. The metric counts only waiting jobs,
        and the job of a removed pod waits again."""
        unfinished = jobs
        self.metric = lambda: 10 * (unfinished - len(self.busy))

        end = time.monotonic() + patience
        while unfinished and (now := time.monotonic()) < end:
            for pod in self.ready:
                if now - self.busy.get(pod, now) > seconds:
                    unfinished -= self.busy.pop(pod, None) is not None
                if pod not in self.busy and self.metric():
                    self.busy[pod] = now
            time.sleep(0.1)
        return unfinished

    def run(self, *words: object, code: int | None = 0) -> str:
        """Runs a program in the namespace, checks its exit code, and returns what it has printed."""
        return self.cluster.run(*words, f"--namespace={self.namespace}", code=code)

    def adopt(self, *flags: str) -> str:
        return self.run("flyball", "adopt", f"hpa/{self.name}", *flags)

    def flyball(self, mode: Mode, *flags: str) -> contextlib.AbstractContextManager[Container]:
        """Runs the chart's controller for the namespace."""
        return self.stage.releases[mode].controller(*flags, only=self.namespace)

    def schedule(self, replicas: int, seconds: int) -> None:
        """Sets a window that is open now, and closes at the first full minute after `seconds`."""
        opens, closes = (
            time.strftime("%M %H * * *", time.gmtime(time.time() + offset)) for offset in (-60, seconds + 60)
        )
        self.patch_hpa({"metadata": options(schedule=f"{replicas} from {opens} to {closes} in UTC")})


def prepare_apps(cluster: Cluster) -> Subjects[App]:
    stage = Stage(cluster)
    yield lambda: App(stage)


APPS = Setup(prepare_apps, at_once=16, cpu="much")
