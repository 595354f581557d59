"""Each user builds the image, so a first install often can't pull it. The commands are those of the manual."""

import json
from pathlib import Path

from suite.case import Setup, case
from suite.chart import MISSING_IMAGE, Release, prepare_release, served_apis
from suite.manual import COMPARE, LEAVE_REPLACE, MANAGE, REPLACE, SERVE, WAKE, WORKERS, block, install_command
from suite.objects import TWIN, TWINS
from suite.timing import until
from suite.workloads.plain import Workload

INSTALLS = Setup(prepare_release, sharing="in turn")
INVALID_RULE = "--set podMetrics.rules.default=false,podMetrics.rules.custom[0].seriesQuery=sessions"


def fail_to_pull(release: Release, goal: str, flags: str = "") -> None:
    command = f"{install_command(goal)} --set image.repository={MISSING_IMAGE} --timeout 5s {flags}"
    output = release.cluster.shell(command, succeeds=False)
    assert "not ready" in output or "deadline exceeded" in output, output


@case(INSTALLS, "ci", goal=[COMPARE])
@case(INSTALLS, "long", goal=[WAKE], releases=["1.37"])
def it_can_be_uninstalled(release: Release, goal: str) -> None:
    """No autoscaler depends on Flyball with these goals."""
    fail_to_pull(release, goal)
    release.helm("uninstall", "--timeout=60s")


@case(INSTALLS, "ci")
def it_registers_no_api_until_it_is_corrected(release: Release) -> None:
    """The second attempt is an upgrade."""
    for _ in range(2):
        fail_to_pull(release, SERVE)
        assert not served_apis(release.cluster)

    release.cluster.shell(install_command(SERVE))
    assert served_apis(release.cluster)
    release.helm("uninstall")


@case(INSTALLS, "ci")
def an_invalid_rule_registers_no_api(release: Release) -> None:
    release.cluster.shell(f"{install_command(SERVE)} {INVALID_RULE}", succeeds=False)

    assert "rules[0]: it has no metricsQuery" in release.hook_log("flyball-start")
    assert not served_apis(release.cluster)
    release.helm("uninstall")


@case(INSTALLS, "long", goal=[MANAGE, WORKERS, SERVE, REPLACE])
def the_manual_has_a_way_out_if_a_check_needs_the_image(release: Release, goal: str) -> None:
    fail_to_pull(release, goal, "--rollback-on-failure")
    assert not served_apis(release.cluster)

    release.cluster.shell(block("upgrade.md", "An install fails"))
    release.cluster.shell(install_command(goal))
    if goal == REPLACE:
        release.cluster.shell(f"{install_command(goal)} {LEAVE_REPLACE}")
    release.helm("uninstall")


@case(INSTALLS, "long")
def a_failed_change_of_the_goal_can_be_undone(release: Release) -> None:
    """After two attempts, a rollback leads to the first of them."""
    release.cluster.shell(install_command(COMPARE))
    for _ in range(2):
        release.cluster.shell(f"{install_command(SERVE)} {INVALID_RULE}", succeeds=False)

    release.helm("rollback", code=1)
    assert not served_apis(release.cluster)

    # As in "A rollback stops".
    release.helm("rollback", 1, "--no-hooks")
    release.helm("uninstall")


@case(INSTALLS, "long", releases=["1.37"])
def a_reader_can_go_from_goal_to_goal(release: Release) -> None:
    for goal in (COMPARE, WAKE, MANAGE, WORKERS, SERVE, COMPARE):
        release.cluster.shell(install_command(goal))
        assert bool(served_apis(release.cluster)) == (goal == SERVE)

    release.helm("uninstall")


@case(INSTALLS, "ci")
def comparing_writes_no_autoscaler(release: Release) -> None:
    """The twin could be that of another release."""
    cluster = release.cluster
    native = Workload(cluster, "native")
    native.create(native.manifest())

    cluster.shell(install_command(COMPARE))
    twin = Workload(cluster, "twin").manifest() | {"apiVersion": TWIN}
    until("the twin", lambda: cluster.api("POST", TWINS, twin))
    release.helm("uninstall")

    # The last line may be incomplete.
    lines = Path(cluster.state["audit_log"]).read_text().splitlines()[:-1]
    requests = [json.loads(line) for line in lines if "/horizontalpodautoscalers" in line]
    verbs = {one["verb"] for one in requests if one["user"].get("username", "").startswith(release.user)}
    assert verbs and verbs <= {"get", "list", "watch"}, verbs

    cluster.api("DELETE", native.path)
    cluster.api("DELETE", f"{TWINS}/twin")
