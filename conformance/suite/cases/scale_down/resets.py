"""Git has 2 replicas, and a tool resets each count that Flyball writes. The built-in controller soon overwrites the
reset, often before Flyball's next sync. Flyball must still warn, and stop writing."""

import contextlib
import time

from suite.case import case
from suite.chart import Release
from suite.neighbours.argo_cd import ARGO_CD, Repository, self_healing
from suite.objects import FAST, MANAGED, NATIVE, Object
from suite.timing import in_background
from suite.workloads.apps import APPS, App
from suite.workloads.managed import SHORT_WINDOW, handed_over, managed_hpa, managing

IN_GIT = 2
ROLLOUT = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"}


def resets_while_the_load_falls(app: App) -> int:
    """It falls from 8 pods in three steps. Each lasts long enough for a scale-down, a reset and the recovery."""
    before = len(app.replicas)

    def hold(load: int) -> None:
        app.metric = lambda: load
        time.sleep(75)

    for load in (60, 50, 40):
        hold(load)
    return app.replicas[before:].count(IN_GIT)


def reset_flyballs_writes(app: App, collection: str) -> None:
    """Stands in for Argo CD, without its delays."""
    target = f"{collection}/{app.name}"
    for _ in app.cluster.watch(collection):
        # The event can be older than the last reset.
        writes = app.cluster.api("GET", target)["metadata"]["managedFields"]
        if any(entry["manager"] == "flyball" for entry in writes):
            app.cluster.api("PATCH", f"{target}?fieldManager=argocd-controller", {"spec": {"replicas": IN_GIT}})


def create_rollout(app: App) -> str:
    """A custom resource without pods, whose status follows its spec. Returns the path of its collection."""
    scale = {
        "specReplicasPath": ".spec.replicas",
        "statusReplicasPath": ".status.replicas",
        "labelSelectorPath": ".spec.pods",
    }
    app.cluster.define("argoproj.io", "Rollout", scale=scale)

    rollouts = f"/apis/{ROLLOUT['apiVersion']}/namespaces/{app.namespace}/rollouts"
    rollout: Object = {"metadata": {"name": app.name}, "spec": {"replicas": 8, "pods": f"app={app.name}"}}
    app.cluster.api("POST", rollouts, ROLLOUT | rollout)

    def follow() -> None:
        for event in app.cluster.watch(rollouts):
            app.saw_target(event["object"])
            app.cluster.api("PATCH", f"{rollouts}/{app.name}", {"status": {"replicas": app.replicas[-1]}})

    in_background(follow)
    return rollouts


@case(APPS, "long", neighbours=[ARGO_CD], has_short_period=[False, True])
def argo_cd_resets_a_deployment_only_once(app: App, has_short_period: bool) -> None:
    repository = Repository(app.cluster.folder / app.namespace)
    repository.commit({"deployment.json": app.manifest(IN_GIT)})
    repository.deploy(app.cluster, app.namespace, **self_healing("kube-controller-manager"))
    app.await_pods(IN_GIT, patience=300)

    app.metric = lambda: 80
    app.cluster.api("POST", app.autoscalers(), managed_hpa(app, SHORT_WINDOW, FAST if has_short_period else {}))
    app.await_pods(8)

    # Flyball starts midway between two syncs of the built-in controller, which therefore sees a reset first.
    time.sleep(7)
    with managing(app):
        assert resets_while_the_load_falls(app) == 1

    assert "argocd" in app.messages("ScaleUndone")


@case(APPS, "ci", has_short_period=[False])
@case(APPS, "long", has_short_period=[True])
def an_immediate_reset_happens_only_once(app: App, has_short_period: bool) -> None:
    app.deploy(8)
    in_background(reset_flyballs_writes, app, f"/apis/apps/v1/namespaces/{app.namespace}/deployments")

    with handed_over(app, managed_hpa(app, SHORT_WINDOW, FAST if has_short_period else {})):
        assert resets_while_the_load_falls(app) == 1

    assert "argocd" in app.messages("ScaleUndone")


@case(APPS, "long")
def a_custom_resource_is_reset_at_most_twice(app: App) -> None:
    """Flyball may read only its scale, which does not say who wrote it."""
    kinds = '--set-json=rbac.scaledRefKinds=[{"apiGroup": "argoproj.io", "kind": "rollouts"}]'
    release = Release(app.cluster, "flyball-rollouts")
    release.install("crds.install=false,mode=assist,assist.manageScaleDown=true", kinds)
    in_background(reset_flyballs_writes, app, create_rollout(app))

    app.metric = lambda: 80
    behavior = managed_hpa(app, SHORT_WINDOW)["spec"]["behavior"]
    app.autoscale(metadata={"annotations": MANAGED}, scaleTargetRef=ROLLOUT | {"name": app.name}, behavior=behavior)
    app.await_built_in_sync()

    with release.controller(only=app.namespace):
        app.await_event("ScaleDownManaged", "Flyball keeps")
        assert resets_while_the_load_falls(app) in (1, 2)

    assert "ScaleUndone" in app.warnings()


@case(APPS, "long", alone=[True, False])
def pods_go_after_a_user_has_undone_a_scale_up(app: App, alone: bool) -> None:
    """The pods return, and later the load ends."""
    app.deploy(2)
    down = {"stabilizationWindowSeconds": 30, "selectPolicy": "Max" if alone else "Disabled"}
    app.autoscale(NATIVE, {} if alone else {"annotations": FAST | MANAGED}, behavior={"scaleDown": down})

    with contextlib.nullcontext() if alone else managing(app):
        app.await_built_in_sync()
        time.sleep(1)
        app.metric = lambda: 60
        app.await_pods(6)

        app.run("kubectl", "scale", "deployment/mail", "--replicas=2")
        time.sleep(3)
        app.await_pods(6)

        app.metric = lambda: 20
        app.await_pods(2, patience=180)
