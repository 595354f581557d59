"""The Application of docs/argo-cd.md."""

import json
import shutil

from suite.case import Setup, case
from suite.chart import Release
from suite.cluster import ROOT, Cluster
from suite.kubelet import Kubelet
from suite.manual import block, blocks
from suite.metrics import Queues
from suite.neighbours.argo_cd import APPLICATIONS, ARGO_CD, Repository
from suite.objects import TWINS
from suite.timing import until
from suite.workloads.plain import Workload

INSTALLS = Setup(sharing="never", neighbours=[ARGO_CD])
APPLICATION = f"{APPLICATIONS}/flyball"
REMOVE = block("argo-cd.md", "Remove Flyball with Argo CD")


def install(cluster: Cluster, goal: str) -> Release:
    release = Release(cluster)
    Kubelet(cluster).run(release.run_pod, release.namespace)
    # Argo CD waits for the status of the PodDisruptionBudget.
    cluster.start_built_in("15s", "--controllers=disruption-controller")

    repository = Repository(cluster.folder / "clone")
    shutil.copytree(ROOT / "deploy", repository.folder / "deploy")
    repository.commit({})

    manifest = block("argo-cd.md", "Install Flyball with Argo CD", "yaml").replace("compare", goal)
    manifest = manifest.replace("https://git.example.com/flyball.git", f"file://{repository.folder}")
    cluster.tool("kubectl", "apply", "-f=-", text=manifest)

    def is_synced_and_healthy() -> bool:
        status = cluster.api("GET", APPLICATION)["status"]
        return (status["sync"]["status"], status["health"]["status"]) == ("Synced", "Healthy")

    until("the controller", release.controllers, 300)
    until("a synced and healthy Application", is_synced_and_healthy)
    assert not cluster.api("GET", "/apis/batch/v1/jobs")["items"], "a hook for rollbacks has run"
    return release


def assert_removed(cluster: Cluster) -> None:
    kinds = "deployments,clusterroles,clusterrolebindings,priorityclasses"
    assert "flyball" not in cluster.shell(f"kubectl get {kinds} -A -o name")


@case(INSTALLS, "long")
def the_application_installs_flyball_without_drift_and_removes_it(cluster: Cluster) -> None:
    release = install(cluster, "compare")

    cluster.shell(REMOVE)

    assert release.containers == release.controllers()
    assert_removed(cluster)


@case(INSTALLS, "long")
def its_deletion_returns_a_forgotten_twin(cluster: Cluster) -> None:
    install(cluster, "twins")
    Queues(cluster)["web"] = 20
    web = Workload(cluster, "web")
    web.create(web.manifest())
    cluster.shell("flyball adopt hpa/web")

    cluster.shell(REMOVE)

    cluster.shell("kubectl get hpa web")
    assert not cluster.api("GET", TWINS)["items"]
    assert_removed(cluster)


@case(INSTALLS, "long")
def its_deletion_stops_in_the_mode_replace_until_the_user_leaves_it(cluster: Cluster) -> None:
    release = install(cluster, "replace-controller")

    cluster.shell(f"{REMOVE.strip()} --wait=false")
    until(
        "the Job's refusal", lambda: "failed" in json.dumps(cluster.api("GET", APPLICATION)["status"].get("conditions"))
    )
    assert "no HPA would scale" in release.hook_log("flyball-check")
    assert release.running_controllers()

    cluster.api("PATCH", APPLICATION, {"spec": {"source": {"helm": {"valuesObject": {"mode": "shadow"}}}}})
    cluster.shell(blocks("argo-cd.md", "Remove Flyball with Argo CD")[1])
    cluster.shell("kubectl wait application/flyball --namespace argocd --for=delete --timeout=5m")
    assert_removed(cluster)
