"""Parses YAML with kubectl, because Python's standard library has no parser."""

import json
import re
import textwrap
from collections.abc import Iterable
from typing import Any

from programs import tool

type Object = dict[str, Any]

# Starting kubectl costs far more than parsing does. JSON text is kept, so that callers can change what they get.
PARSED: dict[str, str] = {}


def split(text: str) -> list[str]:
    return [document for document in re.split(r"^---[ \t]*(?:#.*)?\n", text, flags=re.MULTILINE) if document.strip()]


def prepare(texts: Iterable[str]) -> None:
    """Parses all of these in one run of kubectl."""
    new = list({document for text in texts for document in split(text) if document not in PARSED})
    if not new:
        return

    # kubectl only reads objects, so each document becomes a field of one.
    fields = "".join(f"d{number}:\n{textwrap.indent(document, '  ')}\n" for number, document in enumerate(new))
    wrapper = f"apiVersion: v1\nkind: Documents\nmetadata: {{name: all}}\n{fields}"
    converted = json.loads(tool("kubectl", "patch", "--local", "-f-", "--type=merge", "-p{}", "-ojson", text=wrapper))
    PARSED.update({document: json.dumps(converted.get(f"d{number}")) for number, document in enumerate(new)})


def parse(text: str) -> list[Object]:
    prepare([text])
    return [parsed for document in split(text) if (parsed := json.loads(PARSED[document]))]
