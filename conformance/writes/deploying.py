"""Finds the objects that a cluster has after Argo CD, Flux or a pipeline has deployed a repository."""

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from argo_sources import build_of, expand, ignored_pointers
from builds import Chart, Folder
from draft import Release
from owner_files import APPLY_ANNOTATION
from programs import ToolError
from yaml_reading import Object, parse, prepare


class Key(NamedTuple):
    namespace: str
    kind: str
    name: str


type Objects = dict[Key, Object]
type State = dict[Release, Objects]


@dataclass
class Job:
    release: Release
    build: Chart | Folder
    application: Object | None = None
    is_flux_kustomization: bool = False


def deploy(root: Path, releases: list[Release]) -> State:
    """The first deployment, into an empty cluster."""
    return sync(root, root, {release: {} for release in releases})


def redeploy(root: Path, changed: set[str], old_root: Path, live: State) -> State:
    """The next one, after these files have changed."""
    return live | sync(root, old_root, {release: it for release, it in live.items() if release.may_read & changed})


def sync(root: Path, old_root: Path, live: State) -> State:
    files = {root / path for release in live for path in release.may_read if "/templates/" not in path}
    prepare(file.read_text() for file in files)

    state: State = {release: {} for release in live}
    apply([first_job(root, release) for release in live], live, state)

    charts = [
        Job(release, flux_chart(root, old_root, manifest, live[release].get(key)))
        for release, objects in state.items()
        for key, manifest in objects.items()
        if key.kind == "HelmRelease"
    ]
    apply(charts, live, state)
    return state


def first_job(root: Path, release: Release) -> Job:
    entry = root / release.entry
    if entry.is_dir():
        return Job(release, Folder(entry, release.namespace))

    (owner,) = parse(entry.read_text())
    if owner["kind"] == "Kustomization":
        spec = owner["spec"]
        edits = {"patches": spec.get("patches"), "namespace": spec.get("targetNamespace")}
        folder = Folder(root / spec["path"], "default", edits, ["--load-restrictor=LoadRestrictionsNone"])
        return Job(release, folder, is_flux_kustomization=True)

    for application in expand(root, owner):
        if application["spec"]["destination"]["namespace"] == release.namespace:
            return Job(release, build_of(root, application), application)
    raise ToolError(f"{release.entry} deploys nothing to {release.namespace}")


def flux_chart(root: Path, old_root: Path, helm_release: Object, live: Object | None) -> Chart:
    spec = helm_release["spec"]
    source = spec["chart"]["spec"]
    # By default, Flux packages a chart and its valuesFiles again only for a new version or a new `spec.chart`.
    is_packaged = live is not None and live["spec"]["chart"] == spec["chart"]
    if is_packaged and source.get("reconcileStrategy") != "Revision":
        root = old_root

    metadata = helm_release["metadata"]
    files = [root / file for file in source.get("valuesFiles", [])]
    inline = json.dumps(spec.get("values", {}))
    return Chart(root / source["chart"], metadata["namespace"], metadata["name"], files, inline)


def apply(jobs: list[Job], live: State, state: State) -> None:
    texts = [job.build.render() for job in jobs]
    prepare(texts)
    for job, text in zip(jobs, texts, strict=True):
        for manifest in parse(text):
            metadata = manifest["metadata"]
            key = Key(metadata.setdefault("namespace", job.build.namespace), manifest["kind"], metadata["name"])
            old = live[job.release].get(key)
            state[job.release][key] = updated(job, old, manifest) if old else manifest


def updated(job: Job, old: Object, new: Object) -> Object:
    if job.is_flux_kustomization and new["metadata"].get("annotations", {}).get(APPLY_ANNOTATION) == "IfNotPresent":
        return old
    for pointer in ignored_pointers(job.application, new) if job.application else []:
        keep(old, new, pointer.split("/")[1:])
    return new


def keep(old: Any, new: Any, path: list[str]) -> None:
    step = int(path[0]) if isinstance(old, list) else path[0]
    if isinstance(old, dict) and not (step in old and step in new):
        return
    if path[1:]:
        keep(old[step], new[step], path[1:])
    else:
        new[step] = old[step]
