"""Each goal of docs/install.md, from an empty cluster to a running release and back."""

from suite.case import Setup, Subjects, case
from suite.chart import LONG_LEASE, Release
from suite.cluster import Cluster
from suite.kubelet import Kubelet
from suite.manual import (
    AS_TWINS,
    COMPARE,
    LEAVE_REPLACE,
    REPLACE,
    SERVE,
    WAKE,
    WORKERS,
    block,
    blocks,
    install_command,
    react_sooner,
)
from suite.objects import DEPLOYMENTS
from suite.port_forward import forward_port

ADMIN_PORT = 8357


def prepare(cluster: Cluster) -> Subjects[Release]:
    """The manual's commands create and delete the release's namespace."""
    cluster.start_built_in("1s", "--controllers=namespace-controller")
    cluster.write_own_values(extraArgs=LONG_LEASE)

    release = Release(cluster)
    Kubelet(cluster).run(release.run_pod, release.namespace)
    yield lambda: release


GOALS = Setup(prepare, sharing="in turn")


def follow(release: Release, heading: str, page: str = "install.md") -> None:
    release.cluster.shell("".join(blocks(page, heading)))


def flags(release: Release) -> list[str]:
    return list(release.deployment()["spec"]["template"]["spec"]["containers"][0]["args"])


def scale_a_twin(release: Release) -> None:
    """The workload has one pod, and its autoscaler a minimum of two."""
    shell = release.cluster.shell
    shell(install_command(AS_TWINS))

    shell("kubectl create deployment web --image=web; kubectl autoscale deployment web --min=2 --max=5 --cpu=80%")
    shell("flyball adopt hpa/web; kubectl wait deployment/web --for=jsonpath='{.spec.replicas}'=2")
    shell("kubectl get fhpa web")

    shell("flyball adopt --to native -A; kubectl delete deployment,hpa web")


def remove(release: Release) -> None:
    """The manual's uninstall must leave no role behind."""
    follow(release, "Remove")

    roles = release.cluster.tool("kubectl", "get", "clusterroles,clusterrolebindings", "-o=name")
    assert "flyball" not in roles, roles


@case(GOALS, "long")
def a_shadow_is_upgraded_scales_twins_replaces_the_controller_and_is_removed(release: Release) -> None:
    install = block("install.md", COMPARE)
    report = "flyball shadow report"
    release.cluster.shell(install)
    assert "--mode=shadow" in flags(release)

    [shadow] = release.running_controllers()
    forward_port("127.0.0.1", ADMIN_PORT, ADMIN_PORT, shadow.address)
    release.cluster.shell(report)

    # An upgrade repeats the command.
    release.cluster.shell(install + report)
    follow(release, "Upgrade", "upgrade.md")

    scale_a_twin(release)
    follow(release, REPLACE)
    assert "--feature-gates=HPAConfigurableSyncPeriod=true" in flags(release)

    release.cluster.shell(f"{install_command(REPLACE)} {LEAVE_REPLACE}")
    remove(release)


@case(GOALS, "long", releases=["1.37"])
def reacting_sooner_wakes_the_built_in_controller(release: Release) -> None:
    """`assist/recipes` checks the scale-up."""
    release.cluster.shell("kubectl create deployment mail --image=mail; kubectl autoscale deployment mail --max=5")
    release.cluster.shell(react_sooner(WAKE))
    assert "--assist=wake" in flags(release)

    release.cluster.shell("kubectl delete deployment,hpa mail")
    remove(release)


@case(GOALS, "long")
def keeping_busy_workers_manages_scale_down_and_reads_the_pods(release: Release) -> None:
    release.cluster.shell(install_command(WORKERS))
    assert {"--manage-scale-down", "--pod-metrics"} <= set(flags(release))

    remove(release)


@case(GOALS, "long")
def replacing_the_adapter_begins_with_a_preview(release: Release) -> None:
    release.cluster.shell(install_command(SERVE))
    assert "--mode=metrics" in flags(release)
    release.cluster.shell("kubectl get apiservice v1beta2.custom.metrics.flyball.dev")

    remove(release)


@case(GOALS, "long")
def no_helm_command_strands_a_twin_or_changes_its_replicas(release: Release) -> None:
    cluster = release.cluster
    cluster.shell("kubectl create deployment shop --image=shop --replicas=3")
    cluster.shell("kubectl autoscale deployment shop --min=1 --max=5 --cpu=80%")
    before = cluster.api("GET", f"{DEPLOYMENTS}/shop")
    adopt = "flyball adopt --all -n default; kubectl get fhpa shop"

    # Without `LONG_LEASE`: after the rollback to a shadow, the leader has no permission to give its Lease up.
    release.install("mode=shadow", "--wait")
    release.helm("upgrade", "deploy/chart", "--reuse-values", "--set=mode=twin", "--wait")
    cluster.shell(adopt)

    refusal = release.helm("upgrade", "deploy/chart", "--values=my-values.yaml", "--set=mode=shadow", code=1)
    assert "flyball adopt --to native --all --namespace default" in refusal, refusal

    release.helm("rollback", 1, "--wait")
    cluster.shell("kubectl get hpa shop")

    release.helm("rollback", 2, "--wait")
    cluster.shell(adopt)
    release.helm("uninstall")
    cluster.shell("kubectl get hpa shop")

    after = cluster.api("GET", f"{DEPLOYMENTS}/shop")
    assert (after["spec"]["replicas"], after["metadata"]["generation"]) == (3, before["metadata"]["generation"])
    # The CRD stays, without a twin.
    assert cluster.tool("kubectl", "get", "fhpa", "--all-namespaces", "-o=name") == ""

    cluster.shell("kubectl delete deployment,hpa shop; kubectl delete namespace flyball")
