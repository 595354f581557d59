"""Runs all printed commands in their order, then deploys once more, and judges the load that the pods serve."""

import json
import time
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.neighbours.keda import KEDA
from suite.workloads.incidents import INCIDENTS, Incident
from suite.workloads.services import Scene

SETTLING = 60
"""The seconds until the HPA has done what it can."""
WATCHED = 90
"""The seconds for which the result of the commands is watched."""


def explain(it: Incident, flags: str = "") -> str:
    return it.scene.shell(f"flyball explain deploy/{it.name} -n {it.namespace} {flags}").stdout


def lowest_served(it: Incident) -> float:
    lowest = it.served()
    end = time.monotonic() + WATCHED
    while time.monotonic() < end:
        time.sleep(1)
        lowest = min(lowest, it.served())
    return lowest


def judge(it: Incident, plant: Callable[[Incident], None]) -> None:
    plant(it)
    time.sleep(SETTLING)

    before = it.served()
    answer = explain(it)
    steps = json.loads(explain(it, "-o json"))[0]["next"]
    steps = [step for step in steps if step["id"] != "set-safer-rule"]
    print(f"{plant.__name__}:\n{answer}")
    assert "No symptom found" not in answer
    assert it.words in " ".join(answer.split()), it.words
    assert not it.is_problem or it.scene.shell(f"flyball doctor -n {it.namespace}").returncode == 5

    for command in (step["command"] for step in steps if step.get("command", "").startswith("kubectl")):
        it.scene.cluster.shell(command)
    lowest = lowest_served(it)

    print(f"{plant.__name__}: served {before:.0%} before, at least {lowest:.0%} then, and {it.served():.0%} at last")
    assert lowest >= before
    assert it.served() >= it.served_at_last
    assert it.is_unharmed()

    it.deploy_again(" ".join(answer.split()))
    it.wait("the next deploy", lambda: it.has_only("good:last"))
    assert it.served() >= it.served_at_last


@case(Setup(cpu="much"), "long", neighbours=[KEDA])
def the_commands_keep_the_served_load_and_the_next_deploy_arrives(
    cluster: Cluster, *, incidents: str = "", seed: int = 1
) -> None:
    """`incidents` has parts of their names, with commas between them."""
    chosen = [plant for plant in INCIDENTS if any(part in plant.__name__ for part in incidents.split(","))]
    scene = Scene(cluster, has_quotas=True)

    def failure(plant: Callable[[Incident], None]) -> str:
        try:
            judge(Incident(scene, f"{seed} {plant.__name__}"), plant)
        except AssertionError:
            return f"seed {seed}, {plant.__name__}: {traceback.format_exc()}"
        return ""

    with ThreadPoolExecutor(len(chosen)) as pool:
        failures = "".join(pool.map(failure, chosen))
    assert not failures, failures
