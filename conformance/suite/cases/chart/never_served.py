"""Helm only protects the metrics that a release has served. A dead APIService keeps all namespaces from being deleted."""

import re
import time

from suite.case import Setup, Subjects, case
from suite.chart import Release, prepare_release, served_apis
from suite.cluster import Cluster
from suite.manual import COMPARE, LEAVE_REPLACE, SERVE, WORKERS, block, install_command
from suite.neighbours.prometheus import PROMETHEUS
from suite.objects import HPAS
from suite.timing import until
from suite.workloads.adapter_cluster import autoscale, deploy
from suite.workloads.adapter_rules import Reader
from suite.workloads.rules_cluster import SESSIONS, RulesCluster

RULES = "--set-file podMetrics.rules=adapter.yaml --set podMetrics.prometheus.main=http://127.0.0.1:9090"
INSTALL = f"""helm upgrade --install flyball deploy/chart --namespace flyball \\
  --set image.repository=flyball,mode=metrics,replicaCount=1 {RULES}"""
SERVING = "--set podMetrics.enabled=true,podMetrics.serve.enabled=true"
CRASH = "--set 'extraArgs={--prometheus-verb=POST}'"
"""Only the adapter has this flag."""
API = "apiservice/v1beta2.custom.metrics.k8s.io"
FIRST_CHECK_SECONDS = 10
LOSES_WEB = "that Flyball serves: default/web."


def prepare_with_built_in(cluster: Cluster) -> Subjects[Release]:
    """The guards read the status that the built-in controller writes."""
    deploy(cluster, "web", 1)
    cluster.start_built_in("5s")
    yield from prepare_release(cluster)


INSTALLS = Setup(prepare_with_built_in, sharing="in turn")


def add_reader(cluster: Cluster, reads: str = "Pods") -> None:
    autoscale(cluster, "web", Reader(0, "web", reads, "sessions", 10).metric_spec())
    (cluster.folder / "adapter.yaml").write_text(block("reference/adapter-rules.md", "A first rule", "yaml"))


def await_api(cluster: Cluster, is_available: bool) -> None:
    cluster.tool("kubectl", "wait", API, f"--for=condition=Available={is_available}", "--timeout=120s")


def follow_advice(cluster: Cluster, refused: str) -> None:
    [flags] = re.findall(r"add `(.*?)`", cluster.shell(refused, succeeds=False))
    cluster.shell(f"{refused} {RULES} {flags} --dry-run=server > /dev/null")


def assert_web_is_guarded(release: Release) -> None:
    assert LOSES_WEB in release.cluster.shell(install_command(COMPARE), succeeds=False)

    release.helm("uninstall", code=1)
    assert LOSES_WEB in release.hook_log("flyball-check")


@case(INSTALLS, "long", way=["uninstall", "rollback"])
def a_release_whose_pods_crash_can_be_left(release: Release, way: str) -> None:
    cluster = release.cluster
    add_reader(cluster)
    if way == "rollback":
        cluster.shell(install_command(COMPARE))

    cluster.shell(f"{INSTALL} {CRASH} --wait --timeout 30s", succeeds=False)
    await_api(cluster, False)
    until("a failed sync", lambda: "FailedGetPodsMetric" in str(cluster.api("GET", f"{HPAS}/web")))

    # A correction may also drop the rules.
    cluster.shell(f"{install_command(SERVE)} --dry-run=server > /dev/null")

    release.helm(way)
    assert not served_apis(cluster)

    cluster.shell(f"{INSTALL} --wait; kubectl delete hpa web")
    release.helm("uninstall")


@case(INSTALLS, "long")
def one_that_has_served_stays_guarded_while_its_pods_are_down(release: Release) -> None:
    cluster = release.cluster
    add_reader(cluster)
    cluster.shell(f"{INSTALL} --wait")
    await_api(cluster, True)
    time.sleep(FIRST_CHECK_SECONDS + 1)

    for goal in (COMPARE, SERVE):
        follow_advice(cluster, install_command(goal))

    cluster.shell(f"{INSTALL} {CRASH} --set strategy.rollingUpdate.maxUnavailable=1")
    await_api(cluster, False)

    assert_web_is_guarded(release)

    cluster.shell("kubectl delete hpa web")
    release.helm("uninstall")


@case(Setup(), "long", neighbours=[PROMETHEUS])
def a_metric_that_flyball_reads_without_its_api_stays_guarded(cluster: Cluster) -> None:
    scene = RulesCluster(cluster)
    scene.write_rules(SESSIONS)
    scene.release.is_reachable = False

    cluster.shell(f"cp rules.yaml adapter.yaml; {INSTALL} {SERVING} --set mode=replace --create-namespace --wait")
    until("a sync with the metric", lambda: "ValidMetricFound" in str(cluster.api("GET", f"{HPAS}/web")))
    await_api(cluster, False)

    assert LOSES_WEB in cluster.shell(f"{install_command(COMPARE)} {LEAVE_REPLACE}", succeeds=False)
    # Its log names only the mode, which is checked first.
    scene.release.helm("uninstall", code=1)


@case(INSTALLS, "long")
def the_manual_leads_back_if_a_managed_scale_down_stops_the_rollback(release: Release) -> None:
    cluster = release.cluster
    add_reader(cluster)
    cluster.shell(install_command(WORKERS))
    cluster.shell("kubectl annotate hpa web autoscaling.flyball.dev/manage-scale-down=true")

    with_rules = f"{INSTALL} {SERVING} --reuse-values --set mode=assist"
    cluster.shell(f"{with_rules} {CRASH} --wait --timeout 30s", succeeds=False)
    await_api(cluster, False)
    assert LOSES_WEB in cluster.shell(install_command(WORKERS), succeeds=False)

    release.helm("rollback", code=1)
    assert "first roll back to the running revision" in release.hook_log("flyball-check-back")

    for revision in (2, 1):
        release.helm("rollback", revision, "--no-hooks")
    assert not served_apis(cluster)

    cluster.shell("kubectl delete hpa web")
    release.helm("uninstall")


@case(INSTALLS, "long")
def the_advice_keeps_external_metrics_after_a_move(release: Release) -> None:
    cluster = release.cluster
    add_reader(cluster, "External")
    cluster.shell(f"{INSTALL} --set podMetrics.serve.preferred=true,podMetrics.serve.external=true --wait")
    cluster.shell("kubectl wait apiservice/v1beta1.external.metrics.k8s.io --for=condition=Available --timeout=120s")

    follow_advice(cluster, f"{install_command(SERVE)} {RULES} --set podMetrics.serve.preferred=true")

    cluster.shell("kubectl delete hpa web")
    release.helm("uninstall")
