"""A workload of a custom kind. It has no pods, which is enough for an external metric."""

from suite.objects import Object
from suite.timing import in_background
from suite.workloads.plain import Workload

KIND = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"}
SCALE = {
    "specReplicasPath": ".spec.replicas",
    "statusReplicasPath": ".status.replicas",
    "labelSelectorPath": ".spec.pods",
}


class Rollout(Workload):
    """An Argo Rollout with two replicas, and the HPA of the same name. This defines the kind, so a cluster can have one."""

    def create_target(self) -> None:
        self.cluster.define("argoproj.io", "Rollout", scale=SCALE)
        self.deployment = f"/apis/{KIND['apiVersion']}/namespaces/{self.namespace}/rollouts"

        rollout = {"metadata": {"name": self.name}, "spec": {"replicas": 2, "pods": f"app={self.name}"}}
        self.cluster.api("POST", self.deployment, KIND | rollout)
        in_background(self.report_replicas)

    def report_replicas(self) -> None:
        for event in self.cluster.watch(self.deployment):
            status = {"replicas": event["object"]["spec"]["replicas"]}
            self.cluster.api("PATCH", f"{self.deployment}/{self.name}", {"status": status})

    def reference(self) -> Object:
        return KIND | {"name": self.name}
