"""Groups of HPAs that each read their own queue from one shared adapter."""

from suite.chart import LONG_LEASE
from suite.cluster import Cluster
from suite.manual import install_command
from suite.metrics import Queues
from suite.objects import FAST, MANAGED, Object
from suite.workloads.apps import App
from suite.workloads.plain import Workload

SCALE_DOWN_DISABLED = {"scaleDown": {"selectPolicy": "Disabled"}}


def autoscale(cluster: Cluster, queues: Queues, name: str, namespace: str, annotations: Object, **spec: object) -> None:
    queues[name] = 20
    if queues.are_of_pods:
        pods = {"metric": {"name": name}, "target": {"type": "AverageValue", "averageValue": "20"}}
        spec["metrics"] = [{"type": "Pods", "pods": pods}]

    workload = Workload(cluster, name, namespace)
    workload.create(workload.manifest(None, **spec) | {"metadata": {"name": name, "annotations": annotations}})


def add_plain_team(cluster: Cluster, queues: Queues, name: str, count: int, namespace: str = "default") -> None:
    """HPAs without any option, with the names NAME-0 and so on."""
    for number in range(count):
        autoscale(cluster, queues, f"{name}-{number}", namespace, {})


def add_managed_team(cluster: Cluster, queues: Queues, name: str, count: int, namespace: str = "default") -> None:
    """The same with a period of 3 s and managed scale-down."""
    for number in range(count):
        autoscale(cluster, queues, f"{name}-{number}", namespace, FAST | MANAGED, behavior=SCALE_DOWN_DISABLED)


def team_of(app: App, count: int) -> list[App]:
    """So many apps in one namespace, beginning with `app`."""
    return [app, *(App(app.stage, f"mail-{number}", app.namespace) for number in range(1, count))]


def install(cluster: Cluster, goal: str) -> None:
    """Installs one replica with the manual's command."""
    cluster.write_own_values(replicaCount=1, extraArgs=LONG_LEASE)
    cluster.shell(install_command(goal))
