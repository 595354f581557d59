"""Ways in which a twin could leave a workload worse off than the built-in controller alone."""

import json
import time

from suite.case import case
from suite.chart import CHART, Release
from suite.objects import TWIN
from suite.timing import until
from suite.workloads.apps import APPS, App


@case(APPS, "long")
def helm_strands_twins(app: App) -> None:
    """The steps of the manual: a shadow, an upgrade to twins, and `adopt`. Then Helm goes back to the shadow."""
    release = Release(app.cluster, "flyball-steps", app.namespace)
    app.stage.kubelet.run(release.run_hook, app.namespace)

    values = f"--set=image.repository=flyball,crds.install=false,watchNamespace={app.namespace}"
    app.deploy(2).autoscale()
    release.helm("install", CHART, values)
    release.helm("upgrade", CHART, "--reuse-values", "--set=mode=twin")

    with app.flyball("twin"):
        app.adopt()
        assert "flyball adopt --to native" in release.helm("upgrade", CHART, f"{values},mode=shadow", code=1)

        release.helm("rollback")
        assert [hook.process.returncode for hook in release.containers] == [0, 0], "both hooks must succeed"

    with app.flyball("shadow"):
        app.metric = lambda: 80
        app.await_pods(8)


@case(APPS, "long")
def an_outdated_twin_takes_over(app: App) -> None:
    """The HPA comes back with a higher maximum. Later a user deletes it to keep the replica count."""
    app.deploy(2).autoscale(maxReplicas=5)

    with app.flyball("twin"):
        app.adopt()
        app.autoscale(maxReplicas=20)
        app.metric = lambda: 120
        app.await_pods(12)

        app.cluster.api("DELETE", f"{app.autoscalers()}/mail")
        time.sleep(40)
        assert app.replicas[-1] == 12
        report = " ".join(app.cluster.run("flyball", "doctor", f"-n={app.namespace}", code=5).split())
        assert "no scale-down: outdated twin" in report, report

        app.adopt()
        app.await_pods(5)


@case(APPS, "long")
def the_hpa_returns_in_the_second_of_the_handover(app: App) -> None:
    """Timestamps have whole seconds, so they don't show that the HPA is newer than the twin."""
    app.deploy(2).autoscale(maxReplicas=5)
    with app.flyball("twin"):
        app.adopt()

    hpa = app.cluster.api("POST", app.autoscalers(), app.autoscaler(maxReplicas=20))
    twin = f"{app.autoscalers(TWIN)}/mail"

    # The API server ignores a change of only the times.
    same_time = {"manager": "handover", "time": hpa["metadata"]["creationTimestamp"]}
    writes = [entry | same_time for entry in app.cluster.api("GET", twin)["metadata"]["managedFields"]]
    app.cluster.api("PATCH", twin, {"metadata": {"managedFields": writes}})

    with app.flyball("twin"):
        app.metric = lambda: 120
        app.await_pods(12)

        app.cluster.api("DELETE", f"{app.autoscalers()}/mail")
        time.sleep(40)

    assert app.replicas[-1] == 12


@case(APPS, "ci")
def a_twin_with_a_tolerance_cannot_return(app: App) -> None:
    app.deploy(2).autoscale(TWIN, behavior={"scaleUp": {"tolerance": "0.05"}})

    with app.flyball("twin"):
        until("the first sync", lambda: "AbleToScale" in json.dumps(app.cluster.api("GET", app.autoscalers(TWIN))))
        said = app.adopt("--to=native")

    assert ("tolerance" in said) == (app.stage.minor < 35), said
