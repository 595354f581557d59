"""Runs the commands of docs/prometheus-adapter.md, with the way back, while the built-in controller follows a rising
load. No step may cost an HPA more than two syncs while its API is registered, and no HPA may set a wrong replica count."""

import base64
import json
import re
import time
from collections import Counter

from suite.case import Setup, case
from suite.cluster import ROOT, Cluster
from suite.metrics import start_metrics_server
from suite.neighbours.prometheus_adapter import PROMETHEUS_ADAPTER, api_service
from suite.objects import DEPLOYMENTS, Object
from suite.timing import timestamp, until
from suite.workloads.adapter_cluster import UPGRADE, AdapterCluster, autoscale, deploy
from suite.workloads.adapter_rules import CONFIG, ON_MEMORY, RESOURCE_RULES, WORKLOADS

SYNC_SECONDS = 15
EXTERNAL_API = "/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.external.metrics.k8s.io"


class Move(AdapterCluster):
    def __init__(self, cluster: Cluster, has_memory: bool) -> None:
        self.workloads = WORKLOADS + [ON_MEMORY] * has_memory
        super().__init__(cluster, CONFIG | ({"resourceRules": RESOURCE_RULES} if has_memory else {}), self.workloads)
        self.failures = Counter[str]()

        # These two have no value, and must block nothing.
        deploy(cluster, "stopped", replicas=0)
        for name in ("stopped", "orphan"):
            autoscale(cluster, name, WORKLOADS[0].metric_spec())

    def deployments(self, part: str, field: str) -> dict[str, int]:
        found = {one["metadata"]["name"]: one[part][field] for one in self.cluster.api("GET", DEPLOYMENTS)["items"]}
        return {one.name: found[one.name] for one in self.workloads}

    def failed_syncs(self) -> Counter[str]:
        failures = Counter[str]()
        for event in self.cluster.api("GET", "/api/v1/namespaces/default/events")["items"]:
            if event["reason"] == "FailedComputeMetricsReplicas":
                failures[event["involvedObject"]["name"]] += event["count"]
        return failures

    def remove_adapter(self, commands: str) -> None:
        """Only custom metrics have an API between these commands, whose duration depends on the machine."""
        self.cluster.shell(commands)
        self.adapter.process.kill()

        failures = self.failed_syncs()
        for one in self.workloads:
            if one.metric_spec()["type"] in ("External", "Resource"):
                print(f"{one.name}: {failures[one.name] - self.failures[one.name]} failed syncs between the commands")
                self.failures[one.name] = failures[one.name]

    def raise_load(self, step: str, of_adapter: set[str]) -> None:
        """Each workload must follow with exactly one scale-up. The generation of a Deployment counts them.

        `of_adapter` says whether HPAs still read the adapter for `custom` or `external` metrics."""
        self.exporter.load += 1
        needed = {one.name: self.exporter.load if one.follows_load else 2 for one in self.workloads}
        until(f"{self.exporter.load} replicas", lambda: self.deployments("spec", "replicas") == needed)

        self.proxy.queries.clear()
        time.sleep(SYNC_SECONDS + 5)
        assert self.deployments("metadata", "generation") == {name: pods - 1 for name, pods in needed.items()}

        failures = self.failed_syncs()
        new = failures - self.failures
        self.failures = failures

        print(f"{step}: all replica counts are right for a load of {self.exporter.load}; failed syncs: {dict(new)}")
        assert max(new.values(), default=0) <= 2

        self.await_query("llm:waiting", of_flyball="custom" not in of_adapter)
        self.await_query("backlog", of_flyball="external" not in of_adapter)

    def await_query(self, series: str, of_flyball: bool) -> None:
        def senders() -> set[bool]:
            return {is_flyball for is_flyball, query in self.proxy.queries if series in query}

        until(f"a query for {series} from the right server", lambda: of_flyball in senders())

    def doctor(self) -> str:
        return " ".join(self.cluster.run("flyball", "doctor", "--all-namespaces", code=None).split())

    def write_metrics_server(self) -> None:
        """The manifests of a stand-in that has the same values as the adapter."""

        def usage(*_: str) -> Object:
            pods = self.kubelet.pods("default", ON_MEMORY.name)
            memory = ON_MEMORY.target * self.exporter.load // len(pods)
            sample: Object = {"timestamp": timestamp(), "window": "15s"}
            sample |= {"containers": [{"name": "app", "usage": {"cpu": "1m", "memory": str(memory)}}]}
            items = [sample | {"metadata": {"namespace": "default", "name": pod.name}} for pod in pods]
            return {"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetricsList", "items": items}

        name = {"namespace": "kube-system", "name": "metrics-server"}
        port = start_metrics_server(self.cluster, "metrics.k8s.io", "v1beta1", usage)
        spec = {"type": "ExternalName", "externalName": "localhost"}
        service = {"apiVersion": "v1", "kind": "Service", "metadata": name, "spec": spec}

        items = [service, api_service("metrics.k8s.io", name | {"port": port})]
        # For a List, kubectl needs the whole OpenAPI schema, which a busy server doesn't build in time.
        manifests = "".join(f"---\n{json.dumps(item)}\n" for item in items)
        (self.cluster.folder / "metrics-server.yaml").write_text(manifests)


