"""A webhook for all resources doesn't respond. It has the default timeout and `failurePolicy: Ignore`, and leaves out `kube-system`.

So each write takes ten seconds, apart from the Leases of Kubernetes' own controllers."""

import contextlib
import socket
import time

from suite.case import case
from suite.objects import MANAGED, NATIVE
from suite.workloads.apps import APPS, App

WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


def add_silent_webhook(app: App, port: int, namespaces: list[str]) -> None:
    """It only covers these namespaces, because other cases share the cluster."""
    names = {"key": "kubernetes.io/metadata.name", "operator": "In", "values": namespaces}
    webhook = {
        "name": "policies.example.com",
        "clientConfig": {"url": f"https://127.0.0.1:{port}/"},
        "rules": [
            {
                "apiGroups": ["*"],
                "apiVersions": ["*"],
                "operations": ["CREATE", "UPDATE"],
                "resources": ["*"],
                "scope": "Namespaced",
            }
        ],
        "namespaceSelector": {"matchExpressions": [names]},
        "failurePolicy": "Ignore",
        "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
    }
    app.cluster.api("POST", WEBHOOKS, {"metadata": {"name": app.namespace}, "webhooks": [webhook]})


@case(APPS, "long", alone=[True, False])
def pods_go_while_writes_are_slow(app: App, alone: bool) -> None:
    down = {"stabilizationWindowSeconds": 30, "selectPolicy": "Max" if alone else "Disabled"}
    app.deploy(8).autoscale(NATIVE, {} if alone else {"annotations": MANAGED}, behavior={"scaleDown": down})
    release = app.stage.releases["managed"]
    starts = [] if alone else [release.start(f"--namespaces={app.namespace}")]
    if starts:
        app.await_event("ScaleDownManaged", "Flyball keeps")

    with socket.create_server(("127.0.0.1", 0), backlog=512) as silent, contextlib.ExitStack() as stack:
        add_silent_webhook(app, silent.getsockname()[1], [app.namespace] + [release.namespace] * (not alone))
        stack.callback(app.cluster.api, "DELETE", f"{WEBHOOKS}/{app.namespace}")
        if starts:
            stack.callback(lambda: starts[-1].process.kill())
        app.metric = lambda: 20

        # The kubelet starts a container again.
        for _ in range(36):
            time.sleep(5)
            if starts and starts[-1].process.poll() is not None:
                starts.append(release.start(f"--namespaces={app.namespace}"))

    assert app.replicas[-1] == 2, f"after {len(starts)} starts: {starts[-1].log()[-600:] if starts else ''}"
