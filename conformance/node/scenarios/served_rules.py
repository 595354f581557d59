"""Flyball serves rules from a Prometheus with HTTPS. Only the image's certificate authorities decide whether it can."""

import urllib.error

import mail
import prometheus
import release
from admin import BUILT_IN, applied, get, raw, wait
from manual import documented

CUSTOM_METRIC = "apis/custom.metrics.k8s.io/v1beta2/namespaces/default/metrics/messages"


def run() -> None:
    with mail.queue() as queue, prometheus.running():
        without_authorities_no_pod_starts()
        an_unknown_authority_is_refused()

        release.helm(f"{install_command()} --set image.tag=own-authority")
        wait("the custom metric", lambda: [item["value"] for item in get(CUSTOM_METRIC)["items"]] == ["10"])

        with applied("mail.yaml"):
            queue.scale_to(2, BUILT_IN)
            release.check_uninstall_stops("default/mail")
            queue.scale_to(1, BUILT_IN)

        release.remove()


def without_authorities_no_pod_starts() -> None:
    release.helm(f"{install_command()} --set image.tag=no-authorities --wait=hookOnly")

    wait("a restart", lambda: any(release.container(pod).get("restartCount") for pod in release.pods()))
    wait("its reason in the log", lambda: any("No CA certificates" in release.log(pod) for pod in release.pods()))


def an_unknown_authority_is_refused() -> None:
    """This is the users' image as it is. Its pod starts, so it has found authorities."""
    release.helm(install_command())

    wait("an error about the certificate", lambda: "UnknownIssuer" in error_of(mail.METRIC))


def install_command() -> str:
    command = documented("If you never had the adapter", "helm upgrade", "prometheus-adapter.md")
    command = command.replace("=adapter.yaml", "=conformance/node/rules.yaml")
    command = command.replace("http://", "https://")
    return f"{command} {release.ONE_REPLICA} --set podMetrics.serve.external=true"


def error_of(path: str) -> str:
    try:
        response = raw(path)
    except urllib.error.HTTPError as error:
        return error.read().decode()
    raise AssertionError(f"{path} was served: {response!r}")
