"""Ways in which Flyball and Argo CD could leave a workload worse off than the built-in controller alone."""

import time

from suite.case import case
from suite.neighbours.argo_cd import ARGO_CD, Repository, self_healing
from suite.objects import ASSISTED, NATIVE
from suite.workloads.apps import APPS, App, Mode


@case(APPS, "ci", neighbours=[ARGO_CD], mode=["write", "twin"], follows_advice=[True])
@case(APPS, "long", neighbours=[ARGO_CD], mode=["write", "twin"], follows_advice=[False])
def argo_cd_resets_replicas(app: App, mode: Mode, follows_advice: bool) -> None:
    """Git has 2 replicas, and the load rises from 8 pods to 12. Flyball warns of a reset, and assist mode stops."""
    repository = Repository(app.cluster.folder / app.namespace)
    repository.commit({"deployment.json": app.manifest(2)})

    managers = ["kube-controller-manager", "flyball"] if follows_advice else ["kube-controller-manager"]
    repository.deploy(app.cluster, app.namespace, **self_healing(*managers))
    app.await_pods(2, patience=300)

    is_twin = mode == "twin"
    app.metric = lambda: 80
    app.autoscale(NATIVE, {} if is_twin else ASSISTED)
    app.await_pods(8)

    with app.flyball(mode):
        app.await_built_in_sync()
        if is_twin:
            assert "managedFieldsManagers" in app.cluster.run(
                "flyball", "adopt", app.name, f"-n={app.namespace}", code=6
            )
            app.adopt("--force")
        before = len(app.replicas)
        app.metric = lambda: 120
        time.sleep(100)

    resets = app.replicas[before:].count(2)
    assert ("ScaleUndone" in app.warnings()) == (resets > 0)
    if follows_advice:
        assert app.replicas[before:] == [12]
    else:
        assert is_twin or resets <= 1
