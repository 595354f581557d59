"""Workloads whose load moves by a plan, so that their right replica counts are known. This also stands in for
metrics-server and for the pods' own metrics."""

import contextlib
import random
import threading
import time
import urllib.error
import urllib.parse
from dataclasses import dataclass, field
from functools import partial

from suite.cluster import Cluster, Quiet, Server
from suite.kubelet import Kubelet, Pod, running
from suite.metrics import Queues, serve_metrics
from suite.objects import DEPLOYMENTS, FAST, HPAS, MANAGED, PODS, SOURCES, Object
from suite.timing import timestamp, until
from suite.workloads.plain import Workload

WINDOW = 30
"""The stabilization window of all autoscalers, in seconds."""
START_SECONDS = 4
SCALING_PATIENCE = 300
"""Seconds after which a workload counts as stuck. A scale-down can take two windows and a change of leader."""


@dataclass
class Member:
    """A workload, and the plan of its load."""

    name: str
    need: int = 2
    """The replica count that the load needs."""
    former_needs: list[int] = field(default_factory=list)
    """What earlier loads needed. Empty as soon as the workload has reached `need`."""
    load_since: float = field(default_factory=time.time)
    fixed: int | None = None
    """The replica count, if an option or a policy keeps it whatever the load is."""
    is_managed: bool = False
    """Whether assist mode makes its scale-downs, which the built-in controller may not."""
    scale_downs: int = 0
    replicas: int = 2
    ready: list[str] = field(default_factory=list)

    def total(self) -> int:
        """The load if one pod should have 100. It is far enough from the limits for rounding and tolerance."""
        return 100 * self.need - 30

    def share(self) -> int:
        """The load of one pod. While pods come and go it is never too high, so no scale-up is too large."""
        return self.total() // max(self.replicas, len(self.ready))

    def bounds(self, now: float) -> tuple[int, int]:
        """The lowest and the highest replica count that can be right."""
        if self.fixed:
            return self.fixed, self.fixed

        needs = [self.need, *self.former_needs]
        # The window keeps what a load needed, from the last sync that saw it.
        if self.former_needs and now < self.load_since + WINDOW / 3:
            return min(self.former_needs), max(needs)
        return min(needs), max(needs)


