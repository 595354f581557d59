"""--assist alongside the upstream autoscaler of Kubernetes 1.37, under the chart's RBAC and admission policy.

That autoscaler syncs only once an hour here, so every step of a workload is the result of a wake. Flyball waits
only seconds for the sync after a wake, so few cases run at once."""

import json
import time
import urllib.error
from collections.abc import Callable
from typing import Any

from suite.case import case
from suite.kubelet import Pod, running
from suite.objects import FAST, PERIOD, PODS, Object
from suite.timing import until
from suite.workloads.assisted import WAKING, Assist
from suite.workloads.plain import Workload, as_written

TWO_PODS_IN_HALF_AN_HOUR = {"scaleUp": {"policies": [{"type": "Pods", "value": 2, "periodSeconds": 1800}]}}


def assisted(assist: Assist, name: str, **spec: Any) -> tuple[Workload, Object]:
    workload = Workload(assist.cluster, name)
    assist.queues[name] = 20
    created = workload.create(workload.manifest(**spec))
    assist.queues.await_reads(name)
    return workload, created


@case(WAKING, "long")
def a_jump_gets_its_pods_and_leaves_the_autoscaler_as_it_was(assist: Assist) -> None:
    workload, created = assisted(assist, "step", behavior={})
    assist.queues["step"] = 60
    workload.await_size(6)
    assert as_written(workload.await_tidy()) == as_written(created)
    workload.await_event("Assisted", "From 2 to 6: Flyball has woken the built-in controller, about ")
    assert assist.flyball.assist_total('attempts_total{result="scaled"}') >= 1
    assert assist.flyball.assist_total("gained_seconds_sum") > 3000

    explained = assist.cluster.execute("flyball", "explain", "hpa/step")
    assert "Flyball assists with a period of 3 s" in " ".join(explained.stdout.split()), explained


@case(WAKING, "long")
def the_window_keeps_the_pods_of_a_blip(assist: Assist) -> None:
    workload, _ = assisted(assist, "blip", behavior={})
    assist.queues["blip"] = 60
    workload.await_size(6)
    workload.await_tidy()
    assist.queues["blip"] = 20
    assist.cluster.api("PATCH", workload.path, {"spec": {"maxReplicas": 20}})
    until("a sync after the blip", lambda: "ScaleDownStabilized" in json.dumps(workload.hpa()["status"]))
    assert workload.size() == 6


