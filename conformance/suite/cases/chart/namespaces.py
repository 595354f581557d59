"""In `replace`, `watchNamespace` takes the controller away from all other namespaces. Helm refuses that, unless a value names them."""

import re

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release
from suite.kubelet import Kubelet
from suite.manual import REPLACE, install_command
from suite.metrics import Queues
from suite.workloads.plain import Workload

REFUSAL = "no controller would scale the HPAs in these namespaces"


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

    def upgrade(flags: str = "", succeeds: bool = True, **values: object) -> str:
        cluster.write_own_values(replicaCount=1, extraArgs=LONG_LEASE, **values)
        return cluster.shell(f"{install_command(REPLACE)} {flags}", succeeds=succeeds)

    assert "Flyball scales every autoscaler." in upgrade()

    assert f"{REFUSAL}: payroll." in upgrade(succeeds=False, watchNamespace="shop,mail", checkDependents=False)
    upgrade("--set replace.abandonNamespaces=payroll", watchNamespace="shop,mail")

    # That consent must not outlast the return of its namespace.
    assert "Remove it from that value" in upgrade("--reuse-values", succeeds=False, watchNamespace="")
    upgrade(watchNamespace="")

    refusal = upgrade(succeeds=False, watchNamespace="shop")
    assert f"{REFUSAL}: mail, payroll." in refusal, refusal
    [consent] = re.findall(r"add `(.*?)`", refusal)
    notes = upgrade(consent, watchNamespace="shop")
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
