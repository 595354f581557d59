"""Works out what an Application or an ApplicationSet of Argo CD asks for."""

import glob
import json
import re
from pathlib import Path
from typing import Any

from builds import Chart, Folder
from owner_files import IGNORE_ANNOTATION, RESPECT_OPTION
from yaml_reading import Object, parse


def expand(root: Path, owner: Object) -> list[Object]:
    if owner["kind"] == "Application":
        return [owner]

    elements = []
    for generator in owner["spec"]["generators"]:
        elements += generator.get("list", {}).get("elements", [])
        for directory in generator.get("git", {}).get("directories", []):
            folders = [it for it in sorted(root.glob(directory["path"])) if it.is_dir(follow_symlinks=False)]
            elements += [{"path": str(it.relative_to(root)), "path.basename": it.name} for it in folders]
    return [filled(owner["spec"]["template"], element) for element in elements]


def filled(template: Object, element: Object) -> Object:
    text = re.sub(r"\{\{\s*([\w.]+)\s*\}\}", lambda found: str(element[found[1]]), json.dumps(template))
    result: Object = json.loads(text)
    return result


def merged(old: Any, patch: Any) -> Any:
    """A JSON merge patch. It replaces a list as a whole, and so all parameters of the Application."""
    if not (isinstance(old, dict) and isinstance(patch, dict)):
        return patch
    return old | {key: merged(old.get(key), value) for key, value in patch.items()}


def build_of(root: Path, application: Object) -> Chart | Folder:
    name = application["metadata"]["name"]
    spec = application["spec"]
    namespace = spec["destination"]["namespace"]
    if "sourceHydrator" in spec:
        source = spec["sourceHydrator"]["drySource"]
    else:
        (source,) = [it for it in spec.get("sources") or [spec["source"]] if "path" in it]

    folder = root / source["path"]
    for file in [folder / ".argocd-source.yaml", folder / f".argocd-source-{name}.yaml"]:
        if file.exists():
            source = merged(source, parse(file.read_text())[0])

    if not (folder / "Chart.yaml").exists():
        options = source.get("kustomize", {})
        images = [dict(zip(["name", "newTag"], it.split(":"), strict=True)) for it in options.get("images", [])]
        edits = {"patches": options.get("patches"), "images": images, "namespace": options.get("namespace")}
        return Folder(folder, namespace, edits)

    helm = source.get("helm", {})
    files = [file for entry in helm.get("valueFiles", []) for file in value_files(root, folder, entry)]
    # Argo CD does not merge the two.
    inline = json.dumps(helm["valuesObject"]) if "valuesObject" in helm else helm.get("values", "")
    flags = [
        f"--set{'-string' if it.get('forceString') else ''}={it['name']}={it['value']}"
        for it in helm.get("parameters", [])
    ]
    return Chart(folder, namespace, helm.get("releaseName", name), files, inline, flags)


def value_files(root: Path, chart: Path, entry: str) -> list[Path]:
    # All sources are this repository, so `$name/` and `/` both mean its root.
    path = root / entry.partition("/")[2] if entry.startswith(("$", "/")) else chart / entry
    return [Path(it) for it in sorted(glob.glob(str(path)))] if "*" in entry else [path]


def ignored_pointers(application: Object, manifest: Object) -> list[str]:
    """The fields of this object that a sync leaves as they are in the cluster."""
    spec = application["spec"]
    if RESPECT_OPTION not in spec.get("syncPolicy", {}).get("syncOptions", []):
        return []

    rules = [rule for rule in spec.get("ignoreDifferences", []) if rule["kind"] == manifest["kind"]]
    rules += parse(manifest["metadata"].get("annotations", {}).get(IGNORE_ANNOTATION, ""))
    return [pointer for rule in rules for pointer in rule["jsonPointers"]]
