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
UP_SECONDS = 35
"""A scale-up may take a Lease duration, a scrape and three syncs."""
DOWN_SECONDS = WINDOW + 60
"""After a change of leader, a stored window can end later by the time without a leader and 30 s."""
MANAGED_DOWN_SECONDS = 2 * WINDOW + 45
"""A managed scale-down waits for a sync of the built-in controller, and a new leader begins the window again."""


@dataclass
class Member:
    """A workload, and the plan of its load."""

    name: str
    loads: list[tuple[float, int]]
    """Since when the load needs how many replicas."""
    fixed: int | None = None
    """The replica count, if an option or a policy keeps it whatever the load is."""
    is_managed: bool = False
    """Whether assist mode makes its scale-downs, which the built-in controller may not."""
    scale_downs: int = 0
    replicas: int = 2
    ready: list[str] = field(default_factory=list)

    def total(self) -> int:
        """The load if one pod should have 100. It is far enough from the limits for rounding and tolerance."""
        return 100 * self.loads[-1][1] - 30

    def share(self) -> int:
        """The load of one pod. While pods come and go it is never too high, so no scale-up is too large."""
        return self.total() // max(self.replicas, len(self.ready))

    def bounds(self, now: float) -> tuple[int, int]:
        """The lowest and the highest replica count that can be right."""
        if self.fixed:
            return self.fixed, self.fixed

        ends = [start for start, _ in self.loads[1:]] + [now]
        spans = [(start, end, need) for (start, need), end in zip(self.loads, ends, strict=True)]
        in_reach = min(need for _, end, need in spans if end > now - UP_SECONDS)
        # The window keeps what a load needed, from the last sync that saw it.
        kept = [need for start, end, need in spans if end - start > UP_SECONDS and end > now - WINDOW / 3]
        down_seconds = MANAGED_DOWN_SECONDS if self.is_managed else DOWN_SECONDS
        return max([in_reach, *kept]), max(need for _, end, need in spans if end > now - down_seconds)


class Fleet:
    def __init__(self, cluster: Cluster, load_seconds: float) -> None:
        """Each load changes after `load_seconds`."""
        self.cluster = cluster
        self.load_seconds = load_seconds
        self.members: dict[str, Member] = {}
        self.wrong: dict[str, str] = {}
        """The first wrong replica count of each workload."""
        self.scalings = 0
        self.is_moving = False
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
        member = self.members[name] = Member(name, [(time.time(), 2)])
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
            member.loads[-1] = (time.time() - earlier, member.loads[-1][1])
        self.is_moving = True

    def set_load(self, member: Member, replicas: int) -> None:
        member.loads = [*member.loads[-20:], (time.time(), replicas)]
        self.queues[member.name] = member.total()

    def replace_a_pod(self) -> None:
        pods = [pod for member in list(self.members.values()) for pod in member.ready]
        with contextlib.suppress(urllib.error.HTTPError):
            self.cluster.api("DELETE", f"{PODS}/{self.chance.choice(pods)}")

    def check(self) -> None:
        """Fails if a replica count was wrong at any time."""
        assert time.time() < self.seen + 30, "the replica counts were not read for 30 s"
        assert not self.wrong, self.wrong

    def settle(self) -> None:
        """Stops the load from moving, and waits until each workload has exactly what it needs."""
        self.is_moving = False
        for member in self.members.values():
            self.await_replicas(member, member.fixed or member.loads[-1][1])
        self.check()

    def await_replicas(self, member: Member, replicas: int) -> None:
        until(f"{replicas} replicas of {member.name}", lambda: member.replicas == replicas)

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
            if not (member := self.members.get(deployment["metadata"]["name"])):
                continue
            self.scalings += member.replicas != deployment["spec"]["replicas"]
            member.scale_downs += member.replicas > deployment["spec"]["replicas"]
            member.replicas = deployment["spec"]["replicas"]
            lowest, highest = member.bounds(now)
            if self.is_moving and not lowest <= member.replicas <= highest:
                loads = [(round(start - now), need) for start, need in member.loads[-5:]]
                text = f"{member.replicas} replicas at {time.strftime('%X')}, not {lowest} to {highest}; loads {loads}"
                self.wrong.setdefault(member.name, text)
            if self.is_moving and not member.fixed and now > member.loads[-1][0] + self.load_seconds:
                self.set_load(member, self.chance.choice([n for n in range(2, 7) if n != member.loads[-1][1]]))

    def run_pod(self, member: Member, pod: Pod) -> None:
        member.ready.append(pod.name)
        # The other pods must first be scraped with their lower share, or the sum would be above the load.
        if not pod.deleted.wait(START_SECONDS):
            pod.report(running() | {"podIP": "127.0.0.1"})

        pod.deleted.wait()
        member.ready.remove(pod.name)