def doubles_once_in_a_period(workload: Workload, jump: float) -> None:
    def is_at_maximum() -> bool:
        size = workload.size()
        seconds = time.time() - jump
        assert size <= 4 * 2 ** (seconds // PERIOD), f"{size} pods after {seconds:.1f} s"
        return size == 16

    until(f"the maximum of {workload.name}", is_at_maximum)
    workload.await_tidy()


@case(WAKING, "long")
def without_behavior_there_is_one_step_in_a_period(assist: Assist) -> None:
    workload, _ = assisted(assist, "plain")
    # Just before the next look, so that a second step would come before the period ends.
    time.sleep(PERIOD - 1)
    assist.queues["plain"] = 400
    jump = time.time()
    doubles_once_in_a_period(workload, jump)


@case(WAKING, "long")
def with_a_value_target_only_the_first_step_comes_early(assist: Assist) -> None:
    workload = Workload(assist.cluster, "value")

    def start_pods() -> None:
        for pod in assist.cluster.api("GET", f"{PODS}?labelSelector=app=value&fieldSelector=status.phase=Pending")[
            "items"
        ]:
            Pod(assist.cluster, pod).report(running())

    start_pods()
    assist.queues["value"] = 10
    unlimited = {"scaleUp": {"policies": [{"type": "Pods", "value": 100, "periodSeconds": 1}]}}
    workload.create(workload.manifest({"type": "Value", "value": "10"}, behavior=unlimited))
    assist.queues.await_reads("value")

    assist.queues["value"] = 20
    workload.await_size(4)

    for _ in range(4):
        start_pods()
        assist.queues.await_reads("value")
    assert workload.size() == 4

    assist.queues["value"] = 10
    workload.await_tidy()


@case(WAKING, "long")
def a_steady_load_causes_no_write(assist: Assist) -> None:
    workload, _ = assisted(assist, "steady")
    before = workload.hpa()
    assist.queues["steady"] = 21
    assist.queues.await_reads("steady", 5)
    assert workload.hpa() == before


@case(WAKING, "long")
def a_window_causes_no_wake(assist: Assist) -> None:
    workload, _ = assisted(assist, "window", behavior={"scaleUp": {"stabilizationWindowSeconds": 300}})
    assist.queues["window"] = 200
    assist.queues.await_reads("window", 5)
    assert (workload.size(), workload.hpa()["metadata"]["generation"]) == (2, 1)


@case(WAKING, "long")
def a_policy_holds_and_causes_no_second_wake(assist: Assist) -> None:
    workload, _ = assisted(assist, "policy", behavior=TWO_PODS_IN_HALF_AN_HOUR)
    assist.queues["policy"] = 200
    workload.await_size(4)
    assist.queues.await_reads("policy", 5)
    assert (workload.size(), workload.hpa()["metadata"]["generation"]) == (4, 3)


@case(WAKING, "long")
def wakes_that_an_unseen_step_makes_useless_back_off(assist: Assist) -> None:
    workload = Workload(assist.cluster, "unseen")
    assist.queues["unseen"] = 200
    workload.create(workload.manifest(behavior=TWO_PODS_IN_HALF_AN_HOUR))
    workload.await_size(4)

    begin = time.time()
    assist.queues.await_reads("unseen", 10)
    # Wakes are at least 6, 12, 24 ... seconds apart, and each is two changes.
    wakes = sum(time.time() - begin >= 6 * (2**count - 1) for count in range(8))
    assert 1 <= workload.hpa()["metadata"]["generation"] - 1 <= 2 * wakes
    assert workload.size() == 4
    assert assist.flyball.assist_total('attempts_total{result="useless"}') >= 1


def applies_without_conflict(assist: Assist, name: str, apply: Callable[[Object], None]) -> None:
    workload = Workload(assist.cluster, name)
    assist.queues[name] = 20
    apply(workload.manifest())

    before = workload.hpa()
    assist.queues.await_reads(name)
    assist.queues[name] = 30
    workload.await_size(3)
    assert as_written(workload.await_tidy()) == as_written(before)

    changed = workload.manifest({"type": "AverageValue", "averageValue": "12"})
    apply(changed)
    assert workload.hpa()["spec"]["metrics"] == changed["spec"]["metrics"]


@case(WAKING, "long")
def kubectl_can_apply_other_metrics_afterwards(assist: Assist) -> None:
    def apply(manifest: Object) -> None:
        assist.cluster.tool("kubectl", "apply", "--server-side", "-f-", text=json.dumps(manifest))

    applies_without_conflict(assist, "applied", apply)


@case(WAKING, "long")
def helm_can_apply_other_metrics_afterwards(assist: Assist) -> None:
    chart = assist.cluster.folder / "shop"
    (chart / "templates").mkdir(parents=True)
    (chart / "Chart.yaml").write_text("{apiVersion: v2, name: shop, version: 1.0.0}")

    def apply(manifest: Object) -> None:
        (chart / "templates/hpa.yaml").write_text(json.dumps(manifest))
        assist.cluster.tool("helm", "upgrade", "--install", "--server-side=true", "shop", chart)

    applies_without_conflict(assist, "charted", apply)


@case(WAKING, "long")
def under_argo_cd_the_mark_is_a_tolerance_or_needs_an_opt_in(assist: Assist) -> None:
    def tracked(name: str, **spec: Any) -> tuple[Workload, Object]:
        workload = Workload(assist.cluster, name)
        assist.queues[name] = 20
        manifest = workload.manifest(**spec)
        manifest["metadata"]["annotations"] = FAST | {"argocd.argoproj.io/tracking-id": "shop"}
        return workload, workload.create(manifest)

    (hidden, created) = tracked("hidden", behavior={})
    (visible, _) = tracked("visible")
    assist.queues.await_reads("hidden")
    assist.queues.update(hidden=60, visible=40)
    hidden.await_size(6)
    assert as_written(hidden.await_tidy()) == as_written(created)
    visible.await_event("AssistLimited", "ignoreDifferences")
    assert visible.hpa()["metadata"]["generation"] == 1

    opt_in = {"autoscaling.flyball.dev/argocd-ignores-mark": "true"}
    assist.cluster.api("PATCH", visible.path, {"metadata": {"annotations": opt_in}})
    visible.await_size(4)

    def is_allowed(**rules: object) -> bool:
        return may_patch(assist, hidden.path, {"spec": {"behavior": {"scaleDown": rules}}})

    assert is_allowed(tolerance="100006003n")
    assert not any(is_allowed(tolerance=other) for other in ("0.5", "5000006003n"))
    assert not is_allowed(selectPolicy="Disabled") and not is_allowed(stabilizationWindowSeconds=0)
    assert not is_allowed(policies=[{"type": "Pods", "value": 1, "periodSeconds": 1}])


def may_patch(assist: Assist, path: str, patch: Object) -> bool:
    """Whether the API server would accept a patch from Flyball's account."""
    try:
        assist.cluster.api("PATCH", f"{path}?dryRun=All", patch, assist.token)
    except urllib.error.HTTPError as error:
        text = error.read().decode()
        assert error.code == 403 or "Flyball may" in text, text
        return False
    return True


@case(WAKING, "long")
def the_account_may_set_the_mark_and_change_nothing_else(assist: Assist) -> None:
    workload = Workload(assist.cluster, "guarded")
    name = {"name": "hits"}
    target = {"type": "AverageValue", "averageValue": "10"}
    described = {"apiVersion": "v1", "kind": "Service", "name": "web"}
    sources: dict[str, Object] = {
        "external": {"metric": name},
        "object": {"metric": name, "describedObject": described},
        "pods": {"metric": name},
        "resource": {"name": "cpu"},
        "containerResource": {"name": "cpu", "container": "app"},
    }

    def metrics(changed: str = "", source: Object | None = None, **fields: object) -> Object:
        return {
            "metrics": [
                {"type": kind[0].upper() + kind[1:], kind: {**one, "target": target}}
                | ({kind: {**one, **(source or {}), "target": target | fields}} if kind == changed else {})
                for kind, one in sources.items()
            ]
        }

    def is_allowed(patch: Object, path: str = workload.path) -> bool:
        return may_patch(assist, path, patch)

    workload.create(workload.manifest(**metrics()) | {"metadata": {"name": "guarded"}})
    until("the admission policy", lambda: not is_allowed({"spec": {"maxReplicas": 9}}))
    for kind, source in sources.items():
        field, mark, other = (
            ("averageUtilization", 6003, 7) if kind in ("external", "object") else ("value", "6003", "7")
        )
        renamed: Object = {"metric": {"name": "other"}} if "metric" in source else {"name": "memory"}
        assert is_allowed({"spec": metrics(kind, None, **{field: mark})}), kind
        for spec in (metrics(kind, None, **{field: other}), metrics(kind, averageValue="1"), metrics(kind, renamed)):
            assert not is_allowed({"spec": spec}), spec

    owner = {"apiVersion": "v1", "kind": "Pod", "name": "web", "uid": "1"}
    patches: list[Object] = [
        {"spec": {"minReplicas": 3}},
        {"spec": {"behavior": {}}},
        {"spec": {"scaleTargetRef": {"name": "other"}}},
        {"spec": {"metrics": metrics()["metrics"][1:]}},
        {"metadata": {"labels": {"a": "b"}}},
        {"metadata": {"annotations": {"a": "b"}}},
        {"metadata": {"finalizers": ["example.com/keep"]}},
        {"metadata": {"ownerReferences": [owner]}},
    ]

    for patch in patches:
        assert not is_allowed(patch), patch
    assert not is_allowed({"spec": {"maxReplicas": 9}}, workload.path.replace("/v2/", "/v1/"))
    for path in (workload.path + "/status", f"{workload.deployment}/guarded/scale"):
        try:
            assist.cluster.api("PUT", path, assist.cluster.api("GET", path), assist.token)
        except urllib.error.HTTPError as error:
            assert error.code == 403, error
        else:
            raise AssertionError(f"the account may write {path}")
