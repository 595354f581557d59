"""An adapter is away for seconds, as when the nodes are upgraded. That is no quota, so short periods soon return."""

import time

from suite.case import case
from suite.objects import FAST, MANAGED, NATIVE
from suite.workloads.apps import APPS, App
from suite.workloads.managed import managing
from suite.workloads.shared_adapter import SCALE_DOWN_DISABLED, team_of


def restart_adapter(team: list[App]) -> None:
    for one in team:
        one.metric = lambda: None
    time.sleep(5)
    for one in team:
        one.metric = lambda: 10


@case(APPS, "long")
def periods_return_after_the_second_restart(app: App) -> None:
    team = team_of(app, 4)
    for one in team:
        one.deploy(1).autoscale(NATIVE, {"annotations": FAST | MANAGED}, behavior=SCALE_DOWN_DISABLED)

    with managing(app):
        time.sleep(30)
        restart_adapter(team)
        time.sleep(120)
        restart_adapter(team)

        time.sleep(90)
        before = sum(one.flyball_reads for one in team)
        time.sleep(60)
        reads = sum(one.flyball_reads for one in team) - before

    print(f"{reads} of 80 reads, from 90 to 150 s after the second restart")
    assert reads >= 40
