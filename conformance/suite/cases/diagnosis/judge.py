"""Judges the whole answer of `flyball explain` and `flyball doctor`. It plants causes on a real control plane, runs the
commands as a user would, applies the printed step if that is a change, and checks that the trouble ends."""

import json
import math
import os
import re
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.neighbours.keda import KEDA
from suite.timing import PATIENCE, until
from suite.workloads.causes import CAUSES, Truth
from suite.workloads.services import CHANGE, Scene, Service

LAST = "another-adapter-displaces-keda"
NAMED_MIN = 0.9
HEALTHY = "No problem found"
NO_PROBLEM = [HEALTHY, "Not known", "Risk", "Delayed"]
SCREEN_LINES = 24
SCREEN_COLUMNS = 100
HEALTHY_AT_ONCE = 40


def unwrapped(text: str) -> str:
    return " ".join(text.split())


class Planted:
    """A planted cause, and what was wrong with the answers."""

    def __init__(self, scene: Scene, name: str, seed: int) -> None:
        self.name = name
        self.service = Service(scene, f"{seed} {name}")
        self.errors: list[str] = []
        self.first_paragraph = ""
        self.has_applied = False
        try:
            self.truth = CAUSES[name](self.service)
        except (AssertionError, OSError) as error:
            self.truth = Truth("fault", name)
            self.errors.append(f"it could not be planted: {error}")

        self.subject = f"{'scaledobject' if 'keda' in name else 'hpa'}/{self.service.name}"

    def flyball(self, words: str) -> tuple[int, str]:
        done = self.service.scene.shell(f"flyball {words} -n {self.service.namespace}")
        return done.returncode, done.stdout

    def is_named(self) -> bool:
        """The facts don't count, because they have many words of any cause."""
        answer = re.sub(r"(?m)^  (?!Field:)\S.*\n( {13}.*\n)*", "", self.first_paragraph)
        return any(words in unwrapped(answer) for words in self.truth.words.split("|"))

    def heading(self, overview: str) -> str:
        """The state with which an overview lists the workload; empty if it doesn't."""
        rows = [line for line in overview.splitlines() if line.startswith(f"{self.service.namespace}/")]
        return re.split("  +", rows[0])[1] if rows else ""

    def judge(self, overview: str, bundles: Path | None) -> None:
        self.first_paragraph = self.flyball(f"explain {self.subject}")[1].split("\n\n")[0]
        if sum(math.ceil(len(line) / SCREEN_COLUMNS) for line in self.first_paragraph.splitlines()) > SCREEN_LINES:
            self.errors.append("the answer doesn't fit on a screen")

        self.judge_summaries(overview)
        if bundles:
            self.record(bundles)

        if self.truth.change:
            self.truth.change()
            # After some minutes, a pod that is still starting would rightly be a problem.
            end = time.monotonic() + 45
            while time.monotonic() < end:
                time.sleep(3)
                self.judge_summaries(self.flyball("explain --details")[1], is_changing=True)
        else:
            self.follow_step()

    def judge_summaries(self, overview: str, is_changing: bool = False) -> None:
        level = self.truth.level
        heading = self.heading(overview)
        code, doctor = self.flyball("doctor --details")

        calm = [HEALTHY, "Not known", "Delayed"] if is_changing else [HEALTHY]
        if not heading or (heading in calm) != (level == "healthy"):
            self.errors.append(f"the overview lists it under {heading!r}" + (f":\n{overview}" if is_changing else ""))

        codes = {"fault": [5], "warning": [0, 5], "delay": [0], "healthy": [0]}[level]
        if self.heading(doctor) == "Not known" and level != "fault":
            codes = [7]
        if code not in codes:
            self.errors.append(f"doctor exits with {code}: " + unwrapped(doctor))

        states = {heading, self.heading(doctor)}
        agree = len(states) == 1 or states.issubset(self.truth.alternating_states)
        if not is_changing and not agree:
            self.errors.append(f"doctor lists it under {self.heading(doctor)!r}, the overview under {heading!r}")
        if not is_changing and (code == 5) != (heading not in NO_PROBLEM):
            self.errors.append(f"doctor exits with {code}, but the overview lists it under {heading!r}")

    def follow_step(self) -> None:
        steps = self.first_paragraph.split("Next:")[1:]
        changing = [one for one in steps if any(CHANGE.match(line.strip()) for line in one.splitlines())]
        reading = all("kubectl" in one for one in steps[: steps.index(changing[0])]) if changing else False
        step = changing[0] if reading else [*steps, ""][0]
        commands = [line.strip() for line in step.splitlines() if CHANGE.match(line.strip())]
        cured = self.truth.cured
        if not step and self.truth.level != "healthy":
            self.errors.append("there is no next step")
        if not commands:
            return

        self.has_applied = True
        done = self.service.scene.shell(commands[0])
        try:
            assert done.returncode == 0, done.stderr
            if relief := re.search(r"For now, .* keeps (\d+) pod", unwrapped(step)):
                self.service.wait("the added pods", lambda: len(self.service.pods()) >= int(relief[1]))
                return

            assert cured, "no change of the cluster's objects can end this trouble"
            promised = re.search(r"gives (\d+) replica", unwrapped(step))
            if promised:
                self.service.wait("the promised replicas", self.service.has(int(promised[1])))
            self.service.wait("the end of the trouble", cured)
            self.service.wait("doctor finds no problem", lambda: self.flyball("doctor")[0] in (0, 7))
        except AssertionError as error:
            self.errors.append(f"the step doesn't help: {error}")

    def record(self, folder: Path) -> None:
        bundle = self.flyball(f"bundle {self.subject} -o json")[1]
        items = [json.dumps(item, separators=(",", ":")) for item in json.loads(bundle)["items"]]
        text = f"# {self.truth.level}: {self.truth.in_bundle or self.truth.words}\n" + "\n---\n".join(items) + "\n"
        (folder / f"{self.name}.yaml").write_text(text)

    def __str__(self) -> str:
        verdict = "FAILED" if self.errors else "ok" if self.is_named() else "thin"
        return "\n".join(
            [f"{verdict:7}{self.name}", self.first_paragraph.rstrip(), *(f"  ! {one}" for one in self.errors), ""]
        )


