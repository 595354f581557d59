"""The admission policies of deploy/admission, with the real KEDA and without it."""

import contextlib
import json
from collections.abc import Iterator

from suite.case import Setup, Subjects, case
from suite.cluster import Cluster
from suite.manual import block
from suite.neighbours.keda import KEDA
from suite.neighbours.redis import REDIS
from suite.objects import CPU, FAST, SCALED_OBJECTS, SYNC_PERIOD
from suite.timing import until
from suite.workloads.plain import Workload
from suite.workloads.scaled import ScaledWorkload

POLICIES = ["fixed-minimum", "minimum", "labelled-namespaces", "resource-metrics"]
CPU_TRIGGER = {"type": "cpu", "metricType": "Utilization", "metadata": {"value": "50"}}
V1 = "horizontalpodautoscalers.v1.autoscaling"
"""With the short name, kubectl ignores the version."""


def prepare(cluster: Cluster) -> Subjects[Cluster]:
    """Both HPAs have a period of 3 seconds before there is a policy."""
    on_cpu = Workload(cluster, "on-cpu")
    on_cpu.create(on_cpu.manifest(metrics=[CPU]))
    on_queue = Workload(cluster, "on-queue")
    on_queue.create(on_queue.manifest())
    yield lambda: cluster


WITH_KEDA = Setup(prepare, neighbours=[KEDA, REDIS], sharing="in turn")
WITHOUT_KEDA = Setup(prepare, sharing="in turn")


def is_allowed(cluster: Cluster, *words: str, text: str = "") -> bool:
    done = cluster.execute("kubectl", *words, "--dry-run=server", text=text)
    assert done.returncode == 0 or ("denied request" in done.stderr and "in error" not in done.stderr), done
    return done.returncode == 0


def allows_period(cluster: Cluster, name: str, seconds: int, *flags: str) -> bool:
    return is_allowed(cluster, "annotate", name, "--overwrite", f"{SYNC_PERIOD}={seconds}", *flags)


def allows_spec(cluster: Cluster, name: str, **spec: object) -> bool:
    return is_allowed(cluster, "patch", name, "--type=merge", "-p", json.dumps({"spec": spec}))


@contextlib.contextmanager
def applied(cluster: Cluster, policy: str, hpa: str = "hpa/on-cpu") -> Iterator[None]:
    cluster.shell(f"kubectl apply -f deploy/admission/{policy}.yaml")
    try:
        until("the policy", lambda: not allows_period(cluster, hpa, 4))
        yield
    finally:
        cluster.shell(f"kubectl delete -f deploy/admission/{policy}.yaml")
        until("the end of the policy", lambda: allows_period(cluster, hpa, 4))


@case(WITH_KEDA, "long", policy=POLICIES)
def a_scaled_object_gets_no_short_period_but_keeps_an_old_one(cluster: Cluster, policy: str) -> None:
    name = policy
    workload = ScaledWorkload(cluster, name, {}, CPU_TRIGGER)
    path = f"{SCALED_OBJECTS}/{name}"
    # KEDA copies this only with the next change of the spec.
    stored = cluster.api("PATCH", path, {"metadata": {"annotations": FAST}})
    new = stored | {"metadata": {"name": "new", "annotations": FAST}}

    with applied(cluster, policy):
        assert not is_allowed(cluster, "create", "-f=-", text=json.dumps(new))
        assert not allows_period(cluster, f"scaledobject/{name}", 4)
        assert not allows_period(cluster, f"hpa/keda-hpa-{name}", 4)
        assert allows_period(cluster, f"scaledobject/{name}", 15)

        other_team = "system:serviceaccount:team-b:keda-operator"
        cluster.shell(f"kubectl create rolebinding {name} --clusterrole=cluster-admin --user={other_team}")
        until("the role", lambda: cluster.execute("kubectl", "get", "hpa", f"--as={other_team}").returncode == 0)
        assert not allows_period(cluster, f"hpa/keda-hpa-{name}", 4, f"--as={other_team}")
        assert not allows_period(cluster, "hpa/on-cpu", 4, "--as=system:serviceaccount:keda:keda-operator")

        cluster.api("PATCH", path, {"metadata": {"annotations": {"team": "mail"}}, "spec": {"maxReplicaCount": 12}})
        until("the new maximum", lambda: workload.hpa()["spec"]["maxReplicas"] == 12)

        cluster.api("DELETE", workload.path)
        until("a new HPA", lambda: SYNC_PERIOD in workload.hpa()["metadata"]["annotations"])