class Fleet:
    def __init__(self, cluster: Cluster, load_seconds: float) -> None:
        """Each load changes after `load_seconds`, but not before its workload has followed it."""
        self.cluster = cluster
        self.load_seconds = load_seconds
        self.members: dict[str, Member] = {}
        self.wrong: dict[str, str] = {}
        """The first wrong replica count of each workload."""
        self.scalings = 0
        self.is_moving = False
        self.judging = threading.Lock()
        self.chance = random.Random(1)
        self.kubelet = Kubelet(cluster)
        self.queues = Queues(cluster)
        serve_metrics(cluster, "metrics.k8s.io", "v1beta1", self.pod_metrics)

        fleet = self

        class Exporter(Quiet):
            protocol_version = "HTTP/1.1"

            def do_GET(self) -> None:
                body = f"in_flight {fleet.members[self.path[1:]].share()}\n".encode()
                self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

        self.port = cluster.serve(Server(("127.0.0.1", 0), Exporter))
        self.seen = time.time()
        threading.Thread(target=self.follow, daemon=True).start()

    def add(self, name: str, metric: str, collection: str, annotations: Object | None = None, **spec: object) -> Member:
        """A workload of two pods with an autoscaler. `metric` is queue, cpu, source or service."""
        workload = Workload(self.cluster, name)
        member = self.members[name] = Member(name)
        self.kubelet.run(partial(self.run_pod, member), "default", name)

        self.queues[name] = member.total()
        target = {"type": "AverageValue", "averageValue": "100m" if metric == "cpu" else "100"}
        spec = {"behavior": {"scaleDown": {"stabilizationWindowSeconds": WINDOW}}} | spec
        manifest = workload.manifest(target, **spec)
        if metric == "cpu":
            manifest["spec"]["metrics"] = [{"type": "Resource", "resource": {"name": "cpu", "target": target}}]
        if metric == "source":
            manifest["spec"]["metrics"] = [{"type": "Pods", "pods": {"metric": {"name": "busy"}, "target": target}}]
            self.add_source(name)
        if metric == "service":
            service = {"apiVersion": "v1", "kind": "Service", "name": name}
            total = {"describedObject": service, "metric": {"name": "busy"}, "target": target}
            manifest["spec"]["metrics"] = [{"type": "Object", "object": total}]
            self.add_source(name, object={"resource": "services", "name": name})

        manifest["apiVersion"] = "/".join(collection.split("/")[2:4])
        manifest["metadata"]["annotations"] = FAST | (annotations or {})
        self.cluster.api("POST", collection, manifest)
        return member

    def add_managed(self, name: str, metric: str, annotations: Object) -> None:
        behavior = {"scaleDown": {"stabilizationWindowSeconds": WINDOW, "selectPolicy": "Disabled"}}
        self.add(name, metric, HPAS, MANAGED | annotations, behavior=behavior).is_managed = True

    def add_source(self, name: str, **fields: object) -> None:
        """A MetricSource that scrapes the metric `busy` from the pods of a workload."""
        pods = {"selector": {"matchLabels": {"app": name}}, "port": self.port, "path": f"/{name}"}
        source = {"apiVersion": "metrics.flyball.dev/v1", "kind": "MetricSource", "metadata": {"name": name}}
        spec = {"pods": pods, "metrics": [{"name": "busy", "gauge": "in_flight", **fields}]}
        self.cluster.api("POST", SOURCES, source | {"spec": spec})

    def remove(self, name: str, collection: str) -> None:
        """Deletes a workload with its autoscaler."""
        for path in (f"{collection}/{name}", f"{DEPLOYMENTS}/{name}"):
            self.cluster.api("DELETE", path)
        del self.members[name]

    def move(self) -> None:
        """Lets the loads change, each at other times."""
        for index, member in enumerate(self.members.values()):
            earlier = self.load_seconds * index / len(self.members)
            member.load_since = time.time() - earlier
        self.is_moving = True

    def set_load(self, member: Member, replicas: int) -> None:
        member.former_needs.append(member.need)
        member.need = replicas
        member.load_since = time.time()
        self.queues[member.name] = member.total()

    def scale_up(self, member: Member) -> None:
        """Adds the load of two pods, and waits for them."""
        with self.judging:
            self.set_load(member, max(member.replicas, member.need) + 2)
        self.await_scaling(member)

    def replace_a_pod(self) -> None:
        pods = [pod for member in list(self.members.values()) for pod in member.ready]
        with contextlib.suppress(urllib.error.HTTPError):
            self.cluster.api("DELETE", f"{PODS}/{self.chance.choice(pods)}")

    def check(self) -> None:
        """Fails if a replica count was wrong at any time."""
        now = time.time()
        until("a read of the replica counts", lambda: self.seen > now)
        assert not self.wrong, self.wrong

    def settle(self) -> None:
        """Stops the load from moving, and waits until each workload has exactly what it needs."""
        self.is_moving = False
        for member in self.members.values():
            self.await_replicas(member, member.fixed or member.need)
        self.check()

    def await_replicas(self, member: Member, replicas: int) -> None:
        until(f"{replicas} replicas of {member.name}", lambda: member.replicas == replicas, SCALING_PATIENCE)

    def await_scaling(self, *members: Member) -> None:
        """Waits until these workloads have followed the loads that they have now."""
        now = time.time()

        def behind() -> list[str]:
            return [one.name for one in members if one.former_needs and one.load_since <= now and not one.fixed]

        until(f"the scaling of {behind()}", lambda: not behind(), SCALING_PATIENCE)

    def pod_metrics(self, path: str, _user: str) -> Object:
        selector = urllib.parse.unquote(path).partition("app=")[2].partition("&")[0]
        now = timestamp()
        items = []
        for member in [one for one in list(self.members.values()) if selector in ("", one.name)]:
            for index, pod in enumerate(list(member.ready)):
                metadata = {"name": pod, "namespace": "default", "labels": {"app": member.name}}
                # Pods differ a little, so that some are the least loaded.
                usage = {"name": "app", "usage": {"cpu": f"{member.share() - index % 3}m"}}
                items.append({"metadata": metadata, "timestamp": now, "window": "15s", "containers": [usage]})
        return {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": items}

    def follow(self) -> None:
        while True:
            # `check` notices if the requests keep failing.
            with contextlib.suppress(OSError):
                self.judge_replicas()
            time.sleep(1)

    def judge_replicas(self) -> None:
        deployments = self.cluster.api("GET", "/apis/apps/v1/namespaces/default/deployments")["items"]
        now = self.seen = time.time()
        for deployment in deployments:
            if member := self.members.get(deployment["metadata"]["name"]):
                with self.judging:
                    self.judge(member, deployment["spec"]["replicas"], now)

    def judge(self, member: Member, replicas: int, now: float) -> None:
        self.scalings += member.replicas != replicas
        member.scale_downs += member.replicas > replicas
        member.replicas = replicas
        if not self.is_moving:
            return

        lowest, highest = member.bounds(now)
        seconds = now - member.load_since
        is_stuck = replicas != (member.fixed or member.need) and seconds > SCALING_PATIENCE
        if is_stuck or not lowest <= replicas <= highest:
            load = f"{seconds:.0f} s after the need went from {member.former_needs} to {member.need}"
            self.wrong.setdefault(member.name, f"{replicas} replicas at {time.strftime('%X')}, {load}")

        if replicas == member.need and not member.fixed:
            member.former_needs.clear()
            if seconds > self.load_seconds:
                self.set_load(member, self.chance.choice([need for need in range(2, 7) if need != member.need]))

    def run_pod(self, member: Member, pod: Pod) -> None:
        member.ready.append(pod.name)
        # The other pods must first be scraped with their lower share, or the sum would be above the load.
        if not pod.deleted.wait(START_SECONDS):
            pod.report(running() | {"podIP": "127.0.0.1"})

        pod.deleted.wait()
        member.ready.remove(pod.name)
