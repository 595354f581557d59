"""No Helm command may take scale-down, metrics or their controller away from autoscalers, unless the user forces it."""

import re

from suite.case import Setup, case
from suite.chart import CHART, Release, prepare_release
from suite.cluster import Cluster
from suite.objects import MANAGED, NATIVE, SOURCES, TWIN, Object
from suite.timing import until
from suite.workloads.plain import Workload

INSTALL = "helm install flyball deploy/chart -n flyball --set image.repository=flyball,replicaCount=1"
UPGRADE = "helm upgrade flyball deploy/chart -n flyball --reuse-values --set"
ROLLBACK = "helm rollback flyball 1 -n flyball"
UNINSTALL = "helm uninstall flyball -n flyball"
SERVING = "podMetrics.enabled=true,podMetrics.serve.enabled=true"
DISABLED = {"behavior": {"scaleDown": {"selectPolicy": "Disabled"}}}
NAMED = "never scale down again: default/both, default/scaled."


HOOKS = Setup(prepare_release, sharing="in turn")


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
        ("both", MANAGED, DISABLED),
        ("one", MANAGED, {}),
        ("other", {}, DISABLED),
    ):
        create_hpa(cluster, "autoscaling/v2", name, annotations, **behavior)

    cluster.define("keda.sh", "ScaledObject")
    scaled = {
        "apiVersion": "keda.sh/v1alpha1",
        "kind": "ScaledObject",
        "metadata": {"name": "scaled", "annotations": MANAGED},
        "spec": {"advanced": {"horizontalPodAutoscalerConfig": DISABLED}},
    }
    cluster.api("POST", "/apis/keda.sh/v1alpha1/namespaces/default/scaledobjects", scaled)


@case(HOOKS, "ci")
def a_rollback_to_fewer_namespaces(release: Release) -> None:
    """Its Job has the roles of the target revision. KEDA is not installed, so they have no rule for it."""
    release.cluster.shell(f"{INSTALL},mode=assist,assist.way=write,watchNamespace=default")
    assert "keda.sh" not in release.cluster.tool("helm", "get", "hooks", "flyball", "-n=flyball")

    release.cluster.shell(f"{UPGRADE} assist.manageScaleDown=true")
    release.cluster.shell(ROLLBACK)

    for change, advice in (
        ("watchNamespace=,assist.manageScaleDown=true", "Look for the annotation"),
        (SERVING, "Roll back to the running revision"),
    ):
        running = re.findall(r"REVISION: (\d+)", release.cluster.shell(f"{UPGRADE} {change}"))[0]
        release.cluster.shell(ROLLBACK, succeeds=False)
        assert advice in release.hook_log("flyball-check-back"), release.hook_log("flyball-check-back")
        release.cluster.shell(f"helm rollback flyball {running} -n flyball")
        release.cluster.shell(
            f"{UPGRADE} watchNamespace=default,assist.manageScaleDown=false,podMetrics.serve.enabled=false"
        )
    release.cluster.shell(UNINSTALL)


@case(HOOKS, "ci")
def served_queries(release: Release) -> None:
    release.cluster.shell(INSTALL)
    release.cluster.shell(f"{UPGRADE} {SERVING}")
    until("the served API", lambda: release.cluster.api("GET", "/apis/custom.metrics.k8s.io/v1beta2"))

    metric = {"metric": {"name": "load"}, "target": {"type": "AverageValue", "averageValue": "1"}}
    create_hpa(release.cluster, "autoscaling/v2", "web", {}, metrics=[{"type": "Pods", "pods": metric}])
    source = {"apiVersion": "metrics.flyball.dev/v1", "kind": "MetricSource", "metadata": {"name": "web"}}
    spec = {"prometheus": "main", "metrics": [{"name": "load", "query": "load"}]}
    until("a source", lambda: release.cluster.api("POST", SOURCES, source | {"spec": spec}))

    release.cluster.shell(ROLLBACK, succeeds=False)
    assert "that Flyball serves: default/web." in release.hook_log("flyball-check-back"), release.hook_log(
        "flyball-check-back"
    )
    # Without its only metric, an HPA gets the default one, which removes pods that wait for I/O.
    advice = " ".join(release.hook_log("flyball-check-back").split())
    assert "80% CPU" in advice and "remove" not in advice, advice
    release.cluster.shell("helm rollback flyball 2 -n flyball")

    unconfine = f"{UPGRADE} 'podMetrics.unconfined={{default}}'"
    assert "all namespaces: default/web." in release.cluster.shell(unconfine, succeeds=False)
    for confined in (True, None):
        # The second upgrade changes no query.
        release.cluster.api("PATCH", f"{SOURCES}/web", {"spec": {"confined": confined}})
        release.cluster.shell(unconfine)

    release.cluster.shell(f"kubectl delete metricsource/web; {ROLLBACK}; {UNINSTALL}; kubectl delete hpa/web")


