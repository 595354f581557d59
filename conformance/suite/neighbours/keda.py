"""KEDA's operator and metrics server."""

import json
import subprocess
import time
from pathlib import Path

from suite.cluster import Cluster
from suite.metrics import register_metrics
from suite.neighbours import Neighbour
from suite.objects import EXTERNAL
from suite.timing import await_port

GRPC = 9666
ADAPTER = 6443
ADAPTER_METRICS = 8080
OPERATOR_METRICS = 9667
ENVIRONMENT = {"WATCH_NAMESPACE": "", "POD_NAMESPACE": "default", "KEDA_CLUSTER_OBJECT_NAMESPACE": "default"}


def operator_kubeconfig(cluster: Cluster) -> str:
    """The operator has its usual ServiceAccount, because admission policies know it by that."""
    cluster.shell(
        "kubectl create namespace keda; kubectl create serviceaccount keda-operator --namespace=keda; "
        "kubectl create clusterrolebinding keda --clusterrole=cluster-admin --serviceaccount=keda:keda-operator"
    )

    config = json.loads(Path(cluster.state["kubeconfig"]).read_text())
    config["users"][0]["user"] = {"token": cluster.token("keda", "keda-operator")}

    file = cluster.folder / "keda.kubeconfig"
    file.write_text(json.dumps(config))
    return str(file)


def start_adapter(cluster: Cluster) -> None:
    keda = cluster.programs["keda"]
    keys = cluster.folder / "keda"
    config = cluster.state["kubeconfig"]

    cluster.start(
        "adapter",
        *(keda / "adapter", f"--cert-dir={keys}", f"--metrics-service-address=127.0.0.1:{GRPC}"),
        *(f"--tls-cert-file={keys / 'tls.crt'}", f"--tls-private-key-file={keys / 'tls.key'}"),
        *("--bind-address=127.0.0.1", f"--secure-port={ADAPTER}", f"--port={ADAPTER_METRICS}"),
        *(f"--{use}-kubeconfig={config}" for use in ("authentication", "authorization", "lister")),
        **ENVIRONMENT | {"KUBECONFIG": config},
    )


def restart_adapter(cluster: Cluster, seconds: int) -> None:
    """The metrics server is away for at least so many seconds."""
    cluster.processes["adapter"].kill()
    cluster.processes["adapter"].wait()
    time.sleep(seconds)

    start_adapter(cluster)
    await_port(ADAPTER)


def start_keda(cluster: Cluster) -> None:
    keda = cluster.programs["keda"]
    keys = cluster.folder / "keda"
    keys.mkdir()

    subject = ["-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1"]
    files = ["-keyout", str(keys / "tls.key"), "-out", str(keys / "tls.crt")]
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", *subject, *files], check=True, capture_output=True
    )
    (keys / "ca.crt").write_bytes((keys / "tls.crt").read_bytes())
    cluster.apply_definitions(keda / "crds")

    cluster.start(
        "operator",
        *(keda / "operator", f"--cert-dir={keys}", f"--metrics-service-bind-address=127.0.0.1:{GRPC}"),
        *(f"--metrics-bind-address=127.0.0.1:{OPERATOR_METRICS}", "--health-probe-bind-address=0"),
        **ENVIRONMENT | {"KUBECONFIG": operator_kubeconfig(cluster)},
    )
    start_adapter(cluster)
    register_metrics(cluster, EXTERNAL, "v1beta1", ADAPTER)


KEDA = Neighbour("keda", start_keda)
