"""The guides' additions to `my-values.yaml`, and their commands that check a release."""

import json
import re

from suite.case import Setup, case
from suite.chart import Release, prepare_release
from suite.manual import COMPARE, REPLACE, block, install_command
from suite.metrics import Queues
from suite.timing import until
from suite.workloads.plain import Workload

OWN_RELEASE = Setup(prepare_release, sharing="never")


def add_values(release: Release, page: str, heading: str) -> None:
    with (release.cluster.folder / "my-values.yaml").open("a") as file:
        file.write(block(page, heading, "yaml"))


@case(OWN_RELEASE, "long")
def a_shadow_is_monitored_restricted_and_upgraded(release: Release) -> None:
    cluster = release.cluster
    for kind in ("ServiceMonitor", "PrometheusRule"):
        cluster.define("monitoring.coreos.com", kind, "v1")

    add_values(release, "operations.md", "Set up monitoring")
    cluster.shell(install_command(COMPARE))
    cluster.shell("kubectl get -n flyball servicemonitor/flyball prometheusrule/flyball configmap/flyball-dashboard")

    add_values(release, "operations.md", "Restrict its network access")
    add_values(release, "operations.md", "Set the request limits")
    add_values(release, "kubernetes-upgrades.md", "Which release a command follows")
    cluster.shell(install_command(COMPARE))

    arguments = release.deployment()["spec"]["template"]["spec"]["containers"][0]["args"]
    assert {"--adapter-qps=40", "--profile=cluster"} <= set(arguments), arguments

    policy = cluster.api("GET", "/apis/networking.k8s.io/v1/namespaces/flyball/networkpolicies/flyball")["spec"]
    assert [port["port"] for rule in policy["egress"] for port in rule["ports"]] == [443, 6443], policy
    assert "monitoring" in json.dumps(policy["ingress"]), policy


@case(OWN_RELEASE, "long")
def a_controller_for_two_namespaces_has_the_default_period_and_is_healthy(release: Release) -> None:
    cluster = release.cluster
    for namespace in ("shop", "office"):
        cluster.create_namespace(namespace)

    queues = Queues(cluster)
    queues["web"] = 40
    web = Workload(cluster, "web", "shop")
    web.create(web.manifest() | {"metadata": {"name": "web"}})

    add_values(release, "permissions.md", "Only some namespaces")
    add_values(release, "sync-period.md", "Set the default period for all HPAs")
    cluster.shell(install_command(REPLACE))

    web.await_size(4)
    until("syncs that are 10 s apart", lambda: sum(8 < gap < 12 for gap in queues.gaps("web")) >= 3, 300)
    cluster.shell(f"kubectl auth can-i list pods -n default --as={release.user}", succeeds=False)
    assert "mode: replace" in cluster.shell(block("operations.md", "If Flyball is down", "text").splitlines()[0])

    # These pods have no logs, but kubectl says if the selector finds none.
    cluster.shell("kubectl delete deployment,hpa web -n shop")
    health = cluster.shell(block("operations.md", "Check that the controller is healthy", "text"))
    assert "HOLDER" in health and "No resources found" not in health, health


@case(OWN_RELEASE, "long")
def the_security_review_has_each_role_and_nothing_else(release: Release) -> None:
    cluster = release.cluster
    command = block("permissions.md", "Print all roles for a security review", "text")

    def objects(commands: str) -> list[str]:
        manifests = cluster.shell(commands)
        return cluster.tool("kubectl", "create", "--dry-run=client", "-o=name", "-f=-", text=manifests).split()

    roles = [name for name in objects(command.partition("|")[0]) if re.match("(cluster)?role", name)]
    assert roles and objects(command) == roles