@case(WITH_KEDA, "long")
def a_short_period_gets_no_resource_metric(cluster: Cluster) -> None:
    with applied(cluster, "resource-metrics"), applied(cluster, "version-1", f"{V1}/on-cpu"):
        ScaledWorkload(cluster, "mail", FAST)

        assert not allows_spec(cluster, "scaledobject/mail", triggers=[CPU_TRIGGER])
        assert not allows_spec(cluster, "hpa/on-queue", metrics=[CPU])
        assert not allows_spec(cluster, f"{V1}/on-queue", targetCPUUtilizationPercentage=50)


@case(WITHOUT_KEDA, "long", policy=[*POLICIES, "version-1"])
def an_hpa_with_a_short_period_can_be_changed_otherwise(cluster: Cluster, policy: str) -> None:
    hpa = f"{V1}/on-cpu" if policy == "version-1" else "hpa/on-cpu"

    with applied(cluster, policy, hpa):
        assert allows_spec(cluster, hpa, maxReplicas=12)
        assert is_allowed(cluster, "annotate", hpa, "team=mail")
        assert is_allowed(cluster, "annotate", hpa, f"{SYNC_PERIOD}-")


@case(Setup(prepare), "long")
def the_minimum_keeps_the_value_of_a_config_map_and_can_be_applied_again(cluster: Cluster) -> None:
    cluster.shell("kubectl apply -f deploy/admission/minimum.yaml")
    config_map = "/api/v1/namespaces/kube-system/configmaps/hpa-minimum-sync-period"
    cluster.api("PATCH", config_map, {"data": {"seconds": "7"}})

    admission = "/apis/admissionregistration.k8s.io/v1"
    policy = f"{admission}/validatingadmissionpolicies/hpa-minimum-sync-period"
    binding = f"{admission}/validatingadmissionpolicybindings/hpa-minimum-sync-period"
    cluster.api("PATCH", policy, {"metadata": {"labels": None}, "spec": {"matchConditions": None}})
    cluster.api("PATCH", binding, {"spec": {"validationActions": ["Warn"]}})

    cluster.shell(block("minimum-sync-period.md", "Update a policy"))
    assert cluster.api("GET", policy)["spec"]["matchConditions"]
    assert cluster.api("GET", binding)["spec"]["validationActions"] == ["Warn"]
    assert cluster.api("GET", config_map)["data"] == {"seconds": "7"}

    cluster.shell(block("older-versions.md", "Move from `minimum.yaml` to `fixed-minimum.yaml`"))
    too_short = ("kubectl", "annotate", "hpa/on-cpu", "--overwrite", f"{SYNC_PERIOD}=6", "--dry-run=server")
    until("the new policy", lambda: "hpa-fixed-minimum" in cluster.run(*too_short, code=None))
    until("the old value", lambda: allows_period(cluster, "hpa/on-cpu", 7))

    cluster.shell("kubectl delete -f deploy/admission/fixed-minimum.yaml")
    until("the end of the policy", lambda: allows_period(cluster, "hpa/on-cpu", 4))

    cluster.shell("kubectl apply -f deploy/crds")
    twins = "autoscaling.flyball.dev/v2"
    twin = Workload(cluster, "twin").manifest() | {"apiVersion": twins}
    until("a twin", lambda: cluster.api("POST", f"/apis/{twins}/namespaces/default/horizontalpodautoscalers", twin))
    cluster.start_built_in("5s")

    with applied(cluster, "fixed-minimum"):
        assert allows_period(cluster, "hpa/on-cpu", 10)

        # Returning a twin creates an HPA, so its older period has to go first.
        return_twin = "flyball adopt hpa/twin --to native"
        assert "hpa-fixed-minimum" in cluster.shell(return_twin, succeeds=False)
        cluster.shell(f"kubectl annotate fhpa twin {SYNC_PERIOD}-; {return_twin}")
