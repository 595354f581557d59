"""The decisions of the upstream HPA controller: from the oracle, or from a recording of it, which needs no build of Kubernetes."""

import gzip
import hashlib
import json
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import Any

Json = dict[str, Any]
Sync = Callable[[Json], Json]
"""Takes a step of the cluster, and gives the replicas and the status after its sync."""
Controller = Callable[[Json, int], AbstractContextManager[Sync]]
"""Takes a scenario without steps, and its length in seconds."""

FOLDER = Path(__file__).parents[2] / "fixtures/backtest/decisions"
HELP = "Use --oracle. For a test, add the case to record_decisions.py, and run `cargo xtask oracle record`."


def controller(oracle: str | None) -> Controller:
    """The oracle with this path, or without one its recordings."""
    return (lambda scenario, _: driven(oracle, scenario)) if oracle else recorded


@contextmanager
def driven(oracle: str, scenario: Json) -> Iterator[Sync]:
    with subprocess.Popen([oracle, "drive"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdin and process.stdout
        steps, answers = process.stdin, process.stdout
        print(json.dumps(scenario), file=steps)

        def sync(step: Json) -> Json:
            print(json.dumps(step), file=steps, flush=True)
            return dict(json.loads(answers.readline()))

        yield sync


def file_name(scenario: Json, seconds: int) -> str:
    return f"{scenario['name']}-{digest([scenario, seconds])[:8]}.jsonl.gz"


def digest(inputs: list[Any]) -> str:
    return hashlib.sha256(json.dumps(inputs).encode()).hexdigest()


def read(name: str) -> str:
    if not (FOLDER / name).exists():
        sys.exit(f"There is no recording {FOLDER / name}. {HELP}")
    return gzip.decompress((FOLDER / name).read_bytes()).decode()


@contextmanager
def recorded(scenario: Json, seconds: int) -> Iterator[Sync]:
    """A recording has a line for each sync. Its last line is a digest of the steps, because other steps could get other decisions."""
    name = file_name(scenario, seconds)
    *answers, recorded_digest = read(name).splitlines()
    steps: list[Json] = []

    def sync(step: Json) -> Json:
        steps.append(step)
        return dict(json.loads(answers[len(steps) - 1]))

    yield sync
    if digest(steps) != json.loads(recorded_digest):
        sys.exit(f"The recording {FOLDER / name} is of other pods or metrics. {HELP}")


@contextmanager
def recording(oracle: str, files: dict[str, str], scenario: Json, seconds: int) -> Iterator[Sync]:
    """Asks the oracle, and adds the recording to `files`."""
    steps: list[Json] = []
    answers: list[Json] = []

    with driven(oracle, scenario) as ask:

        def sync(step: Json) -> Json:
            steps.append(step)
            answers.append(ask(step))
            return answers[-1]

        yield sync
    files[file_name(scenario, seconds)] = "".join(f"{json.dumps(line)}\n" for line in [*answers, digest(steps)])


def timelines_name(seed: int, count: int) -> str:
    return f"timelines-{seed}-{count}.jsonl.gz"


def timelines(oracle: str | None, seed: int, count: int) -> str:
    """A line for each random scenario, with what the controller did in it."""
    if not oracle:
        return read(timelines_name(seed, count))

    with tempfile.TemporaryDirectory() as folder:
        command = [oracle, "gen", f"-seed={seed}", f"-count={count}", f"-out={folder}"]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        return "".join(file.read_text() for file in sorted(Path(folder).glob("*.jsonl")))
