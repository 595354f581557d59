"""The external metrics API lists its resources, but never returns a value. KEDA's does that while its operator is out
of reach."""

import json
import time

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.kubelet import Kubelet, running
from suite.metrics import failure, serve_metrics
from suite.objects import EXTERNAL, Object

TARGET = {"type": "AverageValue", "averageValue": "10"}
HPA = {
    "apiVersion": "autoscaling/v2",
    "kind": "HorizontalPodAutoscaler",
    "metadata": {"name": "mail"},
    "spec": {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "mail"},
        "maxReplicas": 5,
        "metrics": [{"type": "External", "external": {"metric": {"name": name}, "target": TARGET}} for name in "abc"],
    },
}
SECONDS_MAX = 45
"""It is generous for a busy machine, and below the minute after which the API server gives up on one request."""


def hang(_path: str, _user: str) -> Object:
    time.sleep(300)
    return failure(504, "too late")


@case(Setup(), "long")
def commands_do_not_wait_for_a_hanging_metrics_api(cluster: Cluster) -> None:
    serve_metrics(cluster, EXTERNAL, "v1beta1", hang)
    Kubelet(cluster).run(lambda pod: pod.report(running()), "default")
    cluster.tool("kubectl", "create", "deployment", "mail", "--image=mail")
    cluster.tool("kubectl", "create", "-f-", text=json.dumps(HPA))

    for command, phrase in [
        ("explain hpa/mail", "did not respond"),
        ("explain -A", "did not respond"),
        ("bundle hpa/mail", "no response within 10 s"),
        ("doctor", f"{EXTERNAL} did not respond"),
        ("--request-timeout=2 bundle hpa/mail", "no response within 2 s"),
    ]:
        done = cluster.execute("timeout", SECONDS_MAX, "flyball", *command.split())
        print(done.stdout)

        output = " ".join(done.stdout.split())
        assert "No problem found" not in output and "No symptom found" not in output, done
        assert phrase in output and f"{EXTERNAL} answers" not in output, done
        assert "Waiting for" not in done.stderr, done

    terminal = cluster.tool("script", "-qc", "stty cols 80 rows 24; TERM=xterm flyball explain -A", "/dev/null")
    assert f"Waiting for {EXTERNAL}" in terminal, terminal
