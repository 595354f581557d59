"""The commands of docs/pod-metrics.md, with the chart's permissions. First Flyball scales on a MetricSource. Then the
built-in controller does, through the real aggregator, alone and with assist mode."""

import re
import time

from suite.case import Setup, case
from suite.chart import CHART, LONG_LEASE, Release, prepare_release, render
from suite.cluster import Cluster, Quiet, Server
from suite.kubelet import Pod, running
from suite.manual import block
from suite.objects import CUSTOM, FAST, PODS
from suite.timing import until
from suite.workloads.plain import Workload

PAGE = "pod-metrics.md"
SERVING = "--set=podMetrics.enabled=true,podMetrics.serve.enabled=true"
API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
METRICS = f"/apis/{CUSTOM}/v1beta2/namespaces/default"
OF_PODS = f"{METRICS}/pods/*/http_requests_per_second"
OF_SOURCE = f"{METRICS}/metricsources.metrics.flyball.dev/web/http_requests_per_second"
# The account of the built-in controller in a cluster made with kubeadm.
AS_BUILT_IN = "--as=system:serviceaccount:kube-system:horizontal-pod-autoscaler"


def busy_workload(cluster: Cluster) -> Workload:
    """Its first two pods count 100 requests each second. Further pods stay pending."""
    began = time.monotonic()

    class Exporter(Quiet):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(f"http_requests_total {int(100 * (time.monotonic() - began))}\n".encode())

    # One server has the addresses of all pods. The cluster's network has only loopback.
    cluster.serve(Server(("", 8080), Exporter))

    web = Workload(cluster, "web")
    for manifest in cluster.api("GET", PODS)["items"]:
        pod = Pod(cluster, manifest)
        pod.report(running() | {"podIP": pod.address})
    return web


def write_the_files_of_the_page(cluster: Cluster) -> None:
    session = block(PAGE, "2. Describe the metric", "console")
    for name, text in re.findall(r"^\$ cat (\S+)\n(.*?)(?=^\$ )", session, re.DOTALL | re.MULTILINE):
        (cluster.folder / name).write_text(text)


def await_scale_up(web: Workload) -> None:
    until("a scale-up", lambda: web.size() > 2)


def await_assistance(web: Workload, message: str) -> None:
    """A built-in controller that has just started can be first. Then the workload is scaled down again."""
    short_period = {"metadata": {"annotations": FAST}, "spec": {"behavior": None}}
    web.cluster.api("PATCH", web.path, short_period)

    def is_assisted() -> bool:
        web.cluster.shell("kubectl scale deployment web --replicas=2")
        await_scale_up(web)
        return message in web.cluster.shell("kubectl get events --field-selector reason=Assisted")

    until("an assisted scale-up", is_assisted)


def get(cluster: Cluster, path: str, *flags: str) -> str:
    """The response or the error."""
    return cluster.run("kubectl", "get", f"--raw={path}", *flags, code=None)


def check_that_a_replica_serves(cluster: Cluster, address: str) -> None:
    """Without kube-proxy, the Service has to name the pod."""
    service = {"spec": {"type": "ExternalName", "externalName": address}}
    cluster.api("PATCH", "/api/v1/namespaces/flyball/services/flyball-metrics", service)
    direct = [f"--server=https://{address}:10250", "--insecure-skip-tls-verify"]

    until(f"{address} to be ready", lambda: get(cluster, "/readyz", *direct) == "ok")
    until(f"two values from {address}", lambda: get(cluster, OF_PODS, AS_BUILT_IN).count("describedObject") == 2)
    assert "Unauthorized" in get(cluster, OF_PODS, *direct)


def check_that_only_allowed_users_get_values(release: Release) -> None:
    assert '"kind":"MetricSource"' in get(release.cluster, OF_SOURCE, AS_BUILT_IN)
    assert "Forbidden" in get(release.cluster, OF_PODS, "--as=guest")

    requests = release.cluster.requests_of(release.user)
    assert any("/subjectaccessreviews" in one["requestURI"] for one in requests)
    refused = [one["requestURI"] for one in requests if one.get("responseStatus", {}).get("code") == 403]
    assert not any("metricsources" in path for path in refused), refused


@case(Setup(prepare_release, release="1.37"), "long")
def both_controllers_scale_on_a_source_and_an_uninstall_leaves_no_api(release: Release) -> None:
    cluster = release.cluster
    built_in = cluster.start_built_in("1s")
    web = busy_workload(cluster)
    write_the_files_of_the_page(cluster)
    # The pods have loopback addresses.
    cluster.write_own_values(podMetrics={"hostNetwork": True}, extraArgs=LONG_LEASE)

    cluster.shell(block(PAGE, "1. Turn it on"))
    cluster.shell(block(PAGE, "3. Let Flyball scale"))
    await_scale_up(web)
    explanation = " ".join(cluster.shell("flyball explain web").split())
    assert "2 of 2 pods answered" in explanation, explanation

    can_wake = cluster.minor() >= 37
    assist = "--set mode=assist" if can_wake else "--set mode=assist,assist.way=write"
    cluster.shell("kubectl delete fhpa web")
    cluster.shell(f"{block(PAGE, 'For the built-in controller').rstrip()} {assist}")

    # An upgrade keeps the certificate.
    authority = cluster.api("GET", f"{API_SERVICES}/v1beta2.{CUSTOM}")["spec"]["caBundle"]
    assert authority in release.helm("upgrade", CHART, "--reuse-values", "--dry-run=server")

    # Only one of them has the Lease.
    until("the old replicas to end", lambda: len(release.running_controllers()) == 2)
    for replica in release.running_controllers():
        check_that_a_replica_serves(cluster, replica.address)
    check_that_only_allowed_users_get_values(release)

    cluster.shell("kubectl scale deployment web --replicas=2; kubectl apply -f hpa.yaml")
    await_scale_up(web)

    # From here on, only Flyball can be in time.
    built_in.kill()
    cluster.start_built_in("1h", "--controllers=namespace-controller")
    await_assistance(web, "Flyball has woken the built-in controller" if can_wake else "From 2")

    # The HPA still needs its source.
    release.helm("uninstall", code=1)
    cluster.shell("kubectl delete metricsource web")
    release.helm("uninstall")

    left = cluster.shell("kubectl get apiservices,priorityclasses,clusterrolebindings,rolebindings -A -o name")
    assert "custom.metrics" not in left and "/flyball" not in left, left
    cluster.shell("kubectl delete namespace flyball --timeout=2m")


@case(Setup(), "long")
def another_adapter_keeps_the_api(cluster: Cluster) -> None:
    service = {"namespace": "monitoring", "name": "adapter"}
    other = {"group": CUSTOM, "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100}
    cluster.api("POST", API_SERVICES, {"metadata": {"name": f"v1beta1.{CUSTOM}"}, "spec": other | {"service": service}})

    [own] = [one for one in render(cluster, SERVING, "--dry-run=server").split("\n---\n") if "kind: APIService" in one]
    cluster.tool("kubectl", "apply", "-f=-", text=own)

    until("both versions", lambda: len(cluster.api("GET", f"/apis/{CUSTOM}")["versions"]) == 2)
    group = cluster.api("GET", f"/apis/{CUSTOM}")
    assert group["preferredVersion"]["version"] == "v1beta1", group

    # A release in another namespace can't have the same version.
    second = Release(cluster, namespace="other")
    refusal = second.helm("install", CHART, "--set=image.repository=flyball", SERVING, code=1)
    assert "default/flyball-metrics serves v1beta2" in refusal, refusal
