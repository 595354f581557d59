"""What the chart renders for its values, which values it refuses, and which ones get a warning."""

import json
import re

from suite.case import Setup, case
from suite.chart import CHART, OWN_CERTIFICATE, render
from suite.cluster import ROOT, Cluster
from suite.timing import until

RENDERING = Setup(at_once=2)
SERVING = f"podMetrics.enabled=true,podMetrics.serve.enabled=true,{OWN_CERTIFICATE}"
METRICS = f"mode=metrics,{OWN_CERTIFICATE}"
PROMETHEUS = "podMetrics.prometheus.main=http://main:9090"


def arguments(cluster: Cluster, values: str) -> list[str]:
    """The controller's flags."""
    deployment = render(cluster, f"--set={values}", "--show-only=templates/deployment.yaml")
    return re.findall(r'^ +- "?(--.*?)"?$', deployment, re.MULTILINE)


@case(RENDERING, "long")
def the_api_server_accepts_every_mode_and_option(cluster: Cluster) -> None:
    for kind in ("ServiceMonitor", "PrometheusRule"):
        cluster.define("monitoring.coreos.com", kind, "v1")

    own_object = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "{{ .Release.Name }}-own"}}
    variants = [
        ["mode=shadow"],
        ["mode=twin"],
        ["mode=replace"],
        ["mode=twin", "watchNamespace=default"],
        [METRICS, "podMetrics.serve.preview=true", "dnsConfig.searches={a}"]
        + ["hostNetwork=true", "podMetrics.serve.port=8443", "adminPort=8444"],
        ["enabled=true", "strategy.type=Recreate", "deploymentAnnotations.a=b", "readinessProbe.timeoutSeconds=5"]
        + ["hooks.podLabels.a=b", "hooks.env[0].name=A"],
        ["mode=twin", "extraContainers[0].name=a", "extraContainers[0].image=a"]
        + ["podDisruptionBudget.unhealthyPodEvictionPolicy=AlwaysAllow"],
        [METRICS, "podMetrics.rules.default=true", PROMETHEUS]
        + ["podMetrics.serve.preferred=true", "podMetrics.serve.v1beta1=true"],
        ["prometheus.serviceMonitor.enabled=true", "prometheus.serviceMonitor.interval=30s"]
        + ["prometheus.prometheusRules.enabled=true"],
        ["mode=twin", "prometheus.dashboard.enabled=true", "networkPolicy.enabled=true"]
        + ["podDisruptionBudget.minAvailable=1"],
        ["serviceAccount.create=false", "serviceAccount.name=default", "rbac.create=false"]
        + ["crds.install=false", "returnTwins=false"],
        ["extraArgs[0]=-v=4", "featureGates=HPAConfigurableSyncPeriod=true", "bindAddress=0.0.0.0"]
        + ["priorityClassName=system-cluster-critical"],
        [SERVING, PROMETHEUS, "networkPolicy.enabled=true"],
        [SERVING, "mode=twin", "watchNamespace=default"]
        + ["podMetrics.serve.secretName=own", "podMetrics.serve.caBundle=PEM"],
        # A release of an earlier chart has no such values.
        ["podMetrics=null"],
        ["rbac.scaledRefKinds[0].apiGroup=argoproj.io", "rbac.scaledRefKinds[0].kind=Rollout"],
    ]
    flags = [f"--set={','.join(values)}" for values in variants]

    for flag in [*flags, f"--set-json=extraObjects={json.dumps([own_object])}"]:
        applied = cluster.execute("kubectl", "apply", "--dry-run=server", "-f=-", text=render(cluster, flag))
        assert applied.returncode == 0, f"{flag}: {applied.stderr}"


@case(RENDERING, "long")
def the_account_may_scale_every_kind_and_its_lease_has_the_priority_of_an_election(cluster: Cluster) -> None:
    objects = render(cluster, "--set=mode=replace,crds.install=false,fullnameOverride=own", "--no-hooks")
    cluster.tool("kubectl", "apply", "-f=-", text=objects)
    account = "--as=system:serviceaccount:default:own"

    level = cluster.api("GET", "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations/leader-election")
    header = f"Prioritylevel-Uid: {level['metadata']['uid']}"
    request = ["kubectl", "get", "--raw=/apis/coordination.k8s.io/v1/namespaces/default/leases/own", account, "-v=8"]
    until("the priority of an election", lambda: header in cluster.run(*request, code=None))

    for kind in ("deployments", "replicasets", "statefulsets", "replicationcontrollers", "rollouts.argoproj.io"):
        cluster.tool("kubectl", "auth", "can-i", "update", kind, "--subresource=scale", account)


