"""Learns the whole change from Flyball's advice for one plain file, in which each value has only one place."""

import functools
import math
import tempfile
from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random
from typing import Any

from deploying import Key, Objects
from draft import Release
from programs import ToolError, last_message, run_flyball
from service_files import FIELDS, HPA, Field
from yaml_reading import parse
from yaml_writing import dump

RISE = ("--load", "800m..x3")
"""Needs a higher maximum."""
QUIET = ("--load", "../quiet.csv", "--resize", "--candidates", "10")
"""Gets a smaller request and a higher maximum, which are in two objects."""


def save_quiet_load(home: Path) -> None:
    """A day gives the same advice as a week, in a fraction of the time."""
    start = datetime(2026, 3, 2, tzinfo=UTC)
    rows = [
        f"{start + timedelta(minutes=minute):%FT%TZ},{120 + 40 * math.sin(minute * math.tau / 1440):.0f}\n"
        for minute in range(0, 26 * 60, 5)
    ]
    (home / "quiet.csv").write_text("time,cpu (millicores)\n" + "".join(rows))


def advised(flyball: Path, load: tuple[str, ...], live: Objects, namespace: str, service: str) -> Objects:
    keys = [Key(namespace, kind, service) for kind in ["Deployment", HPA]]

    text = tuned(flyball, load, dump(Random(0), *(live[key] for key in keys)))
    return dict(zip(keys, parse(text), strict=True))


@functools.cache
def tuned(flyball: Path, load: tuple[str, ...], text: str) -> str:
    with tempfile.TemporaryDirectory() as home:
        save_quiet_load(Path(home))
        root = Path(home, "plain")
        (root / ".git").mkdir(parents=True)
        (root / "all.yaml").write_text(text)
        done = run_flyball(flyball, ["tune", "all.yaml", *load, "--write"], root)
        written = (root / "all.yaml").read_text()
    if done.returncode or written == text:
        raise ToolError(f"no advice for a plain file: {last_message(done)}")
    return written


def leaves(value: Any, pointer: str = "") -> dict[str, Any]:
    if not (value and isinstance(value, dict | list)):
        return {pointer: value}
    items = value.items() if isinstance(value, dict) else enumerate(value)
    return {path: leaf for key, item in items for path, leaf in leaves(item, f"{pointer}/{key}").items()}


def differences(first: Objects, second: Objects) -> list[tuple[Key, str, Any, Any]]:
    """The object, the field and both values. A HelmRelease only counts by what it installs."""
    found = []
    for key in sorted(key for key in first | second if key.kind != "HelmRelease"):
        old = leaves(first.get(key))
        new = leaves(second.get(key))
        found += [(key, it, old.get(it), new.get(it)) for it in old | new if old.get(it) != new.get(it)]
    return found


def has_safe_place(release: Release, live: Objects, wanted: Objects) -> bool:
    known: dict[tuple[str, str], Field] = {(field.kind, field.pointer): field for field in FIELDS}
    changed = [known.get((key.kind, pointer)) for key, pointer, _, _ in differences(live, wanted)]
    lacks_value = release.has_values_only and None in changed
    return not lacks_value and release.without_place.isdisjoint(changed)
