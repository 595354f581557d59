"""Renders a folder with kustomize or a chart with Helm, with the arguments of its owner."""

import json
from dataclasses import dataclass, field
from pathlib import Path

from programs import tool
from yaml_reading import Object, parse


@dataclass
class Chart:
    path: Path
    namespace: str
    name: str
    files: list[Path]
    inline_values: str
    flags: list[str] = field(default_factory=list)

    def render(self) -> str:
        flags = [f"--namespace={self.namespace}", *(f"--values={file}" for file in self.files), "--values=-"]
        return tool("helm", "template", self.name, self.path, *flags, *self.flags, text=self.inline_values)


@dataclass
class Folder:
    path: Path
    namespace: str
    edits: Object = field(default_factory=dict)
    """What the owner adds to the kustomization."""
    flags: list[str] = field(default_factory=list)

    def render(self) -> str:
        file = self.path / "kustomization.yaml"
        edits = {key: value for key, value in self.edits.items() if value}
        if file.exists() and not edits:
            return tool("kubectl", "kustomize", self.path, *self.flags)

        manifests = sorted(self.path.glob("*.yaml"))
        if not edits:
            return "---\n".join(it.read_text() for it in manifests)

        # Both owners edit the kustomization itself. Another layer on top would change the order of its steps.
        original = file.read_text() if file.exists() else None
        edited: Object = parse(original)[0] if original else {"resources": [it.name for it in manifests]}
        for key, value in edits.items():
            edited[key] = edited.get(key, []) + value if isinstance(value, list) else value
        try:
            file.write_text(json.dumps(edited))
            return tool("kubectl", "kustomize", self.path, *self.flags)
        finally:
            if original is None:
                file.unlink()
            else:
                file.write_text(original)