@case(RENDERING, "long")
def only_a_list_or_the_values_for_a_namespace_admin_limit_the_kinds(cluster: Cluster) -> None:
    names = ["deployments", "replicasets", "statefulsets", "replicationcontrollers"]
    kinds = [{"apiGroup": "" if name == names[-1] else "apps", "kind": name} for name in names]
    listed = f"--set-json=rbac.scaledRefKinds={json.dumps(kinds)}"
    of_admin = "watchNamespace=default,crds.install=false"

    for flags, expected in (
        (["--set=mode=twin"], ["*"]),
        ([f"--set=mode=twin,{of_admin}"], names),
        ([f"--set=mode=replace,{of_admin}"], ["*"]),
        (["--set=mode=replace", listed], names),
        # The defaults of an earlier chart.
        (["--set=mode=replace,priorityClass=null", listed], ["*"]),
    ):
        assert re.findall(r'"(.+)/scale"', render(cluster, "--no-hooks", *flags)) == expected, flags


@case(RENDERING, "long")
def flyball_has_a_priority_class_if_autoscalers_depend_on_it(cluster: Cluster) -> None:
    for values, is_needed in (
        ("mode=shadow", False),
        ("mode=assist,assist.way=write", False),
        ("mode=assist,assist.manageScaleDown=true", True),
        ("mode=twin", True),
        ("mode=replace", True),
        (METRICS, True),
        (SERVING, True),
    ):
        objects = render(cluster, f"--set={values}")

        assert ("kind: PriorityClass" in objects) == is_needed, values
        assert ("priorityClassName: flyball-default" in objects) == is_needed, values


@case(RENDERING, "long")
def the_limits_for_a_large_cluster_are_the_default_and_extra_arguments_replace_them(cluster: Cluster) -> None:
    defaults = ["--kube-api-qps=500", "--adapter-qps=20"]

    for values, limits in (
        ("mode=replace", defaults),
        # A release of an earlier chart has no such values.
        ("requestsPerSecond=null", defaults),
        ("requestsPerSecond.adapters=80", ["--kube-api-qps=500", "--adapter-qps=80"]),
        # This flag has always applied to adapters, too.
        ("extraArgs[0]=--kube-api-qps=5", ["--kube-api-qps=5"]),
        ("extraArgs[0]=--kube-api-qps=200,requestsPerSecond.adapters=5", ["--adapter-qps=5", "--kube-api-qps=200"]),
    ):
        assert [flag for flag in arguments(cluster, values) if "-qps=" in flag] == limits, values


@case(RENDERING, "long")
def only_an_explicit_value_switches_yielding_off(cluster: Cluster) -> None:
    for value, is_off in (("true", False), ("null", False), ("false", True)):
        assert ("--yield-to-adapters=false" in arguments(cluster, f"yieldToAdapters={value}")) == is_off, value


@case(RENDERING, "long")
def a_low_memory_limit_lowers_the_default_request(cluster: Cluster) -> None:
    for limit, has_default in (("128Mi", False), ("256Mi", True), ("1Gi", True)):
        objects = render(cluster, f"--set=resources.limits.memory={limit}")

        assert f"memory: {limit}" in objects, limit
        assert ("memory: 160Mi" in objects) == has_default, limit


@case(RENDERING, "long")
def decisions_are_kept_to_loopback_unless_a_value_opens_them(cluster: Cluster) -> None:
    for values, readers in (
        ("mode=twin", "loopback"),
        # A release of an earlier chart has no such value.
        ("decisionReaders=null", "loopback"),
        ("decisionReaders=any", "any"),
    ):
        assert f"--decision-readers={readers}" in arguments(cluster, values), values


@case(RENDERING, "long")
def a_serving_shadow_may_write_statuses_and_reach_a_dns_cache_and_nodes(cluster: Cluster) -> None:
    nodes = "networkPolicy.egress[0].to[0].ipBlock.cidr=192.0.2.0/24"
    objects = render(cluster, f"--set={SERVING},{PROMETHEUS},networkPolicy.enabled=true,{nodes}")

    for part in ("--mode=shadow", "resources: [metricsources/status]", "port: 53", "cidr: 192.0.2.0/24"):
        assert part in objects, part


@case(RENDERING, "long")
def values_leave_out_what_a_team_does_not_want(cluster: Cluster) -> None:
    usual = f"--set={SERVING},mode=twin"
    usual_objects = render(cluster, usual)

    for values, unwanted in (
        ("mode=metrics", "verbs: [get, update]"),
        ("mode=metrics", "leases"),
        ("mode=metrics,podMetrics.serve.preview=true", "group: custom.metrics.k8s.io"),
        ("rbac.create=false", "rbac.authorization.k8s.io"),
        ("priorityClass.create=false", "riorityClass"),
        ("priorityClassName=own", "kind: PriorityClass"),
    ):
        objects = render(cluster, usual, f"--set={values}")

        assert unwanted in usual_objects and "kind: Deployment" in objects, values
        assert unwanted not in objects, f"{values}: {unwanted}"

    assert "kind: Secret" in render(cluster, "--set=mode=metrics", "--dry-run=server")
    assert "kind: Secret" not in render(cluster, "--set=mode=metrics,podMetrics.serve.certManager.enabled=true")


