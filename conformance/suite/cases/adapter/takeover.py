"""Another release of Flyball stands in for the adapter. No value takes its HPAs before Flyball has the same values."""

from suite.case import Setup, case
from suite.chart import Release
from suite.cluster import Cluster
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL
from suite.timing import until
from suite.workloads.adapter_rules import SUM, rule
from suite.workloads.rules_cluster import RULES_FILE, SESSIONS, RulesCluster

API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
OWN_API = f"{API_SERVICES}/v1beta2.custom.metrics.k8s.io"
PREFER = "--set podMetrics.serve.preferred=true"


def start_adapter(scene: RulesCluster) -> None:
    """Like prometheus-adapter, it only has v1beta1 of the custom metrics API."""
    adapter = Release(scene.cluster, "adapter")
    scene.kubelet.run(adapter.run_pod, adapter.namespace)
    values = f"mode=metrics,replicaCount=1,podMetrics.prometheus.main={PROMETHEUS_URL},podMetrics.serve.v1beta1=true"
    adapter.install(f"{values},fullnameOverride=adapter,crds.install=false", RULES_FILE, "--wait")

    scene.cluster.api("DELETE", OWN_API)
    scene.cluster.api("PATCH", f"{API_SERVICES}/v1beta1.custom.metrics.k8s.io", {"spec": {"versionPriority": 100}})
    scene.cluster.shell("kubectl wait apiservice/v1beta1.custom.metrics.k8s.io --for=condition=Available --timeout=2m")


@case(Setup(sharing="never"), "long", neighbours=[PROMETHEUS])
def a_job_compares_before_hpas_leave_the_adapter(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)
    cluster.shell("kubectl create -f deploy/crds/metricsources.metrics.flyball.dev.yaml")
    start_adapter(scene)
    upgrade = f"""helm upgrade --install flyball deploy/chart --namespace flyball --create-namespace --wait {RULES_FILE} \
      --values deploy/values/replace-adapter.yaml \
      --set image.repository=flyball,replicaCount=1,crds.install=false,podMetrics.prometheus.main={PROMETHEUS_URL}"""

    scene.write_rules(rule("sessions", f"2 * {SUM}"))
    cluster.shell(upgrade)
    scene.await_output("doctor", "has 10", "Flyball has 20")
    cluster.shell(f"{upgrade} {PREFER} --set checkDependents=false", succeeds=False)
    assert "not all values agree" in scene.release.hook_log("flyball-compare")
    assert "v1beta2.custom.metrics.k8s.io" not in cluster.shell("kubectl get apiservices")

    scene.write_rules(SESSIONS)
    assert "also changes the rules" in cluster.shell(f"{upgrade} {PREFER}", succeeds=False)
    cluster.shell(upgrade)
    until("the new value", lambda: "Flyball has 10" in scene.flyball("doctor"))

    cluster.shell(f"{upgrade} {PREFER}")
    assert cluster.api("GET", OWN_API)["spec"]["versionPriority"] == 1000
    scene.await_values()
