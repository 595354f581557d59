"""Reads the manual, so that cases run what it says."""

import re
from pathlib import Path

DOCS = Path(__file__).resolve().parents[2] / "docs"

# The goals of install.md.
COMPARE = "Compare only"
WAKE = "Kubernetes 1.37 and later"
MANAGE = "Kubernetes 1.31 to 1.36"
WORKERS = "Keep busy workers"
SERVE = "Replace the adapter"
AS_TWINS = "Scale some HPAs as twins"
REPLACE = "Replace the built-in controller"

GUIDES = {
    COMPARE: ("install.md", COMPARE),
    WAKE: ("assist.md", "On Kubernetes 1.37 and later"),
    MANAGE: ("assist.md", "1. Install assist mode"),
    WORKERS: ("queue-workers.md", "2. Install"),
    SERVE: ("prometheus-adapter.md", "1. Install Flyball with your rules"),
    AS_TWINS: ("twin.md", "Install twin mode"),
    REPLACE: ("install.md", REPLACE),
}
"""The page and the heading that have each goal's Helm command."""

OWN_RULES = "--set-file podMetrics.rules=adapter.yaml"
LEAVE_REPLACE = "--set mode=shadow,replace.allowShadow=true"


def block(page: str, heading: str, language: str = "sh") -> str:
    """The first code block in this language below a heading of a page in `docs`."""
    below = (DOCS / page).read_text().split(f"# {heading}\n")[1]
    return str(re.findall(rf"```{language}\n(.*?)```", below, re.DOTALL)[0])


def section(page: str, heading: str) -> str:
    """The text between a heading and the next one."""
    return (DOCS / page).read_text().split(f"# {heading}\n")[1].split("\n##")[0]


def blocks(page: str, heading: str, language: str = "sh") -> list[str]:
    """All code blocks in this language between a heading and the next one."""
    found = re.findall(rf"```{language}\n(.*?)```", section(page, heading), re.DOTALL)
    assert found, f"{page} has no such block below {heading!r}"
    return found


def install_command(goal: str) -> str:
    """The Helm command of a goal, in one line. It has the default rules of prometheus-adapter instead of a user's file."""
    lines = block(*GUIDES[goal]).replace("\\\n", "").splitlines()
    [command] = [line for line in lines if line.startswith("helm upgrade")]
    return command.replace(OWN_RULES, "")


def react_sooner(goal: str) -> str:
    """All commands that give the plain HPA `mail` a period of 3 seconds. `goal` is `MANAGE` or `WAKE`."""
    if goal == WAKE:
        return "".join(blocks(*GUIDES[WAKE])).replace("scaledobject mail", "hpa mail")

    return block(*GUIDES[MANAGE]) + block("assist.md", "Sync a plain HPA every 3 seconds")
