"""A second goal of the manual keeps the first, or Helm says how to have both."""

import re

from suite.case import Setup, case
from suite.chart import Release, prepare_release, served_apis
from suite.manual import MANAGE, SERVE, WAKE, WORKERS, install_command
from suite.objects import MANAGED
from suite.workloads.plain import Workload

INSTALLS = Setup(prepare_release, sharing="in turn")


def keeps_busy_workers(release: Release) -> bool:
    arguments = release.deployment()["spec"]["template"]["spec"]["containers"][0]["args"]
    return {"--pod-metrics", "--manage-scale-down"} <= set(arguments)


@case(INSTALLS, "long", goal=[MANAGE])
@case(INSTALLS, "long", goal=[WAKE], releases=["1.37"])
def reacting_sooner_keeps_busy_workers_in_either_order(release: Release, goal: str) -> None:
    release.cluster.shell(install_command(goal))
    for second in (WORKERS, goal):
        release.cluster.shell(install_command(second))
        assert keeps_busy_workers(release)

    release.helm("uninstall")


@case(INSTALLS, "long")
def the_advice_of_a_refusal_gives_both_goals(release: Release) -> None:
    cluster = release.cluster
    cluster.shell(install_command(WORKERS))
    mail = Workload(cluster, "mail")
    hpa = mail.manifest(behavior={"scaleDown": {"selectPolicy": "Disabled"}})
    mail.create(hpa | {"metadata": {"name": "mail", "annotations": MANAGED}})

    [flags] = re.findall(r"add `(.*?)`", cluster.shell(install_command(SERVE), succeeds=False))
    cluster.shell(f"{install_command(SERVE)} {flags}")
    assert keeps_busy_workers(release) and served_apis(cluster)

    cluster.shell("kubectl delete hpa mail")
    release.helm("uninstall")