def change_authority(move: Move, switch: str) -> None:
    """Helm refuses another authority after the switch. If it has changed anyway, `switch` repairs that."""
    cluster = move.cluster
    other = cluster.state["ca_file"]
    upgrade = f"{UPGRADE} --set podMetrics.serve.secretName=own --set-file podMetrics.serve.caBundle={other}"
    assert "would have an old certificate authority" in cluster.shell(upgrade, succeeds=False)

    # With both authorities, the HPAs keep working meanwhile.
    present = cluster.api("GET", EXTERNAL_API)["spec"]["caBundle"]
    both = base64.b64decode(present) + (cluster.folder / other).read_bytes()
    cluster.api("PATCH", EXTERNAL_API, {"spec": {"caBundle": base64.b64encode(both).decode()}})

    assert "has a certificate authority or a port that Flyball no longer has" in move.doctor()
    assert "now serves v1beta1.external" in cluster.shell(switch)
    assert cluster.api("GET", EXTERNAL_API)["spec"]["caBundle"] == present


def helm_protects_the_hpas(move: Move) -> None:
    cluster = move.cluster
    for change in (
        "mode=twin",
        "podMetrics.rules=",
        "podMetrics.serve.preview=true,podMetrics.serve.preferred=false",
        "podMetrics.serve.external=false",
        "watchNamespace=flyball",
    ):
        refusal = cluster.shell(f"{UPGRADE} --set {change}", succeeds=False)
        assert "default/jobs" in refusal and ("default/chat" in refusal) != ("external" in change), refusal

    revision = json.loads(cluster.tool("helm", "status", "flyball", "--namespace=flyball", "-o=json"))["version"]
    for command, job in (("rollback flyball 1", "flyball-check-back"), ("uninstall flyball", "flyball-check")):
        cluster.shell(f"helm {command} --namespace flyball", succeeds=False)
        assert all(f"default/{one.name}" in move.release.hook_log(job) for one in WORKLOADS)
        cluster.shell(f"helm rollback flyball {revision} --namespace flyball")

    cluster.shell(UPGRADE)
    cluster.shell("kubectl delete hpa --all > /dev/null; helm uninstall flyball --namespace flyball")


@case(Setup(sharing="never"), "long", neighbours=[PROMETHEUS_ADAPTER], adapter_has_memory=[True, False])
def the_guide_leads_there_and_back(cluster: Cluster, adapter_has_memory: bool) -> None:
    move = Move(cluster, adapter_has_memory)
    page = (ROOT / "docs/prometheus-adapter.md").read_text()
    page = re.sub(r"http://[\w.]+:9090", move.proxy.url, page)
    install, prefer, switch, create, apply, remove, check, _ = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)

    # It has only the permissions that Kubernetes gives it.
    cluster.start_built_in(f"{SYNC_SECONDS}s", "--use-service-account-credentials")

    too_early = install.replace(" --wait ", " --wait --set podMetrics.serve.preferred=true ")
    assert "First install Flyball without this value" in cluster.shell(too_early, succeeds=False)
    cluster.shell(install)
    assert cluster.shell(f"{check.strip()} --prometheus={move.proxy.url}").count(" would get ") == len(WORKLOADS)

    report = move.doctor()
    assert len(re.findall(r"adapter has ([\d.]+)[^,]*, and Flyball has \1\b", report)) == len(WORKLOADS), report
    assert ("also serves metrics.k8s.io" in report) == adapter_has_memory

    for command in (re.sub(r"--set-file \S+", "", prefer), f"{prefer.strip()} --set watchNamespace=flyball"):
        assert "Flyball has no metrics for them" in cluster.shell(command, succeeds=False)

    cluster.shell(prefer)
    move.raise_load("the chart value", of_adapter={"external"})
    cluster.shell(switch)
    assert cluster.api("GET", EXTERNAL_API)["spec"]["service"]["port"] == 443
    move.raise_load("switch", of_adapter=set())

    if not adapter_has_memory:
        assert "HPAs still read their custom metrics from Flyball" in cluster.shell(f"{switch.strip()} --back 2>&1")
        cluster.shell(prefer.replace("=true", "=false"))
        move.raise_load("back", of_adapter={"custom", "external"})
        cluster.shell(prefer + switch)
        change_authority(move, switch)

    assert "HPAs read v1beta1.external.metrics.k8s.io from Flyball, but removing" in move.doctor()
    assert "would have no server" in cluster.shell(f"{UPGRADE} --set mode=twin", succeeds=False)
    hook = "flyball check-release flyball -n flyball --service flyball-metrics"
    assert "switch --back monitoring/prometheus-adapter" in cluster.shell(hook, succeeds=False)

    if adapter_has_memory:
        move.write_metrics_server()
        assert "already exists" in cluster.shell(create, succeeds=False)
        assert "also serves metrics.k8s.io" in move.doctor()

        cluster.shell(apply)
        assert "its APIService still belongs to monitoring/prometheus-adapter" in move.doctor()
        move.raise_load("metrics-server", of_adapter=set())

    move.remove_adapter(remove if adapter_has_memory else remove.replace(apply, ""))
    move.raise_load("removal", of_adapter=set())

    assert "prometheus-adapter" not in move.doctor()
    assert "pods/running" in cluster.shell("kubectl get --raw /apis/custom.metrics.k8s.io/v1beta1")
    if not adapter_has_memory:
        helm_protects_the_hpas(move)
