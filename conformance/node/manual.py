"""Reads the manual, so that scenarios run what it says."""

import re

from admin import ROOT


def documented(heading: str, start: str, page: str = "install.md") -> str:
    """The first command with this start in a section of a page in `docs`, in one line."""
    below = (ROOT / "docs" / page).read_text().partition(f"# {heading}\n")[2]
    section = below.partition("\n#")[0]

    lines = map(str.strip, re.sub(r"\\\n *", "", section).splitlines())
    commands = [line for line in lines if line.startswith(start)]
    assert commands, f'{page} has no `{start}` below "{heading}"'
    return commands[0].partition(" #")[0].strip().replace("my-values.yaml", "conformance/node/my-values.yaml")
