"""A workload without running pods that KEDA scales on the Redis list of the same name."""

from suite.cluster import Cluster
from suite.neighbours.redis import REDIS_ADDRESS, fill
from suite.objects import HPAS, SCALED_OBJECTS, Object
from suite.timing import until
from suite.workloads.plain import Workload


class ScaledWorkload(Workload):
    def __init__(self, cluster: Cluster, name: str, annotations: Object, *triggers: Object, **spec: object) -> None:
        """Returns when KEDA has created the HPA. `triggers` are added to that of the list."""
        super().__init__(cluster, name)
        self.path = f"{HPAS}/keda-hpa-{name}"
        cluster.shell(f"kubectl set resources deployment/{name} --requests=cpu=100m")
        fill(name, 20)

        redis = {"type": "redis", "metadata": {"address": REDIS_ADDRESS, "listName": name, "listLength": "10"}}
        scaled_object = {
            "apiVersion": "keda.sh/v1alpha1",
            "kind": "ScaledObject",
            "metadata": {"name": name, "annotations": annotations},
            "spec": {"scaleTargetRef": {"name": name}, "minReplicaCount": 1, "triggers": [redis, *triggers], **spec},
        }
        cluster.api("POST", SCALED_OBJECTS, scaled_object)
        until(f"the HPA of {name}", self.hpa)
