"""Writes YAML in the styles that people use."""

import json
import re
from random import Random
from typing import Any

COMMENTS = ["agreed with the team", "see the runbook", "was 3 before the sale", "keep in step with the database"]
PLAIN = re.compile(r"(?!(true|false|null|yes|no|on|off|y|n)$)([a-z/$]|\.+/)[\w./$-]*|\d+(m|Mi)", re.IGNORECASE)


def dump(random: Random, *documents: Any) -> str:
    dash = random.choice(["- ", "  - "])
    return "---\n".join("".join(f"{line}\n" for line in block(random, document, dash)) for document in documents)


def flow(value: Any) -> str:
    match value:
        case dict():
            return "{" + ", ".join(f"{key}: {flow(item)}" for key, item in value.items()) + "}"
        case list():
            return "[" + ", ".join(map(flow, value)) + "]"
        case str() if PLAIN.fullmatch(value):
            return value
        case _:
            return json.dumps(value)


def block(random: Random, value: Any, dash: str) -> list[str]:
    lines = []
    if isinstance(value, list):
        for item in value:
            first, *rest = block(random, item, dash) if isinstance(item, dict) else [flow(item)]
            lines += [f"- {first}", *(f"  {line}" for line in rest)]
        return lines

    for key, item in value.items():
        if lines and random.random() < 0.03:
            lines.append(f"# {random.choice(COMMENTS)}")

        if isinstance(item, str) and "\n" in item:
            lines += [f"{key}: |", *(f"  {line}" for line in item.splitlines())]
        elif not (item and isinstance(item, dict | list)) or (fits_a_line(item) and random.random() < 0.15):
            comment = f"  # {random.choice(COMMENTS)}" if random.random() < 0.06 else ""
            lines.append(f"{key}: {flow(item)}{comment}")
        else:
            indent = "  " if isinstance(item, dict) else dash.removesuffix("- ")
            lines += [f"{key}:", *(indent + line for line in block(random, item, dash))]
    return lines


def fits_a_line(value: Any) -> bool:
    text = flow(value)
    return len(text) < 70 and "\\n" not in text
