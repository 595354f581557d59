"""A workload whose pods never start, which is enough for an external metric."""

import json
from collections.abc import Sequence

from suite.cluster import Cluster
from suite.objects import FAST, Object
from suite.timing import until


class Workload:
    """A Deployment with two pods, and the HPA of the same name."""

    def __init__(self, cluster: Cluster, name: str, namespace: str = "default") -> None:
        self.cluster = cluster
        self.name = name
        self.namespace = namespace
        self.deployment = f"/apis/apps/v1/namespaces/{namespace}/deployments"
        self.path = f"/apis/autoscaling/v2/namespaces/{namespace}/horizontalpodautoscalers/{name}"
        self.create_target()
        until(f"pods of {name}", lambda: self.scale()["status"]["replicas"] == 2)

    def create_target(self) -> None:
        labels = {"app": self.name}
        template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "app", "image": "app"}]}}
        spec = {"replicas": 2, "selector": {"matchLabels": labels}, "template": template}
        self.cluster.api("POST", self.deployment, {"metadata": {"name": self.name}, "spec": spec})

    def reference(self) -> Object:
        return {"apiVersion": "apps/v1", "kind": "Deployment", "name": self.name}

    def manifest(self, target: Object | None = None, **spec: object) -> Object:
        """An HPA on the queue of the same name, by default with a target of 10 for each pod."""
        target = target or {"type": "AverageValue", "averageValue": "10"}
        metric = {"type": "External", "external": {"metric": {"name": self.name}, "target": target}}
        reference = self.reference()
        return {
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": self.name, "annotations": FAST},
            "spec": {"scaleTargetRef": reference, "minReplicas": 2, "maxReplicas": 16, "metrics": [metric], **spec},
        }

    def create(self, manifest: Object) -> Object:
        return self.cluster.api("POST", self.path.rsplit("/", 1)[0] + "?fieldManager=creator", manifest)

    def hpa(self) -> Object:
        return self.cluster.api("GET", self.path)

    def scale(self) -> Object:
        return self.cluster.api("GET", f"{self.deployment}/{self.name}/scale")

    def size(self) -> int:
        return int(self.scale()["spec"].get("replicas", 0))

    def await_size(self, size: int) -> None:
        until(f"{size} pods of {self.name}", lambda: self.size() == size)

    def await_tidy(self) -> Object:
        """The HPA, once it has no trace of a wake."""
        seen: list[Object] = []

        def is_tidy() -> bool:
            seen.append(self.hpa())
            text = json.dumps([seen[-1]["spec"], seen[-1]["metadata"]["managedFields"]])
            return not any(trace in text for trace in ("6003", "flyball-assist", "LentToFlyball"))

        until(f"no trace of a wake in {self.name}", is_tidy)
        return seen[-1]

    def await_event(self, reason: str, text: str) -> None:
        selector = f"involvedObject.name={self.name},reason={reason}"
        path = f"/api/v1/namespaces/{self.namespace}/events?fieldSelector={selector}"
        until(f"{reason} for {self.name}", lambda: text in json.dumps(self.cluster.api("GET", path)))


def as_written(hpa: Object) -> Sequence[object]:
    """The spec, the annotations and the field managers, without that of the status."""
    managers = [entry for entry in hpa["metadata"]["managedFields"] if "subresource" not in entry]
    return hpa["spec"], hpa["metadata"].get("annotations"), managers
