"""Runs the commands of docs/prometheus-adapter.md, with the way back, while the built-in controller follows a rising
load. Flyball must have the adapter's values. No HPA may fail more than one sync, or set a wrong replica count."""

import re
import time
from collections import Counter
from urllib.parse import urlencode

from suite.case import Setup, case
from suite.chart import Release
from suite.cluster import ROOT, Cluster
from suite.kubelet import Kubelet, running
from suite.neighbours.prometheus import PROMETHEUS_URL, query_prometheus, start_prometheus
from suite.neighbours.prometheus_adapter import PROMETHEUS_ADAPTER, PrometheusAdapter
from suite.objects import DEPLOYMENTS, HPAS
from suite.timing import until
from suite.workloads.adapter_rules import CONFIG, WORKLOADS, Exporter, Reader

SYNC_SECONDS = 15
UPGRADE = "helm upgrade flyball deploy/chart --namespace flyball --reuse-values"


def create(cluster: Cluster, workload: Reader) -> None:
    metadata = {"name": workload.name}
    labels = {"app": workload.name}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "app", "image": "app"}]}}
    spec = {"replicas": 2, "selector": {"matchLabels": labels}, "template": template}
    cluster.api("POST", DEPLOYMENTS, {"metadata": metadata, "spec": spec})

    # Without a stabilization window, a single low value removes pods.
    spec = {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": workload.name},
        "maxReplicas": 20,
        "metrics": [workload.metric_spec()],
        "behavior": {"scaleDown": {"stabilizationWindowSeconds": 0}},
    }
    cluster.api("POST", HPAS, {"metadata": metadata, "spec": spec})


def path(workload: Reader, domain: str) -> str:
    """The request of its HPA."""
    selector = workload.selector or {}
    terms = [f"{key}={value}" for key, value in selector.get("matchLabels", {}).items()]
    terms += [f"{one['key']} in ({','.join(one['values'])})" for one in selector.get("matchExpressions", [])]
    api = f"custom.metrics.{domain}/{'v1beta1' if domain == 'k8s.io' else 'v1beta2'}"
    query = {"metricLabelSelector": ",".join(terms)}

    match workload.reads.split():
        case ["External"]:
            api = f"external.metrics.{domain}/v1beta1"
            place = ""
            query = {"labelSelector": ",".join(terms)}
        case ["Pods"]:
            place = "pods/*/"
            query["labelSelector"] = f"app={workload.name}"
        case [_, "Namespace", _]:
            place = "metrics/"
        case [version, kind, name]:
            plural = "ingresses" if kind == "Ingress" else f"{kind.lower()}s"
            place = f"{plural}.{version.rpartition('/')[0]}".rstrip(".") + f"/{name}/"

    return f"/apis/{api}/namespaces/default/{place}{workload.metric}?{urlencode(query)}"


def values(cluster: Cluster, workload: Reader, domain: str) -> dict[str, float]:
    """By the name of the described object. An HPA adds up the values of an external metric."""
    found: dict[str, float] = {}
    for item in cluster.api("GET", path(workload, domain))["items"]:
        name = item.get("describedObject", {}).get("name", "")
        found[name] = found.get(name, 0) + float(item["value"].replace("m", "e-3").replace("k", "e3"))
    return found


def compare(cluster: Cluster) -> None:
    for workload in WORKLOADS:
        old = values(cluster, workload, "k8s.io")
        new = values(cluster, workload, "flyball.dev")
        print(f"shape {workload.shape}, {workload.name}: adapter {[*old.values()]}, Flyball {[*new.values()]}")

        assert any(old.values()) and old.keys() == new.keys()
        assert all(abs(old[name] - new[name]) < 0.0015 for name in old)

    elsewhere = path(WORKLOADS[-1], "flyball.dev").replace("default", "other")
    assert "NotFound" in cluster.shell(f"kubectl get --raw '{elsewhere}'", succeeds=False)


def raise_load(cluster: Cluster, exporter: Exporter) -> None:
    """Each workload must follow with exactly one scale-up. The generation of a Deployment counts them."""
    exporter.load += 1
    needed = {one.name: exporter.load if one.follows_load else 2 for one in WORKLOADS}

    def read(part: str, field: str) -> dict[str, int]:
        return {one["metadata"]["name"]: one[part][field] for one in cluster.api("GET", DEPLOYMENTS)["items"]}

    until(f"{exporter.load} replicas", lambda: read("spec", "replicas") == needed)
    time.sleep(SYNC_SECONDS + 5)
    assert read("metadata", "generation") == {name: replicas - 1 for name, replicas in needed.items()}

    failures = Counter[str]()
    for event in cluster.api("GET", "/api/v1/namespaces/default/events")["items"]:
        if event["reason"] == "FailedComputeMetricsReplicas":
            failures[event["involvedObject"]["name"]] += event["count"]

    print(f"all replica counts are right for a load of {exporter.load}; failed syncs: {dict(failures)}")
    assert max(failures.values(), default=0) <= 1