@case(RENDERING, "long")
def wrong_values_are_refused_with_their_path(cluster: Cluster) -> None:
    template = ("helm", "template", CHART, "--kube-version=1.36.0", "--set=image.repository=flyball")

    for values, expected in (
        ("mode=shade", "'/mode'"),
        ("replicaCount=two", "'/replicaCount'"),
        ("image.tagg=1", "'tagg'"),
        ("prometheus.serviceMonitor.enable=true", "'/prometheus/serviceMonitor'"),
        ("podMetrics.serve.enabled=true", "without podMetrics.enabled"),
        ("mode=metrics,podMetrics.serve.secretName=own", "also set caBundle"),
        ("mode=metrics,hostNetwork=true", "the kubelet's port"),
        ("mode=assist", "needs Kubernetes 1.37"),
        ("watchNamespace=Shop", "'/watchNamespace'"),
        ("rbac.scaledRefKinds[0].kind=rollouts", "'/rbac/scaledRefKinds/0'"),
        ("image.repository=", "image.repository: there is no public image"),
    ):
        refusal = cluster.run(*template, f"--set={values}", code=1)
        assert expected in refusal, f"{values}: {refusal}"


def ignored(cluster: Cluster, flag: str) -> list[str]:
    """The paths of the values that get a warning. The notes must name the same ones as the manifests."""
    # Only with the server may the chart make a certificate, and this one lacks cert-manager.
    dry_run = "--dry-run=client" if "certManager" in flag else "--dry-run=server"
    output = cluster.tool("helm", "install", "flyball", CHART, dry_run, "--set=image.repository=a", flag)

    in_manifests = re.findall("^# WARNING: (.*?) has no effect", output, re.MULTILINE)
    assert re.findall("^WARNING: (.*?) has no effect", output, re.MULTILINE) == in_manifests, flag
    return in_manifests


@case(RENDERING, "long")
def a_value_gets_a_warning_only_where_it_is_ignored(cluster: Cluster) -> None:
    for value, ignored_with, used_with in (
        ("assist.manageScaleDown=true", "mode=shadow", "mode=assist"),
        ("assist.way=write", "mode=twin", "mode=assist"),
        ("replace.syncPeriods=true", "mode=shadow", "mode=replace"),
        ("idlePodsFirst.enabled=true", "mode=metrics", "mode=assist"),
        ("history.enabled=true", "mode=assist,assist.way=write", "mode=replace"),
        ("replicaCount=3", "mode=shadow", "mode=metrics"),
        ("podDisruptionBudget.minAvailable=1", "mode=shadow", "mode=twin"),
        ("featureGates=HPAScaleToZero=true", "mode=metrics", "mode=twin"),
        ("requestsPerSecond.adapters=5", "mode=metrics", "mode=shadow"),
        ("podMetrics.hostNetwork=true", "mode=twin", "podMetrics.enabled=true"),
        ("podMetrics.serve.preview=true", "podMetrics.enabled=true", "mode=metrics"),
        ("podMetrics.serve.v1beta1=true", "mode=metrics,podMetrics.serve.preview=true", "mode=metrics"),
        ("podMetrics.rules=text", "podMetrics.enabled=true", f"mode=metrics,{PROMETHEUS}"),
        ("podMetrics.serve.certManager.enabled=true", "mode=twin", "mode=metrics"),
    ):
        assert ignored(cluster, f"--set={ignored_with},{value}") == [value.partition("=")[0]], value
        assert ignored(cluster, f"--set={used_with},{value}") == [], value


@case(RENDERING, "long")
def the_mode_metrics_ignores_further_kinds_to_scale(cluster: Cluster) -> None:
    kind = "rbac.scaledRefKinds[0].apiGroup=argoproj.io,rbac.scaledRefKinds[0].kind=rollouts"

    assert ignored(cluster, f"--set=mode=metrics,{kind}") == ["rbac.scaledRefKinds"]


@case(RENDERING, "long")
def no_values_file_gets_a_warning(cluster: Cluster) -> None:
    for file in sorted((ROOT / "deploy/values").iterdir()):
        # Without a cluster, Helm assumes a release of Kubernetes that can't be woken.
        serves = re.search("mode: metrics|serve:", file.read_text())
        certificate = [f"--set={OWN_CERTIFICATE}"] if serves else []
        rendered = render(cluster, f"--values={file}", "--kube-version=1.37.0", *certificate)
        assert "WARNING" not in rendered, file.name


@case(RENDERING, "long")
def missing_values_get_no_warning(cluster: Cluster) -> None:
    for name in ("assist", "replace", "idlePodsFirst", "history", "podMetrics", "podDisruptionBudget", "priorityClass"):
        assert ignored(cluster, f"--set={name}=null") == [], name