@case(HOOKS, "long", mode=["twin", "replace"])
def a_rollback_to_a_controller_without_metric_sources(release: Release, mode: str) -> None:
    cluster = release.cluster
    cluster.shell(f"{INSTALL},mode={mode}")
    cluster.shell(f"{UPGRADE} podMetrics.enabled=true")

    metric = {"metric": {"name": "load"}, "target": {"type": "AverageValue", "averageValue": "1"}}
    create_hpa(cluster, TWIN if mode == "twin" else NATIVE, "web", {}, metrics=[{"type": "Pods", "pods": metric}])
    source = {"apiVersion": "metrics.flyball.dev/v1", "kind": "MetricSource", "metadata": {"name": "web"}}
    spec = {"prometheus": "main", "metrics": [{"name": "load", "query": "load"}]}
    until("a source", lambda: cluster.api("POST", SOURCES, source | {"spec": spec}))

    cluster.shell(ROLLBACK, succeeds=False)
    log = release.hook_log("flyball-check-back")
    assert "MetricSources of these autoscalers: default/web." in log, log

    cluster.shell(f"helm rollback flyball 2 -n flyball --no-hooks; kubectl delete metricsource/web; {ROLLBACK}")
    cluster.shell(f"kubectl delete hpa,fhpa --all; {UNINSTALL} --no-hooks")


@case(HOOKS, "ci")
def twins_without_the_roles_of_the_chart(release: Release) -> None:
    """The Jobs get an account with the roles that the chart would give them."""
    assert "hooks.serviceAccountName" in release.cluster.shell(
        f"{INSTALL},rbac.create=false,mode=twin --dry-run=client | tail"
    )

    template = ["template", "flyball", CHART, "-n=flyball", "--set=image.repository=flyball"]
    hooks = release.cluster.tool(
        "helm", *template, "-s=templates/return-twins.yaml", "-s=templates/dependents-check.yaml"
    )
    roles = "\n---\n".join(one for one in hooks.split("\n---\n") if "apiVersion: rbac." in one)
    roles = re.sub(r"(kind: ServiceAccount\n  name:) .*", r"\1 hooks", roles).replace("name: flyball-", "name: own-")
    release.cluster.tool("kubectl", "create", "--filename=-", text=roles)
    release.cluster.shell("kubectl create serviceaccount hooks -n flyball")
    release.cluster.shell(f"{INSTALL},rbac.create=false,hooks.serviceAccountName=hooks")

    Workload(release.cluster, "twin")
    release.cluster.start_built_in("5s")
    for command in (ROLLBACK, UNINSTALL):
        warnings = re.findall("WARNING.*", release.cluster.shell(f"{UPGRADE} mode=twin"))
        assert warnings == ["WARNING: the mode has changed from shadow to twin."], warnings
        create_hpa(release.cluster, "autoscaling.flyball.dev/v2", "twin", {})
        release.cluster.shell(command)
        release.cluster.shell("kubectl delete hpa/twin")


@case(HOOKS, "ci")
def managed_scale_down(release: Release) -> None:
    create_autoscalers(release.cluster)
    release.cluster.shell(f"{INSTALL},mode=assist,assist.way=write")
    release.cluster.shell(f"{UPGRADE} assist.manageScaleDown=true")

    for change in ("assist.manageScaleDown=false", "mode=shadow", "watchNamespace=flyball"):
        assert NAMED in release.cluster.shell(f"{UPGRADE} {change}", succeeds=False)
    for change in ("watchNamespace=default", "assist.manageScaleDown=false,checkDependents=false"):
        release.cluster.shell(f"{UPGRADE} {change} --dry-run=server > /dev/null")

    for command, job in (("rollback flyball 1", "flyball-check-back"), ("uninstall flyball", "flyball-check")):
        release.cluster.shell(f"helm {command} -n flyball", succeeds=False)
        assert NAMED in release.hook_log(job), release.hook_log(job)
        release.cluster.shell("kubectl get deployment flyball -n flyball -o yaml | grep -e --manage-scale-down")
        release.cluster.shell("helm rollback flyball 2 -n flyball --no-hooks")

    release.cluster.shell("kubectl delete hpa/both scaledobject/scaled")
    release.cluster.shell(f"{ROLLBACK}; {UNINSTALL}")
