"""Managed scale-down alongside the real built-in controller, with the chart's arguments, permissions and admission
policies. A case with `alone` runs without Flyball, and shows what Kubernetes does by itself."""

import itertools
import time

from suite.case import case
from suite.neighbours.argo_cd import APPLICATIONS, ARGO_CD, Repository, started
from suite.objects import BUILT_IN, FLYBALL, Object
from suite.timing import until
from suite.workloads.apps import APPS, App
from suite.workloads.managed import WINDOW, autoscaled, handed_over, managed_hpa, managing

QUIET_SECONDS = 60
"""How long a case watches that nothing else follows the expected scale."""


@case(APPS, "ci")
def idle_pods_go_and_busy_pods_stay(app: App) -> None:
    """A random choice would remove exactly the idle pods once in 924 times."""
    app.deploy(12)
    busy = sorted(app.ready)[::2]
    app.start_jobs(busy)

    with autoscaled(app, seconds=10):
        app.metric = lambda: 10
        until("a scale-down", lambda: len(app.ready) <= len(busy))
        app.await_built_in_sync()
        assert sorted(app.ready) == busy, "exactly the busy pods must stay"

        app.busy.clear()
        app.await_pods(1)


@case(APPS, "ci", seconds=[100], alone=[False])
@case(APPS, "long", seconds=[100], alone=[True])
@case(APPS, "long", seconds=[45], alone=[False, True])
def four_jobs(app: App, seconds: int, alone: bool) -> None:
    app.deploy(1)
    app.start_seconds = 4

    with autoscaled(app, alone):
        unfinished = app.work_off(jobs=4, seconds=seconds, patience=240)
        if alone and seconds > WINDOW:
            assert app.interrupted, "this situation does not need Flyball"
            return
        app.await_pods(1)

    assert not app.interrupted and not unfinished


@case(APPS, "long", alone=[False, True])
def a_rollout_is_stuck(app: App, alone: bool) -> None:
    """The load is constant. Kubernetes counts the surge pod, and so it scales up and down once in each window."""
    app.deploy(10, strategy={"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}})

    with autoscaled(app, alone):
        app.run("kubectl", "set", "image", "deployment/mail", "app=broken")
        time.sleep(3 * WINDOW)

    assert sum(after < before for before, after in itertools.pairwise(app.replicas)) <= 2


@case(APPS, "ci", alone=[False])
@case(APPS, "long", alone=[True])
def the_load_falls(app: App, alone: bool) -> None:
    with autoscaled(app.deploy(10), alone):
        app.metric = lambda: 40
        assert app.seconds_until_scaled() > WINDOW / 2
        time.sleep(1.5 * WINDOW)

    assert app.replicas == [10, 4]


@case(APPS, "long", alone=[False, True])
def a_schedule_opens_and_closes(app: App, alone: bool) -> None:
    with autoscaled(app.deploy(2), alone):
        app.schedule(replicas=9, seconds=100)
        time.sleep(95)
        assert app.replicas[-1] == (2 if alone else 9)
        app.await_pods(2)

    assert app.replicas == ([2] if alone else [2, 9, 2])


@case(APPS, "ci", alone=[False])
@case(APPS, "long", alone=[True])
def flyball_stops(app: App, alone: bool) -> None:
    """The workload still scales up, and keeps its pods until a new Flyball has waited for a whole window."""
    with autoscaled(app.deploy(2), alone):
        pass

    app.metric = lambda: 60
    app.await_pods(6)
    app.metric = lambda: 20
    time.sleep(110)
    app.await_pods(2 if alone else 6)
    assert app.replicas == ([2, 6, 2] if alone else [2, 6])

    if not alone:
        restart = time.monotonic()
        with managing(app):
            app.await_pods(2)
        assert time.monotonic() - restart >= WINDOW


@case(APPS, "ci")
def the_maximum_wins_over_busy_pods_and_a_schedule(app: App) -> None:
    with autoscaled(app.deploy(8)):
        app.start_jobs(app.ready)
        app.patch_hpa({"spec": {"maxReplicas": 5}})
        app.schedule(replicas=9, seconds=300)
        app.await_pods(5)
        time.sleep(90)

    assert app.replicas == [8, 5]


@case(APPS, "long", cause=["schedule", "load"])
def the_built_in_controller_repeats_an_old_number(app: App, cause: str) -> None:
    """While it waits for a value that needs 4 pods, Flyball wants 6. From 1.34 on, it still writes its 4."""
    # A wake only takes effect after the slow sync.
    is_woken = app.stage.minor >= 37 and cause == "load"

    def slow_read() -> int:
        if cause == "schedule":
            app.schedule(replicas=6, seconds=300)
        else:
            app.metric = lambda: 60

        if is_woken:
            time.sleep(12)
        else:
            until("the write of Flyball", lambda: 6 in app.replicas)
        return 40

    with autoscaled(app.deploy(2)):
        app.next_read[BUILT_IN] = slow_read
        until("the slow read", lambda: 40 in app.built_in_reads, patience=150)
        for _ in range(5):
            app.await_built_in_sync()

    if is_woken:
        assert app.replicas == [2, 4, 6]
    else:
        assert app.replicas == ([2, 6, 4, 6] if app.stage.minor >= 34 else [2, 6])
    assert "ScaleUndone" not in app.warnings()


@case(APPS, "long", has_conflict=[False, True])
def flyball_decides_again_after_a_conflict(app: App, has_conflict: bool) -> None:
    """It waits for a value that needs 1 pod, and there is no window. Meanwhile the built-in controller may scale up."""

    def slow_read() -> int:
        app.metric = lambda: 80 if has_conflict else 10
        app.await_built_in_sync()
        until("the write of the built-in controller", lambda: not has_conflict or 8 in app.replicas)
        return 10

    app.deploy(4)
    with handed_over(app, managed_hpa(app, seconds=0, annotations={})):
        time.sleep(30)
        app.next_read[FLYBALL] = slow_read
        app.await_pods(8 if has_conflict else 1)
        time.sleep(QUIET_SECONDS)

    assert app.replicas == ([4, 8] if has_conflict else [4, 1])


@case(APPS, "ci", neighbours=[ARGO_CD], has_replicas=[False])
@case(APPS, "long", neighbours=[ARGO_CD], has_replicas=[True])
def argo_cd_syncs_only_if_git_has_replicas(app: App, has_replicas: bool) -> None:
    deployment = app.manifest(1)
    if not has_replicas:
        del deployment["spec"]["replicas"]

    repository = Repository(app.cluster.folder / app.namespace)
    repository.commit({"deployment.json": deployment, "hpa.json": managed_hpa(app, seconds=20)})
    repository.deploy(app.cluster, app.namespace, syncPolicy={"automated": {"selfHeal": True}})
    app.await_pods(1, patience=300)

    def status() -> Object:
        return dict(app.cluster.api("GET", f"{APPLICATIONS}/{app.namespace}")["status"])

    with managing(app):
        first_sync = status()["operationState"]["startedAt"]
        app.metric = lambda: 50
        if has_replicas:
            until("another sync", lambda: started(status(), first_sync) != first_sync, patience=190)
            return

        app.await_pods(5)
        app.metric = lambda: 20
        app.await_pods(2)
        time.sleep(QUIET_SECONDS)

    until("a healthy application", lambda: status()["health"]["status"] == "Healthy")
    assert app.replicas == [1, 5, 2]
    assert status()["operationState"]["startedAt"] == first_sync
    assert status()["sync"]["status"] == "Synced"
