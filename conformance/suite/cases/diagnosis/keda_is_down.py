"""KEDA's operator stops while a workload is at zero. The ScaledObject keeps its last status."""

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.neighbours.keda import KEDA
from suite.workloads.services import Scene, Service


@case(Setup(), "long", neighbours=[KEDA])
def a_workload_that_nothing_can_wake_is_not_called_healthy(cluster: Cluster) -> None:
    service = Service(Scene(cluster), "asleep")

    def explain() -> str:
        output = cluster.run("flyball", "explain", f"scaledobject/{service.name}", "-n", service.namespace)
        print(output)
        return " ".join(output.split())

    service.deploy().scale_with_keda().settle("ScalingDisabled", 0)
    service.wait("a healthy sleep", lambda: "No symptom found" in explain())

    cluster.processes["operator"].kill()
    cluster.processes["operator"].wait()
    service.value = service.threshold * 3

    answer = explain()
    assert "s0-prometheus gives no value" in answer and "KEDA's operator" in answer, answer
    assert "No symptom found" not in answer and "Now the" not in answer, answer
    assert service.replicas() == 0
