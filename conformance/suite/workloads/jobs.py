"""A stand-in for the custom metrics API, whose values a case sets for each pod."""

from suite.cluster import Cluster
from suite.metrics import serve_metrics
from suite.objects import CUSTOM, Object


class Jobs(dict[str, dict[str, int]]):
    """The custom metric `jobs`, by workload and pod."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        serve_metrics(cluster, CUSTOM, "v1beta2", self.answer)

    def answer(self, path: str, _user: str) -> Object:
        pods = self[path.partition("app%3D")[2].partition("&")[0]]
        items = [{"describedObject": {"name": pod}, "value": str(jobs)} for pod, jobs in pods.items()]
        return {"kind": "MetricValueList", "apiVersion": f"{CUSTOM}/v1beta2", "items": items}
