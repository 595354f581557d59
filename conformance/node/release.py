"""Flyball's Helm release and its pods."""

from typing import Any

import admin
from admin import PATIENCE, RUN, get, raw, shell, wait
from manual import documented

ONE_REPLICA = "--set replicaCount=1"
"""Most of the trial's time goes into the start of pods."""

OUTSIDE_KINDS = [
    "apiservices",
    "clusterrolebindings",
    "clusterroles",
    "customresourcedefinitions",
    "flowschemas",
    "priorityclasses",
    "rolebindings",
    "roles",
    "validatingadmissionpolicies",
    "validatingadmissionpolicybindings",
]
"""What the chart can create outside its namespace."""


def helm(command: str, succeeds: bool = True) -> str:
    """Runs a command with time limits that suit an emulated node."""
    if "--install" in command:
        command += " --set readinessProbe.timeoutSeconds=15"
    return shell(f"{command} --timeout={PATIENCE}s", succeeds)


def install(heading: str, flags: str = "", page: str = "install.md") -> None:
    """Runs the Helm command below a heading of a page in `docs`."""
    helm(f"{documented(heading, 'helm upgrade', page)} {flags}")


def pods() -> list[Any]:
    """Those of the controller."""
    return admin.pods("flyball", "app.kubernetes.io/name=flyball")


def container(pod: Any) -> Any:
    """The status of a pod's first container, which is empty until the kubelet reports it."""
    return pod["status"].get("containerStatuses", [{}])[0]


def log(pod: Any, query: str = "") -> str:
    return raw(f"api/v1/namespaces/flyball/pods/{pod['metadata']['name']}/log?{query}").decode()


def leader() -> str:
    """The name of the pod that holds the Lease."""
    lease = get("apis/coordination.k8s.io/v1/namespaces/flyball/leases/flyball")
    return str(lease["spec"].get("holderIdentity", "")).partition("_")[0]


def await_leader() -> None:
    wait("a leader among the current pods", lambda: leader() in [pod["metadata"]["name"] for pod in pods()])


def check_pods() -> None:
    """Keeps their logs. Only a leader that has lost its Lease may have ended, as in kube-controller-manager."""
    wait("Flyball's pods ready", lambda: {container(pod).get("ready") for pod in pods()} == {True})

    for pod in pods():
        name = pod["metadata"]["name"]
        (RUN / f"{name}.log").write_text(log(pod))

        if restarts := container(pod)["restartCount"]:
            last = log(pod, "previous=true&tailLines=1")
            assert restarts == 1 and "leadership is lost" in last, f"{name} was restarted {restarts} times: {last}"


def check_uninstall_stops(autoscaler: str) -> None:
    """The chart's Job must name this autoscaler as the reason."""
    helm(documented("Remove", "helm uninstall"), succeeds=False)

    reason = shell("kubectl logs -n flyball job/flyball-check")
    assert autoscaler in reason, reason


def remove() -> None:
    """Checks the pods a last time, and uninstalls. Nothing may be left."""
    check_pods()

    helm(documented("Remove", "helm uninstall"))
    shell(documented("Remove", "kubectl delete crd"))
    shell(documented("Remove", "kubectl delete namespace") + f" --timeout={PATIENCE}s")

    names = shell(f"kubectl get {','.join(OUTSIDE_KINDS)} --all-namespaces -o name").split()
    left = [name for name in names if "flyball" in name or "custom.metrics" in name]
    assert not left, f"the uninstall has left {left}"
