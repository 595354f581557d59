"""The first rules of a cluster that never had prometheus-adapter."""

import re
import ssl

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.manual import block
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL
from suite.neighbours.prometheus_proxy import PrometheusProxy
from suite.workloads.rules_cluster import RULES_FILE, SESSIONS, RulesCluster

CERTIFICATE = """openssl req -x509 -newkey rsa:2048 -nodes -keyout own.key -out own.crt -subj /CN=prometheus \\
  -addext subjectAltName=IP:127.0.0.1"""


@case(Setup(), "ci", neighbours=[PROMETHEUS])
def the_guide_serves_a_first_metric(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    (cluster.folder / "adapter.yaml").write_text(block("reference/adapter-rules.md", "A first rule", "yaml"))

    # This cluster has no Service for Prometheus.
    commands = re.sub(
        r"http://[\w.]+:9090", PROMETHEUS_URL, block("prometheus-adapter.md", "If you never had the adapter")
    )
    commands = commands.replace("flyball doctor", f"flyball doctor --prometheus={PROMETHEUS_URL}")
    assert "default/web would get sessions: 10" in cluster.shell(commands)
    scene.await_values()

    cluster.start_built_in("5s")
    cluster.shell("kubectl delete service flyball-metrics --namespace=flyball")
    for command in ("doctor", "explain web"):
        scene.await_output(command, "ServiceNotFound", "Service flyball/flyball-metrics")
        assert "prometheus-adapter" not in scene.flyball(*command.split())


@case(Setup(), "long", neighbours=[PROMETHEUS])
def a_preview_alone_needs_a_value_and_no_adapter(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)
    flags = ("--values=deploy/values/replace-adapter.yaml", RULES_FILE, "--wait")
    scene.release.install(f"replicaCount=1,podMetrics.prometheus.main={PROMETHEUS_URL}", *flags)
    cluster.start_built_in("5s")

    for command in ("doctor", "explain web"):
        scene.await_output(command, "podMetrics.serve.preview=false")
        assert "Install an adapter" not in scene.flyball(*command.split())


@case(Setup(), "long", neighbours=[PROMETHEUS])
def a_self_signed_certificate_in_the_ca_file_is_trusted(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)

    cluster.shell(CERTIFICATE)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(cluster.folder / "own.crt", cluster.folder / "own.key")
    url = PrometheusProxy(cluster, tls).url

    trust = "--prometheus-ca-file=own.crt"
    scene.install(RULES_FILE, f"--set=extraArgs={{{trust}}}", url=url)

    other_name = f"--prometheus={url.replace('127.0.0.1', 'localhost')}"
    assert "not valid for name" in scene.flyball("doctor", "--adapter-config=rules.yaml", other_name, trust, code=5)