@case(Setup(), "long", neighbours=[PROMETHEUS_ADAPTER])
def the_guide_leads_there_and_back(cluster: Cluster) -> None:
    release = Release(cluster)
    kubelet = Kubelet(cluster)
    kubelet.run(release.run_pod, release.namespace)
    kubelet.run(lambda pod: pod.report(running(age=0)), "default")

    cluster.define("ml.example.com", "Model")
    for workload in WORKLOADS:
        create(cluster, workload)
    until("all pods", lambda: len(kubelet.pods("default")) == 2 * len(WORKLOADS))

    exporter = Exporter(kubelet)
    start_prometheus(cluster, exporter.page)
    until("a whole window of samples", lambda: query_prometheus("hits_total offset 20s"))
    adapter = PrometheusAdapter(cluster, CONFIG)
    until("the adapter's values", lambda: all(values(cluster, one, "k8s.io") for one in WORKLOADS))

    # It has only the permissions that Kubernetes gives it.
    cluster.start_built_in(f"{SYNC_SECONDS}s", "--use-service-account-credentials")

    page = (ROOT / "docs/prometheus-adapter.md").read_text()
    page = re.sub(r"http://[\w.]+:9090", PROMETHEUS_URL, page)
    convert, install, apply, doctor, switch, back, remove = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)

    notes = cluster.shell(convert)
    assert "add exported_namespace to" in notes and "add default to" in notes
    cluster.shell(
        install.strip() + " --set 'podMetrics.namespaceLabels={exported_namespace},podMetrics.unconfined={default}'"
    )
    cluster.shell("kubectl wait apiservices --all --for=condition=Available --timeout=2m > /dev/null")
    cluster.shell(
        "kubectl auth can-i update deployments --subresource=scale --as=system:serviceaccount:flyball:flyball",
        succeeds=False,
    )
    assert cluster.shell(switch, succeeds=False).count("no MetricSource would serve it") == len(WORKLOADS)

    cluster.shell(apply)
    compare(cluster)
    assert " ".join(cluster.shell(doctor).split()).count("and Flyball has") == len(WORKLOADS)

    # The server that should not be asked can't answer, so it hides no mistake.
    cluster.shell(switch)
    time.sleep(2)
    adapter.process.kill()
    raise_load(cluster, exporter)

    endpoints = "/api/v1/namespaces/monitoring/endpoints"
    cluster.api("POST", endpoints, {"metadata": {"name": "prometheus-adapter"}})
    assert "has no ready pod" in cluster.shell(back, succeeds=False)
    adapter.start()
    cluster.api("DELETE", f"{endpoints}/prometheus-adapter")

    cluster.shell(back)
    cluster.shell("kubectl delete metricsources --all > /dev/null")
    raise_load(cluster, exporter)

    cluster.shell(apply)
    cluster.shell(switch)
    assert "would have no server" in cluster.shell(f"{UPGRADE} --set mode=twin", succeeds=False)
    hook = "flyball check-release flyball -n flyball --service flyball-metrics"
    assert "switch --back monitoring/prometheus-adapter" in cluster.shell(hook, succeeds=False)

    cluster.shell(remove)
    adapter.process.kill()
    raise_load(cluster, exporter)

    for change in (
        "mode=twin",
        "podMetrics.serve.preview=true",
        "podMetrics.serve.external=false",
        "watchNamespace=flyball",
    ):
        refusal = cluster.shell(f"{UPGRADE} --set {change}", succeeds=False)
        assert "default/jobs" in refusal and ("default/chat" in refusal) != ("external" in change)

    for command, job in (("rollback flyball 1", "flyball-check-back"), ("uninstall flyball", "flyball-check")):
        cluster.shell(f"helm {command} --namespace flyball", succeeds=False)
        assert all(f"default/{one.name}" in release.hook_log(job) for one in WORKLOADS)
        cluster.shell("helm rollback flyball 2 --namespace flyball")

    cluster.shell(UPGRADE)
    cluster.shell("kubectl delete metricsources --all > /dev/null; helm uninstall flyball --namespace flyball")
