"""A repository in memory, with what only its generator knows about it."""

import os
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from typing import Any

from service_files import DEPLOYMENT_TEMPLATE, HPA_TEMPLATE, MAXIMUM, REQUEST, USUAL, Field, Numbers, values
from yaml_reading import Object
from yaml_writing import dump


@dataclass(eq=False)
class Release:
    """What one owner, or a pipeline, deploys to one environment."""

    namespace: str
    services: list[str]
    entry: str
    """The file of the owner, or the folder that a pipeline applies."""
    overlay: str | None = None
    """A folder that can be named to Flyball in place of the whole repository."""
    has_values_only: bool = False
    without_place: set[Field] = field(default_factory=set)
    """The fields for which no file is both read by this environment alone, and applied."""
    may_conflict: list[str] = field(default_factory=list)
    """Files that no other environment needs."""
    may_read: set[str] = field(default_factory=set)
    features: set[str] = field(default_factory=set)


@dataclass
class Draft:
    random: Random
    files: dict[str, str] = field(default_factory=dict)
    links: dict[str, str] = field(default_factory=dict)
    releases: list[Release] = field(default_factory=list)
    used: set[str] = field(default_factory=set)
    features: set[str] = field(default_factory=set)

    def add_text(self, path: str, text: str) -> str:
        """The first text stays, so that several services can ask for a file that they share."""
        self.files.setdefault(path, text)
        self.used.add(path)
        return path

    def add(self, path: str, *documents: Any) -> str:
        return self.add_text(path, dump(self.random, *documents))

    def add_chart(self, folder: str, numbers: Numbers, annotations: Object | None = None) -> str:
        defaults = {"image": {"tag": "v1"}, **values(numbers)}
        defaults["autoscaling"]["annotations"] = annotations or {}
        self.add(f"{folder}/Chart.yaml", {"apiVersion": "v2", "name": "app", "version": "1.0.0"})
        self.add(f"{folder}/values.yaml", defaults)
        self.add_text(f"{folder}/templates/deployment.yaml", DEPLOYMENT_TEMPLATE)
        self.add_text(f"{folder}/templates/hpa.yaml", HPA_TEMPLATE)
        return folder

    def link(self, path: str, target: str) -> None:
        self.links[path] = os.path.relpath(target, os.path.dirname(path))

    def finish(self, releases: list[Release]) -> None:
        """Ends a layout. Each of its releases may read all of its files: too many cost time, too few hide harm."""
        for release in releases:
            release.may_read = self.used
            release.features |= self.features
        self.releases += releases
        self.used = set()
        self.features = set()

    def sometimes(self, chance: float, feature: str) -> bool:
        happens = self.random.random() < chance
        if happens:
            self.features.add(feature)
        return happens

    def one_of(self, *features: str) -> str:
        feature = self.random.choice(features)
        self.features.add(feature)
        return feature

    def numbers(self) -> Numbers:
        """Often equal, so that a value says little about the key that it came from."""
        return USUAL | {MAXIMUM: self.random.choice([3, 3, 4]), REQUEST: self.random.choice(["500m", "500m", "600m"])}

    def some(self, numbers: Numbers | None = None, chance: float = 0.5) -> Numbers:
        numbers = numbers or self.numbers()
        return {it: numbers[it] for it in [MAXIMUM, REQUEST] if self.random.random() < chance}

    def save(self, root: Path) -> None:
        (root / ".git").mkdir(parents=True)
        for path in self.files | self.links:
            (root / path).parent.mkdir(parents=True, exist_ok=True)
        for path, text in self.files.items():
            (root / path).write_text(text)
        for path, target in self.links.items():
            (root / path).symlink_to(target)
