"""Workloads on the real control plane, with the real KEDA. The kubelet, the metrics of pods and the answers of
Prometheus are stand-ins."""

import json
import random
import re
import string
import subprocess
import time
import urllib.parse
from collections.abc import Callable

from suite.chart import Release
from suite.cluster import Cluster, Quiet, Server
from suite.kubelet import Kubelet, running
from suite.metrics import failure, serve_metrics
from suite.objects import CUSTOM, EXTERNAL, Object
from suite.timing import timestamp, until

PATIENCE = 150
CHANGE = re.compile(r"kubectl (-n \S+ )?(patch|set|scale|annotate|rollout undo|delete) ")
"""Matches a command that changes an object."""
PROMPT_SCALE_DOWN = {"scaleDown": {"stabilizationWindowSeconds": 0}}


class Scene:
    """The controllers and the metrics APIs. Each service has a namespace of its own."""

    def __init__(self, cluster: Cluster, *, has_quotas: bool = False) -> None:
        self.cluster = cluster
        self.services: dict[str, Service] = {}
        self.kubelet = Kubelet(cluster)

        serve_metrics(cluster, "metrics.k8s.io", "v1beta1", self.resource_metrics)
        serve_metrics(cluster, CUSTOM, "v1beta2", self.custom_metric)
        self.prometheus = f"http://127.0.0.1:{self.serve_queries()}"
        cluster.define("autoscaling.k8s.io", "VerticalPodAutoscaler", "v1")

        scale = {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}
        cluster.define("example.com", "Pool", "v1", scale=scale)

        service = {
            "metadata": {"name": "keda-metrics-apiserver"},
            "spec": {"type": "ExternalName", "externalName": "localhost"},
        }
        cluster.api("POST", "/api/v1/namespaces/default/services", service)
        self.route_external_metrics({"name": "keda-metrics-apiserver"})

        self.release = Release(cluster).install("mode=assist,crds.install=false,assist.manageScaleDown=true")
        cluster.start_built_in("15s", *(["--controllers=resourcequota-controller"] if has_quotas else []))

    def route_external_metrics(self, service: Object) -> None:
        path = f"/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.{EXTERNAL}"
        self.cluster.api("PATCH", path, {"spec": {"service": service}})

    def resource_metrics(self, path: str, _user: str) -> Object:
        service = self.services.get(path.split("/")[5]) if "/namespaces/" in path else None
        if service and service.metrics_error:
            return service.metrics_error

        services = [service] if service else list(self.services.values())
        items = [item for one in services if not one.metrics_error for item in one.samples()]
        return {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": items}

    def custom_metric(self, path: str, _user: str) -> Object:
        namespace, *_, metric = urllib.parse.urlparse(path).path.split("/")[5:]
        service = self.services[namespace]
        if metric != "backlog":
            return failure(404, f"the server could not find the metric {metric} for services")

        item = {
            "describedObject": {"kind": "Service", "name": service.name, "namespace": namespace},
            "metric": {"name": metric},
            "timestamp": timestamp(service.value_age),
            "value": str(service.value),
        }
        return {"kind": "MetricValueList", "apiVersion": f"{CUSTOM}/v1beta2", "items": [item]}

    def serve_queries(self) -> int:
        services = self.services

        class Prometheus(Quiet):
            def do_GET(self) -> None:
                value = services[self.path.split("/")[1]].value
                data = {"resultType": "vector", "result": [{"metric": {}, "value": [0, str(value)]}]}
                self.send_response(503 if value is None else 200)
                self.end_headers()
                self.wfile.write(
                    b"storage is offline" if value is None else json.dumps({"status": "success", "data": data}).encode()
                )

        return self.cluster.serve(Server(("127.0.0.1", 0), Prometheus))

    def shell(self, line: str) -> subprocess.CompletedProcess[str]:
        """Runs a line as a user would."""
        return self.cluster.execute("sh", "-c", line)


class Service:
    """A Deployment with random names and numbers. Its pods share a CPU load that `need` of them carry at the target."""

    def __init__(self, scene: Scene, seed: str) -> None:
        self.scene = scene
        self.created = time.monotonic()
        self.random = random.Random(seed)
        self.name = self.word()
        self.namespace = self.word()
        self.initial = self.random.randint(2, 4)
        self.request = self.random.choice([200, 400, 500, 1000])
        self.target = self.random.choice([50, 60, 70, 80])
        self.threshold = self.random.randint(8, 40)

        self.need: float = self.initial
        self.memory = 100
        """What each container uses, in Mi."""
        self.millicores: Callable[[Object], float | None] = lambda _: self.share()
        """What the first container of a pod uses; None if the pod has no metrics."""
        self.value: float | None = 0
        """The result of a query or a custom metric; None if it fails."""
        self.value_age = 0
        self.metrics_error: Object = {}
        self.start: Callable[[Object], Object] = lambda _: running()

        scene.services[self.namespace] = self
        scene.cluster.api("POST", "/api/v1/namespaces", {"metadata": {"name": self.namespace}})
        # Sixty services start at once, so they must ask less often than `create_namespace` does.
        self.wait("the default account", lambda: self.api("GET", "v1", "serviceaccounts/default"))
        scene.kubelet.run(lambda pod: pod.report(self.start(pod.manifest)), self.namespace)

    def word(self) -> str:
        return "".join(self.random.choices(string.ascii_lowercase, k=7))

    def api(self, method: str, version: str, path: str, body: object = None) -> Object:
        root = "api" if version == "v1" else "apis"
        return self.scene.cluster.api(method, f"/{root}/{version}/namespaces/{self.namespace}/{path}", body)

    def create(self, version: str, kind: str, spec: Object, **metadata: object) -> None:
        body = {"apiVersion": version, "kind": kind, "metadata": {"name": self.name, **metadata}, "spec": spec}
        self.api("POST", version, f"{kind.lower()}s?fieldManager=creator", body)

    def pods(self) -> list[Object]:
        own = [pod.manifest for pod in self.scene.kubelet.pods(self.namespace)]
        return [pod for pod in own if pod["status"]["phase"] == "Running"]

    def share(self) -> float:
        return self.need * self.request * self.target / 100 / max(len(self.pods()), 1)

    def samples(self) -> list[Object]:
        items = []
        for pod in self.pods():
            if (used := self.millicores(pod)) is not None:
                containers = [
                    {
                        "name": one["name"],
                        "usage": {"cpu": f"{1 if index else int(used)}m", "memory": f"{self.memory}Mi"},
                    }
                    for index, one in enumerate(pod["spec"]["containers"])
                ]
                metadata = {key: pod["metadata"][key] for key in ("name", "namespace", "labels")}
                items.append(
                    {"metadata": metadata, "timestamp": timestamp(), "window": "15s", "containers": containers}
                )
        return items

    def container(self, name: str = "app", **resources: object) -> Object:
        requests = {"cpu": f"{self.request}m", "memory": "400Mi"}
        return {"name": name, "image": "app", "resources": {"requests": requests, **resources}}

    def workload(self, *containers: Object) -> Object:
        labels = {"app": self.name}
        template = {"metadata": {"labels": labels}, "spec": {"containers": containers or [self.container()]}}
        return {"selector": {"matchLabels": labels}, "template": template}

    def deploy(self, *containers: Object) -> Service:
        self.create("apps/v1", "Deployment", {"replicas": self.initial, **self.workload(*containers)})
        # With an AverageValue target, an HPA divides by the count in the status, which can lag behind the pods.
        self.wait("the pods", lambda: len(self.pods()) >= self.initial and self.replicas_in_status() >= self.initial)
        return self

    def limit(self, hard: Object, name: str = "", **spec: object) -> None:
        """Creates a ResourceQuota, and waits until the quota controller has counted."""
        name = name or self.name
        self.create("v1", "ResourceQuota", {"hard": hard, **spec}, name=name)
        self.wait("the quota", lambda: self.api("GET", "v1", f"resourcequotas/{name}")["status"].get("used"))

    def edit(self, spec: Object, manager: str = "editor") -> None:
        self.api("PATCH", "apps/v1", f"deployments/{self.name}?fieldManager={manager}", {"spec": spec})

    def reference(self, **changes: str) -> Object:
        return {"apiVersion": "apps/v1", "kind": "Deployment", "name": self.name, **changes}

    def resource(self, name: str = "cpu", average: str = "") -> Object:
        utilization = {"type": "Utilization", "averageUtilization": self.target}
        target = {"type": "AverageValue", "averageValue": average} if average else utilization
        return {"type": "Resource", "resource": {"name": name, "target": target}}

    def custom(self, name: str = "backlog", kind: str = "AverageValue") -> Object:
        target = {"type": kind, "value" if kind == "Value" else "averageValue": str(self.threshold)}
        described = self.reference(apiVersion="v1", kind="Service")
        return {"type": "Object", "object": {"describedObject": described, "metric": {"name": name}, "target": target}}

    def autoscale(self, name: str = "", **changes: object) -> Service:
        spec = {
            "scaleTargetRef": self.reference(),
            "maxReplicas": 12,
            "metrics": [self.resource()],
            "behavior": PROMPT_SCALE_DOWN,
        }
        self.create("autoscaling/v2", "HorizontalPodAutoscaler", spec | changes, name=name or self.name)
        return self

    def trigger(self, **changes: str) -> Object:
        address = f"{self.scene.prometheus}/{self.namespace}"
        metadata = {"serverAddress": address, "query": "sum(jobs)", "threshold": str(self.threshold)}
        return {"type": "prometheus", "metadata": metadata | changes}

    def resource_trigger(self, name: str) -> Object:
        return {"type": name, "metricType": "Utilization", "metadata": {"value": str(self.target)}}

    def scale_with_keda(self, annotations: Object | None = None, **changes: object) -> Service:
        spec = {
            "scaleTargetRef": {"name": self.name},
            "maxReplicaCount": 12,
            "pollingInterval": 5,
            "cooldownPeriod": 10,
            "advanced": {"horizontalPodAutoscalerConfig": {"behavior": PROMPT_SCALE_DOWN}},
            "triggers": [self.trigger()],
        }
        self.create("keda.sh/v1alpha1", "ScaledObject", spec | changes, annotations=annotations)
        return self

    def replicas(self) -> int:
        return int(self.api("GET", "apps/v1", f"deployments/{self.name}")["spec"]["replicas"])

    def replicas_in_status(self) -> int:
        return int(self.api("GET", "apps/v1", f"deployments/{self.name}/scale")["status"]["replicas"])

    def has(self, replicas: float) -> Callable[[], bool]:
        return lambda: self.replicas() == replicas

    def shows(self, reason: str) -> bool:
        """Whether the HPA or the ScaledObject has a condition with this reason."""
        objects = self.api("GET", "autoscaling/v2", "horizontalpodautoscalers")["items"]
        objects += self.api("GET", "keda.sh/v1alpha1", "scaledobjects")["items"]
        return any(one.get("reason") == reason for it in objects for one in it.get("status", {}).get("conditions", []))

    def works(self) -> bool:
        return self.shows("ValidMetricFound")

    def wait(self, what: str, look: Callable[[], object]) -> None:
        def slowly() -> object:
            time.sleep(3)
            return look()

        # A controller that keeps failing doubles its pause each time.
        until(what, slowly, PATIENCE + int(time.monotonic() - self.created))

    def settle(self, reason: str = "ReadyForNewScale", replicas: float | None = None) -> None:
        self.wait(reason, lambda: (replicas is None or self.replicas() == replicas) and self.shows(reason))

    def await_repeated_rescale(self, different: int = 1) -> None:
        """Waits until this many different scaling actions have each happened three times."""
        events = "events?fieldSelector=reason=SuccessfulRescale"
        self.wait(
            "three equal rescales",
            lambda: sum(one["count"] >= 3 for one in self.api("GET", "v1", events)["items"]) >= different,
        )
