"""Reads the manual, so that cases run what it says."""

import re
from pathlib import Path

DOCS = Path(__file__).resolve().parents[2] / "docs"

# The headings of the goals in install.md.
COMPARE = "Compare only"
WAKE = "Kubernetes 1.37 and later"
MANAGE = "Kubernetes 1.31 to 1.36"
WORKERS = "Keep busy workers"
SERVE = "Replace the adapter"
AS_TWINS = "Scale some HPAs as twins"
REPLACE = "Replace the built-in controller"


def block(page: str, heading: str, language: str = "sh") -> str:
    """The first code block in this language below a heading of a page in `docs`."""
    below = (DOCS / page).read_text().split(f"# {heading}\n")[1]
    return str(re.findall(rf"```{language}\n(.*?)```", below, re.DOTALL)[0])


def blocks(page: str, heading: str, language: str = "sh") -> list[str]:
    """All code blocks in this language between a heading and the next one."""
    section = (DOCS / page).read_text().split(f"# {heading}\n")[1].split("\n##")[0]
    found = re.findall(rf"```{language}\n(.*?)```", section, re.DOTALL)
    assert found, f"{page} has no such block below {heading!r}"
    return found


def install_command(goal: str) -> str:
    """The Helm command below a heading of docs/install.md, in one line."""
    return block("install.md", goal).replace("\\\n", "").splitlines()[0]