def play(scene: Scene, names: list[str], plant: Callable[[str], Planted], bundles: Path | None) -> list[Planted]:
    """The cases mostly wait, so they run side by side."""
    with ThreadPoolExecutor(len(names)) as pool:
        cases = list(pool.map(plant, names))
        overview = scene.shell("flyball explain -A --details").stdout
        list(pool.map(lambda case: case.judge(overview, bundles), cases))

    print(*cases, sep="\n")
    return cases


@case(Setup(release="1.37", cpu="much"), "long", neighbours=[KEDA])
def planted_causes_are_found(cluster: Cluster, *, causes: str = "", seed: int = 1, record: str = "") -> None:
    """`causes` has parts of their names, with commas between them. `record` is a folder for the bundles."""
    names = [name for name in CAUSES if any(part in name for part in causes.split(","))]
    assert names, "the causes are:\n" + "\n".join(CAUSES)

    print(f"seed {seed}")

    scene = Scene(cluster, has_quotas=True)
    bundles = Path(os.environ["XTASK_STARTED_IN"], record) if record else None
    cases = []
    for part in filter(None, [[name for name in names if name != LAST], [name for name in names if name == LAST]]):
        cases += play(scene, part, lambda name: Planted(scene, name, seed), bundles)

    failed = sum(bool(case.errors) for case in cases)
    named = sum(case.is_named() for case in cases)
    applied = sum(case.has_applied for case in cases)
    print(f"{len(cases)} cases, {failed} failed, {named} named in the first paragraph, {applied} steps applied")
    assert not failed and named >= NAMED_MIN * len(cases)


def verdicts(output: str) -> dict[str, tuple[str, list[str], list[str]]]:
    """The state of each autoscaler, and the ids of its answer and its steps."""
    return {
        one["autoscaler"]: (one["state"], one["answer"]["ids"], [step["id"] for step in one["next"]])
        for one in json.loads(output)
    }


def await_agreement(scene: Scene, cases: list[Planted]) -> None:
    """Some causes change between two commands, so each must agree in one round."""
    assert not any(planted.errors for planted in cases), [planted.errors for planted in cases]

    def agree() -> bool:
        of_cluster = verdicts(scene.shell("flyball explain -A -o json").stdout)
        for planted in list(cases):
            named = verdicts(planted.flyball(f"explain {planted.subject} -o json")[1])
            of_namespace = verdicts(planted.flyball("explain -o json")[1])

            if named and all(named[key] == of_namespace.get(key) == of_cluster.get(key) for key in named):
                cases.remove(planted)
            else:
                print(planted.name, named, of_namespace, [of_cluster.get(key) for key in named])
        return not cases

    until("the same verdicts", agree, 2 * PATIENCE)


@case(Setup(cpu="much"), "long", neighbours=[KEDA])
def a_verdict_is_the_same_alone_and_among_many(cluster: Cluster, *, healthy: int = 200, seed: int = 1) -> None:
    scene = Scene(cluster, has_quotas=True)

    def add_healthy(number: int) -> None:
        service = Service(scene, f"{seed} healthy {number}")
        service.initial = service.need = 1
        service.deploy().autoscale()

    with ThreadPoolExecutor(HEALTHY_AT_ONCE) as pool:
        list(pool.map(add_healthy, range(healthy)))

    for names in ([name for name in CAUSES if name != LAST], [LAST]):
        with ThreadPoolExecutor(len(names)) as pool:
            await_agreement(scene, list(pool.map(lambda name: Planted(scene, name, seed), names)))
