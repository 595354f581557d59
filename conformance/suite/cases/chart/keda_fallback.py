"""In `replace`, a short period must not start KEDA's fallback in an outage that Kubernetes alone would wait out.

KEDA counts failed reads, not seconds. With the built-in controller, this fallback takes more than 30 seconds."""

import threading
import time

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release
from suite.cluster import Quiet, Server
from suite.manual import REPLACE, install_command
from suite.neighbours.keda import KEDA
from suite.objects import FAST, HPAS, SCALED_OBJECTS
from suite.timing import until
from suite.workloads.plain import Workload

OUTAGE = threading.Event()


class Source(Quiet):
    def do_GET(self) -> None:
        body = b'{"jobs": 20}'
        self.send_response(503 if OUTAGE.is_set() else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@case(Setup(prepare_release, neighbours=[KEDA]), "long")
def an_outage_of_18_seconds_adds_no_pod(release: Release) -> None:
    cluster = release.cluster
    cluster.write_own_values(replicaCount=1, extraArgs=LONG_LEASE)
    cluster.shell(install_command(REPLACE))

    mail = Workload(cluster, "mail")
    url = f"http://127.0.0.1:{cluster.serve(Server(('127.0.0.1', 0), Source))}/"
    trigger = {"type": "metrics-api", "metadata": {"url": url, "valueLocation": "jobs", "targetValue": "10"}}
    spec = {
        "scaleTargetRef": {"name": "mail"},
        "minReplicaCount": 1,
        "fallback": {"failureThreshold": 3, "replicas": 6},
        "triggers": [trigger],
    }
    scaled = {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "spec": spec}
    cluster.api("POST", SCALED_OBJECTS, scaled | {"metadata": {"name": "mail", "annotations": FAST}})
    until("a first value", lambda: "ValidMetricFound" in str(cluster.api("GET", f"{HPAS}/keda-hpa-mail")))

    OUTAGE.set()
    time.sleep(18)
    OUTAGE.clear()

    assert mail.size() == 2, f"{mail.size()} pods"
