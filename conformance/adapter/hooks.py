"""No Helm command may take scale-down, metrics or their controller away from autoscalers, unless the user forces it."""

import re

from beside import Cluster, Object, Workload, command_line, until
from chart_node import Node
from fleet import SOURCES
from release import CHART

INSTALL = "helm install flyball deploy/chart -n flyball --set image.repository=flyball,replicaCount=1"
UPGRADE = "helm upgrade flyball deploy/chart -n flyball --reuse-values --set"
ROLLBACK = "helm rollback flyball 1 -n flyball"
UNINSTALL = "helm uninstall flyball -n flyball"
SERVING = "podMetrics.enabled=true,podMetrics.serve.enabled=true"
ANNOTATIONS = {"autoscaling.flyball.dev/manage-scale-down": "true"}
DISABLED = {"behavior": {"scaleDown": {"selectPolicy": "Disabled"}}}
NAMED = "never scale down again: default/both, default/scaled."


def create_hpa(cluster: Cluster, version: str, name: str, annotations: Object, **spec: object) -> None:
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}
    hpa = {
        "apiVersion": version,
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name, "annotations": annotations},
        "spec": {"scaleTargetRef": target, "maxReplicas": 3, **spec},
    }
    cluster.api("POST", f"/apis/{version}/namespaces/default/horizontalpodautoscalers", hpa)


def create_autoscalers(cluster: Cluster) -> None:
    for name, annotations, behavior in (
        ("both", ANNOTATIONS, DISABLED),
        ("one", ANNOTATIONS, {}),
        ("other", {}, DISABLED),
    ):
        create_hpa(cluster, "autoscaling/v2", name, annotations, **behavior)

    cluster.define("keda.sh", "ScaledObject")
    scaled = {
        "apiVersion": "keda.sh/v1alpha1",
        "kind": "ScaledObject",
        "metadata": {"name": "scaled", "annotations": ANNOTATIONS},
        "spec": {"advanced": {"horizontalPodAutoscalerConfig": DISABLED}},
    }
    cluster.api("POST", "/apis/keda.sh/v1alpha1/namespaces/default/scaledobjects", scaled)


def a_rollback_to_fewer_namespaces(node: Node) -> None:
    """Its Job has the roles of the target revision. KEDA is not installed, so they have no rule for it."""
    node.shell(f"{INSTALL},mode=assist,assist.way=write,watchNamespace=default")
    assert "keda.sh" not in node.cluster.tool("helm", "get", "hooks", "flyball", "-n=flyball")
    node.shell(f"{UPGRADE} assist.manageScaleDown=true")
    node.shell(ROLLBACK)

    for change, advice in (
        ("watchNamespace=,assist.manageScaleDown=true", "Look for the annotation"),
        (SERVING, "Roll back to the running revision"),
    ):
        running = re.findall(r"REVISION: (\d+)", node.shell(f"{UPGRADE} {change}"))[0]
        node.shell(ROLLBACK, succeeds=False)
        assert advice in node.log("flyball-check-back"), node.log("flyball-check-back")
        node.shell(f"helm rollback flyball {running} -n flyball")
        node.shell(f"{UPGRADE} watchNamespace=default,assist.manageScaleDown=false,podMetrics.serve.enabled=false")
    node.shell(UNINSTALL)


def served_queries(node: Node) -> None:
    node.shell(INSTALL)
    node.shell(f"{UPGRADE} {SERVING}")

    metric = {"metric": {"name": "load"}, "target": {"type": "AverageValue", "averageValue": "1"}}
    create_hpa(node.cluster, "autoscaling/v2", "web", {}, metrics=[{"type": "Pods", "pods": metric}])
    source = {"apiVersion": "metrics.flyball.dev/v1", "kind": "MetricSource", "metadata": {"name": "web"}}
    spec = {"prometheus": "main", "metrics": [{"name": "load", "query": "load"}]}
    until("a source", lambda: node.cluster.api("POST", SOURCES, source | {"spec": spec}))

    node.shell(ROLLBACK, succeeds=False)
    assert "that Flyball serves: default/web." in node.log("flyball-check-back"), node.log("flyball-check-back")
    node.shell("helm rollback flyball 2 -n flyball")

    unconfine = f"{UPGRADE} 'podMetrics.unconfined={{default}}'"
    assert "all namespaces: default/web." in node.shell(unconfine, succeeds=False)
    for confined in (True, None):
        # The second upgrade changes no query.
        node.cluster.api("PATCH", f"{SOURCES}/web", {"spec": {"confined": confined}})
        node.shell(unconfine)

    node.shell(f"kubectl delete metricsource/web; {ROLLBACK}; {UNINSTALL}; kubectl delete hpa/web")


def twins_without_the_roles_of_the_chart(node: Node) -> None:
    """The Jobs get an account with the roles that the chart would give them."""
    assert "hooks.serviceAccountName" in node.shell(f"{INSTALL},rbac.create=false,mode=twin --dry-run=client | tail")

    template = ["template", "flyball", CHART, "-n=flyball", "--set=image.repository=flyball"]
    hooks = node.cluster.tool("helm", *template, "-s=templates/return-twins.yaml", "-s=templates/dependents-check.yaml")
    roles = "\n---\n".join(one for one in hooks.split("\n---\n") if "apiVersion: rbac." in one)
    roles = re.sub(r"(kind: ServiceAccount\n  name:) .*", r"\1 hooks", roles).replace("name: flyball-", "name: own-")
    node.cluster.tool("kubectl", "create", "--filename=-", text=roles)
    node.shell("kubectl create serviceaccount hooks -n flyball")
    node.shell(f"{INSTALL},rbac.create=false,hooks.serviceAccountName=hooks")

    Workload(node.cluster, "twin")
    node.cluster.start_built_in("5s")
    for command in (ROLLBACK, UNINSTALL):
        assert "WARNING" not in node.shell(f"{UPGRADE} mode=twin")
        create_hpa(node.cluster, "autoscaling.flyball.dev/v2", "twin", {})
        node.shell(command)
        node.shell("kubectl delete hpa/twin")


def managed_scale_down(node: Node) -> None:
    create_autoscalers(node.cluster)
    node.shell(f"{INSTALL},mode=assist,assist.way=write")
    node.shell(f"{UPGRADE} assist.manageScaleDown=true")

    for change in ("assist.manageScaleDown=false", "mode=shadow", "watchNamespace=flyball"):
        assert NAMED in node.shell(f"{UPGRADE} {change}", succeeds=False)
    for change in ("watchNamespace=default", "assist.manageScaleDown=false,checkDependents=false"):
        node.shell(f"{UPGRADE} {change} --dry-run=server > /dev/null")

    for command, job in (("rollback flyball 1", "flyball-check-back"), ("uninstall flyball", "flyball-check")):
        node.shell(f"helm {command} -n flyball", succeeds=False)
        assert NAMED in node.log(job), node.log(job)
        node.shell("kubectl get deployment flyball -n flyball -o yaml | grep -e --manage-scale-down")
        node.shell("helm rollback flyball 2 -n flyball --no-hooks")

    node.shell("kubectl delete hpa/both scaledobject/scaled")
    node.shell(f"{ROLLBACK}; {UNINSTALL}")


def main(cluster: Cluster) -> None:
    node = Node(cluster)
    node.shell("kubectl create namespace flyball")

    a_rollback_to_fewer_namespaces(node)
    served_queries(node)
    twins_without_the_roles_of_the_chart(node)
    managed_scale_down(node)
    print("ok")


if __name__ == "__main__":
    with Cluster(command_line().parse_args()) as servers:
        main(servers)
