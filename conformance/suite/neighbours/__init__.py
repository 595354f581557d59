"""The real programs that Flyball works with, in one module for each."""

from collections.abc import Callable
from dataclasses import dataclass

from suite.cluster import Cluster


@dataclass(frozen=True)
class Neighbour:
    name: str
    """xtask/src/suite/programs.rs installs it by this name, and `Cluster.programs` then has its path."""
    start: Callable[[Cluster], None] | None = None
    """Starts it before the setup. It is None if the case does that, with a configuration of its own."""
    await_ready: Callable[[Cluster], None] | None = None
    """Runs between the setup and the first case."""
    needs: tuple[Neighbour, ...] = ()
