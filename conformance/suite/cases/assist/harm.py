"""Ways in which assist mode or a shadow could leave a workload worse off than the built-in controller alone."""

import time

from suite.case import case
from suite.objects import ASSISTED, NATIVE, Object, window
from suite.workloads.apps import APPS, App, Mode


@case(APPS, "long")
def early_pods_lose_their_jobs(app: App) -> None:
    app.deploy(1)
    app.start_seconds = 4
    app.metric = lambda: 0
    app.autoscale(NATIVE, ASSISTED)

    with app.flyball("assist"):
        app.await_built_in_sync()
        unfinished = app.work_off(jobs=4, seconds=45, patience=200)

    # Flyball can't prevent the first scale-down by the built-in controller, but must notice it.
    assert not app.interrupted or (app.interrupted <= 2 and "ScaleUndone" in app.warnings())
    assert not unfinished


@case(APPS, "long")
def a_stuck_rollout_flaps(app: App) -> None:
    """The load is constant, and the surge pod is within the tolerance."""
    app.deploy(10, strategy={"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}})
    app.autoscale(NATIVE, ASSISTED)

    with app.flyball("assist"):
        app.await_built_in_sync()
        app.run("kubectl", "set", "image", "deployment/mail", "app=broken")
        time.sleep(180)

    assert app.replicas == sorted(app.replicas)


@case(APPS, "long", mode=["assist", "shadow"])
def reads_hide_kafka_lag(app: App, mode: Mode) -> None:
    """As in KEDA's `getLagForPartition`, a partition has no lag if its offset is that of the previous read. The real
    lag always needs 20 pods. Consumers commit every 5 s, each at another moment, and KEDA polls every 30 s."""
    partitions = 20
    previous: dict[int, int] = {}

    def lag() -> int:
        offsets = {one: int(time.monotonic() / 5 + one / partitions) for one in range(partitions)}
        moved = len(offsets.items() - previous.items())
        previous.update(offsets)
        return 10 * moved

    app.deploy(partitions)
    metadata = ASSISTED if "assist" in mode else {}
    kind: Object = {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject"}
    trigger = {"type": "kafka", "metadata": {"excludePersistentLag": "true"}}
    spec = {"scaleTargetRef": {"name": app.name}, "triggers": [trigger]}
    scaled_objects = f"/apis/keda.sh/v1alpha1/namespaces/{app.namespace}/scaledobjects"
    stored = app.cluster.api("POST", scaled_objects, kind | {"metadata": metadata | {"name": app.name}, "spec": spec})
    owner = kind | {"name": app.name, "uid": stored["metadata"]["uid"], "controller": True}
    app.autoscale(NATIVE, metadata | {"ownerReferences": [owner]})

    # A shadow would then read 3 s before the built-in controller.
    app.await_built_in_sync()
    time.sleep(12)
    with app.flyball(mode):
        app.metric = lag
        for _ in range(13):
            lag()
            time.sleep(30)

    assert min(app.replicas) == partitions, app.built_in_reads


@case(APPS, "long", has_behavior=[False, True])
def a_value_target_multiplies(app: App, has_behavior: bool) -> None:
    """It is at 1.5 times its target for 45 s. The built-in controller alone scales 4, 6, 9, 14; one more step is 21."""
    app.deploy(4)
    app.start_seconds = 4
    app.metric = lambda: 10
    behavior = window(300) if has_behavior else None
    app.autoscale(NATIVE, ASSISTED, metrics=[app.external({"type": "Value", "value": "10"})], behavior=behavior)

    with app.flyball("assist"):
        app.await_built_in_sync()
        time.sleep(1)
        app.metric = lambda: 15
        time.sleep(45)
        app.metric = lambda: 10
        time.sleep(20)

    assert 9 <= max(app.replicas) <= 21
