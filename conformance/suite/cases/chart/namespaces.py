"""In `replace`, `watchNamespace` takes the controller away from all other namespaces. Helm names them, and another release can take them."""

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release
from suite.kubelet import Kubelet
from suite.manual import REPLACE, install_command
from suite.metrics import Queues
from suite.workloads.plain import Workload

WARNING = "does not scale the HPAs in these namespaces"


@case(Setup(prepare_release), "long")
def helm_names_the_namespaces_that_a_second_release_has_to_take(release: Release) -> None:
    cluster = release.cluster
    queues = Queues(cluster)
    cluster.create_namespace("without-hpas")

    workloads = {}
    for name in ("shop", "payroll", "mail"):
        cluster.create_namespace(name)
        queues[name] = 20
        workloads[name] = Workload(cluster, name, name)
        workloads[name].create(workloads[name].manifest())

    def upgrade(**values: object) -> str:
        cluster.write_own_values(replicaCount=1, extraArgs=LONG_LEASE, **values)
        return cluster.run("bash", "-c", install_command(REPLACE))

    assert "Flyball scales every autoscaler." in upgrade()

    assert f"{WARNING}: payroll." in upgrade(watchNamespace="shop,mail")
    assert WARNING not in upgrade(watchNamespace="shop,mail")

    notes = upgrade(watchNamespace="shop")
    assert f"{WARNING}: mail." in notes, notes
    assert "Flyball scales every autoscaler in shop." in notes, notes

    second = Release(cluster, "second")
    cluster.create_namespace(second.namespace)
    Kubelet(cluster).run(second.run_pod, second.namespace)
    cluster.write_own_values(
        replicaCount=1,
        extraArgs=LONG_LEASE,
        watchNamespace="payroll,mail",
        crds={"install": False},
    )
    command = install_command(REPLACE).replace("--install flyball", "--install second")
    cluster.shell(command.replace("--namespace flyball", "--namespace second"))

    for name, workload in workloads.items():
        queues[name] = 40
        workload.await_size(4)

    for own, scale_ups in ((release, 1), (second, 2)):
        assert own.controllers()[-1].total(r'.*_reconciliations_total\{action="scale_up"') == scale_ups
