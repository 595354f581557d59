"""Makes the repository of a seed, lets Flyball write into it, and judges the result."""

import os
import shlex
import subprocess
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path
from random import Random

from deploying import State, deploy, redeploy
from draft import Draft, Release
from programs import ToolError, last_message, run_flyball
from random_charts import add_argo_charts, add_flux_charts
from random_overlays import add_overlays
from wanted_change import QUIET, RISE, advised, differences, has_safe_place, save_quiet_load

SERVICES = ["web", "api", "cart"]
NAMESPACES = ["prod", "staging", "dev", "prod-eu"]
TIMEOUT_SECONDS = 600


class Verdict(StrEnum):
    WRITTEN = "written"
    REFUSED = "refused"
    WRONG = "wrong"


@dataclass
class Outcome:
    seed: int
    verdict: Verdict
    has_safe_place: bool
    changes_two_objects: bool
    description: str


def generate(random: Random) -> Draft:
    draft = Draft(random)
    services = random.sample(SERVICES, random.choice([1, 1, 2, 2, 3]))
    namespaces = random.sample(NAMESPACES, random.choice([2, 2, 3, 3, 4]))
    while services:
        packaging = random.choice(["overlays", "overlays", "argo", "argo", "flux"])
        if packaging == "overlays":
            count = random.randint(1, len(services))
            add_overlays(draft, [services.pop() for _ in range(count)], namespaces)
        elif packaging == "argo":
            add_argo_charts(draft, services.pop(), namespaces)
        else:
            add_flux_charts(draft, services.pop(), namespaces)
    return draft


def with_conflict(random: Random, text: str) -> str:
    lines = text.splitlines(keepends=True)
    at = random.randrange(len(lines))
    lines[at] = f"<<<<<<< HEAD\n{lines[at]}=======\n{lines[at].rstrip()} # reviewed\n>>>>>>> feature\n"
    return "".join(lines)


def snapshot(root: Path) -> dict[str, bytes | str]:
    """The content of each file, and the target of each link."""
    paths = [folder / name for folder, _, names in root.walk() for name in names]
    return {str(it.relative_to(root)): os.readlink(it) if it.is_symlink() else it.read_bytes() for it in paths}


def judge(flyball: Path, seed: int, home: Path) -> Outcome:
    """Leaves the repository in `home`, as `before` and `after`."""
    random = Random(seed)
    draft = generate(random)
    target = random.choice(draft.releases)
    service = random.choice(target.services)
    load = QUIET if seed % 2 else RISE
    folder = target.overlay if target.overlay and random.random() < 0.4 else "."
    arguments = ["tune", folder, "--hpa", f"{target.namespace}/{service}", *load, "--write"]

    old_root = home / "before"
    root = home / "after"
    draft.save(old_root)
    draft.save(root)
    save_quiet_load(home)
    live = deploy(old_root, draft.releases)
    wanted = live | {target: live[target] | advised(flyball, load, live[target], target.namespace, service)}

    conflict = choose_conflict(draft, target)
    if conflict:
        (root / conflict).write_text(with_conflict(random, draft.files[conflict]))

    old = snapshot(root)
    try:
        done = run_flyball(flyball, arguments, root, TIMEOUT_SECONDS)
    except subprocess.TimeoutExpired:
        done = subprocess.CompletedProcess(arguments, 0, "", "error: it did not end")
    new = snapshot(root)
    changed = {path for path in old | new if old.get(path) != new.get(path)}

    # Only edits of existing files are allowed, and none of a file that a tool or a merge is still to write.
    forbidden = [
        path
        for path in sorted(changed)
        if path not in draft.files
        or not isinstance(new.get(path), bytes)
        or path == conflict
        or ".argocd-source" in path
    ]
    if forbidden:
        faults = [f"must stay: {', '.join(forbidden)}"]
    elif done.returncode:
        faults = [f"exit code {done.returncode} after a change"] if changed else []
    else:
        if conflict:
            (root / conflict).write_text(draft.files[conflict])
        faults = deployed_faults(root, changed, old_root, live, wanted)
        if conflict:
            (root / conflict).write_bytes(os.fsencode(old[conflict]))

    verdict = Verdict.WRONG if faults else Verdict.REFUSED if done.returncode else Verdict.WRITTEN
    features = sorted(target.features) + ([f"conflict in {conflict}"] if conflict else [])
    edits = [f"edited {', '.join(sorted(changed))}"] if changed else []
    parts = [*faults, *edits, f"[{', '.join(features)}]", shlex.join(arguments), last_message(done)]
    objects = {key for key, *_ in differences(live[target], wanted[target])}
    is_safe = has_safe_place(target, live[target], wanted[target])
    return Outcome(seed, verdict, is_safe, len(objects) == 2, " | ".join(parts))


def choose_conflict(draft: Draft, target: Release) -> str | None:
    files = [file for other in draft.releases if other.namespace != target.namespace for file in other.may_conflict]
    return draft.random.choice(files) if files and draft.random.random() < 0.1 else None


def deployed_faults(root: Path, changed: set[str], old_root: Path, live: State, wanted: State) -> list[str]:
    try:
        actual = redeploy(root, changed, old_root, live)
    except (ToolError, LookupError, TypeError, ValueError) as error:
        return [f"can no longer be deployed: {error!r}"]
    return [
        f"{key.kind} {key.namespace}/{key.name} has {pointer} = {got}, not {right}"
        for release in live
        for key, pointer, right, got in differences(wanted[release], actual[release])
    ]
