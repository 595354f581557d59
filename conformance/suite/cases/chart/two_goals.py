"""The files of two goals add up. If a second goal would do harm, Helm says how to go on."""

import json
import re

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release, served_apis
from suite.manual import AS_TWINS, COMPARE, MANAGE, REPLACE, SERVE, WAKE, WORKERS, install_command
from suite.metrics import Queues
from suite.neighbours.keda import KEDA
from suite.objects import MANAGED, SCALED_OBJECTS, SOURCES
from suite.timing import until
from suite.workloads.plain import Workload

INSTALLS = Setup(prepare_release, sharing="in turn")
DRY_RUN = "--dry-run=server"


def command_for_both(first: str, second: str) -> str:
    [file] = re.findall(r"--values deploy/\S+", install_command(first))
    return install_command(second).replace("--values", f"{file} --values", 1)


def keeps_busy_workers(release: Release) -> bool:
    arguments = release.deployment()["spec"]["template"]["spec"]["containers"][0]["args"]
    return {"--pod-metrics", "--manage-scale-down"} <= set(arguments)


@case(INSTALLS, "long", goal=[MANAGE])
@case(INSTALLS, "long", goal=[WAKE], releases=["1.37"])
def reacting_sooner_keeps_busy_workers_in_either_order(release: Release, goal: str) -> None:
    for goals in ((goal, WORKERS), (WORKERS, goal)):
        release.cluster.shell(command_for_both(*goals))
        assert keeps_busy_workers(release)

    release.helm("uninstall")


@case(INSTALLS, "long")
def the_advice_of_a_refusal_gives_both_goals(release: Release) -> None:
    cluster = release.cluster
    cluster.shell(install_command(WORKERS))
    mail = Workload(cluster, "mail")
    hpa = mail.manifest(behavior={"scaleDown": {"selectPolicy": "Disabled"}})
    mail.create(hpa | {"metadata": {"name": "mail", "annotations": MANAGED}})

    [flags] = re.findall(r"add `(.*?)`", cluster.shell(install_command(SERVE), succeeds=False))
    with_files = command_for_both(SERVE, WORKERS) + " --values deploy/values/serve-metrics.yaml"
    for command in (f"{install_command(SERVE)} {flags}", with_files):
        cluster.shell(command)
        assert keeps_busy_workers(release) and served_apis(cluster)

    cluster.shell("kubectl delete hpa mail")
    release.helm("uninstall")


@case(Setup(prepare_release), "long", neighbours=[KEDA])
def no_goal_turns_off_a_metric_source_that_is_in_use(release: Release) -> None:
    cluster = release.cluster
    cluster.shell(install_command(WORKERS))
    source = {"apiVersion": "metrics.flyball.dev/v1", "kind": "MetricSource", "metadata": {"name": "jobs"}}
    spec = {"prometheus": "main", "metrics": [{"name": "jobs", "query": "jobs"}]}
    until("a source", lambda: cluster.api("POST", SOURCES, source | {"spec": spec}))

    worker = Workload(cluster, "worker")
    worker.create(worker.manifest())
    assert "the mode has changed" not in cluster.shell(f"{install_command(MANAGE)} {DRY_RUN}")
    assert "the mode has changed from assist to shadow" in cluster.shell(f"{install_command(COMPARE)} {DRY_RUN}")

    cluster.shell("kubectl annotate hpa worker autoscaling.flyball.dev/scale-down-metric=jobs")
    refusal = cluster.shell(install_command(MANAGE), succeeds=False)
    assert "MetricSources of these autoscalers: default/worker." in refusal, refusal
    [flags] = re.findall(r"add `(.*?)`", refusal)
    assert "--pod-metrics" in cluster.shell(f"{install_command(MANAGE)} {flags} {DRY_RUN}")
    cluster.shell(f"{install_command(MANAGE)} --set checkDependents=false {DRY_RUN}; kubectl delete hpa worker")

    scaled_object = {
        "apiVersion": "keda.sh/v1alpha1",
        "kind": "ScaledObject",
        "metadata": {"name": "mail", "annotations": {"autoscaling.flyball.dev/scale-down-metric": "jobs"}},
        "spec": {"scaleTargetRef": {"name": "mail"}, "triggers": [{"type": "cpu", "metadata": {"value": "50"}}]},
    }
    cluster.api("POST", SCALED_OBJECTS, scaled_object)
    assert "of these autoscalers: default/mail." in cluster.shell(install_command(MANAGE), succeeds=False)
    cluster.shell("kubectl delete scaledobject mail")

    cluster.shell(f"{install_command(AS_TWINS)} --values deploy/values/pod-metrics.yaml")
    metric = {"metric": {"name": "jobs"}, "target": {"type": "AverageValue", "averageValue": "1"}}
    twin = worker.manifest(metrics=[{"type": "Pods", "pods": metric}]) | {"apiVersion": "autoscaling.flyball.dev/v2"}
    cluster.tool("kubectl", "create", "-f=-", text=json.dumps(twin))
    assert refusal == cluster.shell(install_command(AS_TWINS), succeeds=False)

    to_metrics = f"{install_command(AS_TWINS)} --set mode=metrics {DRY_RUN}"
    [flags] = re.findall(r"add `(.*?)`", cluster.shell(to_metrics, succeeds=False))
    assert "--serve-custom-metrics" in cluster.shell(f"{to_metrics} {flags}")

    cluster.shell("kubectl delete fhpa/worker metricsource/jobs")
    release.helm("uninstall")


@case(Setup(prepare_release), "long")
def no_goal_leaves_replace_except_through_shadow(release: Release) -> None:
    cluster = release.cluster
    queues = Queues(cluster)
    cluster.write_own_values(extraArgs=LONG_LEASE)
    cluster.shell(install_command(REPLACE))

    upgrade = "helm upgrade flyball deploy/chart -n flyball"
    for file in ("pod-metrics", "serve-metrics"):
        refusal = cluster.shell(f"{upgrade} --values deploy/values/{file}.yaml --values my-values.yaml", succeeds=False)
        assert "--set mode=replace" in refusal, refusal

    for command in (
        f"{upgrade} --reuse-values --set mode=twin",
        f"{upgrade} --reuse-values --set mode=shadow",
        *map(install_command, (WAKE, MANAGE, WORKERS, SERVE, AS_TWINS, COMPARE)),
    ):
        refusal = cluster.shell(command, succeeds=False)
        assert "no HPA would scale" in refusal, refusal
        keep, leave = re.findall(r"`(.*?)`", refusal)

        kept = cluster.shell(f"{command} {keep} {DRY_RUN}")
        assert "--take-over" in kept and "HPAConfigurableSyncPeriod=true" in kept, command
        assert command != install_command(SERVE) or "--serve-custom-metrics" in kept

    cluster.shell(f"{install_command(WORKERS)} {keep}")
    queues["web"] = 30
    web = Workload(cluster, "web")
    web.create(web.manifest())
    web.await_size(3)

    for way_back in (
        f"{install_command(REPLACE)} {leave} {DRY_RUN}",
        f"{upgrade} --reuse-values {leave} {DRY_RUN}",
        f"{install_command(COMPARE)} {leave}",
    ):
        assert "No HPA scales until" in cluster.shell(way_back)
    assert "No HPA scales until" not in cluster.shell(install_command(WORKERS))
