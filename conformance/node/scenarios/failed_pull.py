"""The node can't pull the image. That harms nothing, and the manual's ways out work."""

import release
from admin import get, pods, shell, wait
from manual import documented


def run() -> None:
    a_release_that_would_serve_registers_no_api()
    an_install_can_be_repeated()
    an_upgrade_keeps_the_old_pod()
    release.remove()


def a_release_that_would_serve_registers_no_api() -> None:
    command = documented("1. Install Flyball with your rules", "helm upgrade", "prometheus-adapter.md")
    with_default_rules = command.replace("--set-file podMetrics.rules=adapter.yaml", "")
    fail_to_pull(with_default_rules, "missing-server")

    apis = get("apis/apiregistration.k8s.io/v1/apiservices")["items"]
    served = [api["metadata"]["name"] for api in apis if api["spec"].get("service")]
    assert served == ["v1beta1.metrics.k8s.io"], served

    release.helm(documented("An install fails", "helm uninstall", "upgrade.md"))


def an_install_can_be_repeated() -> None:
    fail_to_pull(documented("Compare only", "helm upgrade"), "missing-install")
    release.install("Compare only")


def an_upgrade_keeps_the_old_pod() -> None:
    [old] = running_pods()

    fail_to_pull(documented("Compare only", "helm upgrade"), "missing-upgrade")
    assert running_pods() == [old], running_pods()

    release.helm(documented("Upgrade", "helm rollback", "upgrade.md"))
    assert running_pods() == [old], running_pods()


def fail_to_pull(command: str, tag: str) -> None:
    """Helm only fails when its time is up. The kubelet keeps trying after that."""
    shell(f"{command} --set image.tag={tag} --timeout=15s", succeeds=False)
    wait("a failed pull", lambda: any(image.endswith(f":{tag}") for image in missing_images()))


def missing_images() -> list[str]:
    containers = map(release.container, pods("flyball", "app.kubernetes.io/instance=flyball"))
    waiting = [one for one in containers if "waiting" in one.get("state", {})]
    return [
        one["image"] for one in waiting if one["state"]["waiting"]["reason"] in ("ErrImagePull", "ImagePullBackOff")
    ]


def running_pods() -> list[str]:
    return [pod["metadata"]["name"] for pod in release.pods() if pod["status"]["phase"] == "Running"]
